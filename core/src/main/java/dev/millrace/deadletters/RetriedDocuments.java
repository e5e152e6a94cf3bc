package dev.millrace.deadletters;

import dev.millrace.json.CanonicalKey;
import dev.millrace.model.Change;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.bson.BsonValue;

/**
 * Lets a sink recognize the automatic retries of its dead letters. A rejected retry is no new
 * rejection: its dead letter keeps its time and version, and one that the user has discarded
 * meanwhile is not stored again. Belongs to the delivering thread.
 */
public final class RetriedDocuments {
  private final Map<Namespace, Set<String>> expected = new HashMap<>();

  /**
   * Notes the result of {@link dev.millrace.sink.Sink#rejected}, in place of the previous one.
   *
   * @return the argument
   */
  public Map<Namespace, List<BsonValue>> expect(Map<Namespace, List<BsonValue>> ids) {
    expected.clear();
    ids.forEach((namespace, its) -> {
      Set<String> keys = new HashSet<>();
      its.forEach(id -> keys.add(CanonicalKey.of(RawValue.of(id))));
      expected.put(namespace, keys);
    });
    return ids;
  }

  /**
   * Ends the wait for this document. Call it for every change of a document, because the engine
   * leaves out a retry that a change event has overtaken.
   *
   * @return whether the change is the expected retry
   */
  public boolean arrived(Change.OnDocument change) {
    if (expected.isEmpty()) {
      return false;
    }
    Set<String> keys = expected.get(change.namespace());
    if (keys == null || !keys.remove(CanonicalKey.of(change.id()))) {
      return false;
    }
    if (keys.isEmpty()) {
      expected.remove(change.namespace());
    }
    return change instanceof Change.Renewed;
  }
}
