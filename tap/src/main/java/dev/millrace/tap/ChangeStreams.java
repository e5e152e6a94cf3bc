package dev.millrace.tap;

import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.NamePattern;
import dev.millrace.model.Namespace;
import dev.millrace.source.SourceOpener;
import dev.millrace.source.StartFrom;
import dev.millrace.source.Subset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.bson.BsonDocument;
import org.bson.BsonInt32;

/**
 * Divides the LOG_BASED streams among as few change streams as the user's privileges allow. Each
 * has its own connections.
 */
final class ChangeStreams {
  /**
   * For a projection with expressions, the change stream reports only ids, and the tap looks the
   * documents up.
   */
  private static final Subset ONLY_IDS =
      new Subset(new BsonDocument(), new BsonDocument("_id", new BsonInt32(1)));

  private ChangeStreams() {}

  /**
   * Returns the streams of each change stream.
   *
   * @throws MillraceException if the user may not open one of them
   */
  static List<List<TapStream>> groups(TapContext context, List<TapStream> streams) {
    boolean watchesAll = databasesOf(streams).size() > 1 && context.pages().mayWatch(null);
    Map<List<String>, List<TapStream>> groups = new LinkedHashMap<>();
    Set<Namespace> seen = new HashSet<>();
    for (TapStream stream : streams) {
      // A name with an asterisk is a pattern, and its projection would apply to other collections
      // too. A change stream can serve a collection only once, and a catalog can list it twice.
      boolean isAlone =
          NamePattern.isPattern(stream.namespace().toString()) || !seen.add(stream.namespace());
      List<String> key =
          List.of(watchesAll ? "" : stream.namespace().database(), isAlone ? stream.id() : "");
      groups.computeIfAbsent(key, any -> new ArrayList<>()).add(stream);
    }
    for (List<TapStream> group : groups.values()) {
      if (!watchesAll && !context.pages().mayWatch(group.getFirst().namespace().database())) {
        requireStream(opener(context, group));
      }
    }
    return List.copyOf(groups.values());
  }

  /** The real change stream explains what is missing, before the target has got any record. */
  private static void requireStream(SourceOpener opener) {
    try {
      opener.open(Optional.empty(), new StartFrom.Now(), CopyState.Edits.NONE).close();
    } catch (MillraceException e) {
      if (!e.failure().code().equals("MR-SOURCE-PRIVILEGE")) {
        throw e;
      }
      throw Failure.fatal(
          e.failure().code(),
          e.failure().message()
              + ". FULL_TABLE and INCREMENTAL need only `find` on their collections: to read without a change stream, set one of them as replication-method in the catalog",
          e);
    }
  }

  static SourceOpener opener(TapContext context, Collection<TapStream> streams) {
    List<String> databases = databasesOf(streams);
    String database = databases.size() == 1 ? databases.getFirst() : null;
    List<String> names =
        streams.stream()
            .map(TapStream::namespace)
            .map(name -> database == null ? name.toString() : name.collection())
            .sorted()
            .toList();
    return context.sources().of(database, names, subsetOf(streams));
  }

  private static Subset subsetOf(Collection<TapStream> streams) {
    List<Subset.Rule> rules =
        streams.stream()
            .map(it ->
                new Subset.Rule(
                    it.namespace().toString(), it.hasExpressions() ? ONLY_IDS : it.subset()))
            .sorted(Comparator.comparing(Subset.Rule::collections))
            .toList();
    return rules.stream().map(Subset.Rule::subset).distinct().count() == 1
        ? rules.getFirst().subset()
        : new Subset(
            new BsonDocument(),
            new BsonDocument(),
            rules.stream().filter(it -> it.subset().isProjecting()).toList());
  }

  private static List<String> databasesOf(Collection<TapStream> streams) {
    return streams.stream().map(it -> it.namespace().database()).distinct().toList();
  }
}
