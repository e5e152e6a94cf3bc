package dev.millrace.targets.nats.stream;

import dev.millrace.model.NamePattern;
import dev.millrace.model.Operation;
import dev.millrace.targets.nats.message.MessageKinds;
import dev.millrace.targets.nats.message.SubjectToken;
import dev.millrace.targets.nats.message.Subjects;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The subjects that a stream must capture for a pipeline. A stream of mongodb-nats-connector often
 * has only those of its messages, such as {@code cs.*.*.*}.
 *
 * @param changes the subjects that the connector has too. Millrace never adds one to a stream,
 *     because its owner may have left it out on purpose
 * @param additions the subjects that only Millrace has, which it adds to the stream
 */
public record NeededSubjects(List<String> changes, List<String> additions) {
  public static NeededSubjects of(
      String prefix, boolean withDatabase, MessageKinds kinds, boolean hasDeadLetters) {
    Subjects subjects = new Subjects(prefix, withDatabase);
    String database = prefix + (withDatabase ? ".*." : ".");
    List<String> changes = new ArrayList<>();
    Set<String> additions = new LinkedHashSet<>();
    for (String token : collectionTokens(kinds)) {
      String collection = database + token + ".";
      for (Operation operation : operations(kinds)) {
        String name = operation.wireName();
        switch (operation) {
          case INSERT, UPDATE, REPLACE -> changes.add(collection + name + ".*");
          case DELETE -> additions.add(collection + name + ".*");
          case DROP, RENAME -> additions.add(collection + name);
          case DROP_DATABASE -> additions.add(database + name);
          case CREATE -> {}
        }
      }
      if (kinds.hasSnapshots() || hasDeadLetters) {
        additions.addAll(List.of(collection + "read.*", subjects.state()));
      }
    }
    if (kinds.hasSnapshots()) {
      additions.addAll(List.of(subjects.reset(), subjects.swept(), subjects.commit()));
    }
    if (hasDeadLetters) {
      additions.add(subjects.deadLetterWildcard().replace(">", "*.*"));
    }
    return new NeededSubjects(changes, List.copyOf(additions));
  }

  private static List<String> collectionTokens(MessageKinds kinds) {
    List<String> names = kinds.collections();
    return names.isEmpty() || names.stream().anyMatch(NamePattern::isPattern)
        ? List.of("*")
        : names.stream().map(SubjectToken::encode).toList();
  }

  private static List<Operation> operations(MessageKinds kinds) {
    return Stream.of(Operation.values())
        .filter(
            it -> kinds.operations().contains(it) || (kinds.hasSnapshots() && !it.isOnDocument()))
        .toList();
  }

  /** Returns one subject without wildcards that the pipeline could publish to. */
  Optional<String> example() {
    return Stream.concat(changes.stream(), additions.stream())
        .findFirst()
        .map(it -> it.replace("*", "millrace"));
  }

  List<String> missingChanges(StreamView stream) {
    return changes.stream().filter(it -> !stream.captures(it)).toList();
  }

  public List<String> missingAdditions(StreamView stream) {
    return additions.stream().filter(it -> !stream.captures(it)).toList();
  }
}
