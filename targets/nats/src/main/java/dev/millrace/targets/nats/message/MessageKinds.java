package dev.millrace.targets.nats.message;

import dev.millrace.model.Operation;
import java.util.List;
import java.util.Set;

/**
 * Which messages a pipeline can publish. An existing stream needs only their subjects.
 *
 * @param collections names and patterns; empty for all
 * @param hasSnapshots whether the pipeline takes snapshots or sends commit points
 */
public record MessageKinds(
    List<String> collections, Set<Operation> operations, boolean hasSnapshots) {
  public static final MessageKinds ALL =
      new MessageKinds(List.of(), Set.of(Operation.values()), true);
}
