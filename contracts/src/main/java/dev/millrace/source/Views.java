package dev.millrace.source;

import java.util.List;
import java.util.Map;
import org.bson.BsonDocument;

/**
 * The MongoDB views whose results a pipeline replicates to its target. A pipeline replicates either
 * views or collections.
 *
 * @param names the names of the views; empty if the pipeline replicates collections
 * @param defined the views that Millrace's configuration defines, by name. A view that is only in
 *     {@code names} has its definition in MongoDB.
 */
public record Views(List<String> names, Map<String, Definition> defined) {
  public static final Views NONE = new Views(List.of(), Map.of());

  public Views {
    names = List.copyOf(names);
    defined = Map.copyOf(defined);
  }

  /**
   * The arguments of MongoDB's {@code createView}.
   *
   * @param on the name of the collection or view that the view reads
   * @param pipeline the aggregation stages of the view
   */
  public record Definition(String on, List<BsonDocument> pipeline) {
    public Definition {
      pipeline = List.copyOf(pipeline);
    }
  }

  public boolean isNone() {
    return names.isEmpty();
  }
}
