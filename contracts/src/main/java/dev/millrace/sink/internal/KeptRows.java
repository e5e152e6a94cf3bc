package dev.millrace.sink.internal;

import dev.millrace.model.Event;
import dev.millrace.model.Operation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.bson.BsonDocument;

/**
 * The rows that a pipeline's settings keep although MongoDB no longer has their documents. They may
 * exist nowhere else, so only a command with the user's consent may remove them. Soft deletes and
 * histories need no such care, because a removal only marks their rows.
 *
 * @param operations those that the target receives
 * @param keepsOnDrop whether the target has {@code on_drop: keep}
 */
public record KeptRows(Set<Operation> operations, boolean keepsOnDrop) {
  public KeptRows {
    operations = Set.copyOf(operations);
  }

  /** Whether the row of a deleted document stays. */
  public boolean ofDeletedDocuments() {
    return !operations.contains(Operation.DELETE);
  }

  /** Whether the rows of a collection stay if a rename or {@code $out} replaces it. */
  public boolean ofReplacedCollections() {
    return ofDeletedDocuments() || !operations.contains(Operation.DROP);
  }

  /**
   * Whether the target receives this event of a whole collection. A rename arrives as a drop if the
   * rows cannot move to the new name. That must not remove kept rows, which no snapshot restores.
   */
  public boolean delivers(Event event) {
    if (event.operation() == Operation.DROP
        && (ofDeletedDocuments() || !operations.contains(Operation.RENAME))
        && event.raw().toDocument().get("operationDescription") instanceof BsonDocument description
        && description.containsKey("to")) {
      return false;
    }
    return operations.contains(event.operation());
  }

  /** Whether the settings keep any rows whose documents no longer exist. */
  public boolean any() {
    return keepsOnDrop || !omitted().isEmpty();
  }

  /**
   * As {@link #any}, but also counts the rows that soft deletes mark. No snapshot restores either
   * kind, which matters when a table passes to another pipeline.
   */
  public boolean anyWith(boolean softDeletes) {
    return softDeletes || any();
  }

  /** Names the settings that keep rows, for messages; empty if there are none. */
  public String settings() {
    List<String> settings = new ArrayList<>();
    if (!omitted().isEmpty()) {
      settings.add("`operations` without " + String.join(", ", omitted()));
    }
    if (keepsOnDrop) {
      settings.add("`on_drop: keep`");
    }
    return String.join("; ", settings);
  }

  /** Identifies the settings that keep rows. Checkpoints store these names. */
  public Set<String> names() {
    Set<String> names = new HashSet<>(omitted());
    if (keepsOnDrop) {
      names.add("on_drop");
    }
    return names;
  }

  private List<String> omitted() {
    return Stream.of(Operation.DELETE, Operation.DROP, Operation.RENAME, Operation.DROP_DATABASE)
        .filter(it -> !operations.contains(it))
        .map(Operation::wireName)
        .toList();
  }
}
