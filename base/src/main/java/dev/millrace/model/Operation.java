package dev.millrace.model;

import java.util.Locale;
import java.util.Optional;

/** The kind of a change event. {@link #wireName} is MongoDB's {@code operationType}. */
public enum Operation {
  INSERT("insert"),
  UPDATE("update"),
  REPLACE("replace"),
  DELETE("delete"),
  CREATE("create"),
  DROP("drop"),
  RENAME("rename"),
  DROP_DATABASE("dropDatabase");

  private final String wireName;

  Operation(String wireName) {
    this.wireName = wireName;
  }

  public String wireName() {
    return wireName;
  }

  /** Whether it changes one document, rather than a collection or a database. */
  public boolean isOnDocument() {
    return switch (this) {
      case INSERT, UPDATE, REPLACE, DELETE -> true;
      case CREATE, DROP, RENAME, DROP_DATABASE -> false;
    };
  }

  /** Finds an operation by its name in MongoDB, ignoring letter case. */
  public static Optional<Operation> named(String name) {
    for (Operation operation : values()) {
      if (operation.wireName.toLowerCase(Locale.ROOT).equals(name.toLowerCase(Locale.ROOT))) {
        return Optional.of(operation);
      }
    }
    return Optional.empty();
  }
}
