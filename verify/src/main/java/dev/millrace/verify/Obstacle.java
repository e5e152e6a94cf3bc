package dev.millrace.verify;

import dev.millrace.model.Namespace;

/**
 * Why a row would still differ after a repair.
 *
 * @param advice what a person must do; it can name fields
 */
public record Obstacle(Kind kind, String advice) {
  /** The audit stores these names. */
  public enum Kind {
    MISSING_PART(
        "a column or child table is missing, which a repair cannot add. The log and `millrace verify` show how to restore it"),
    SHARED_ID(
        "documents on different shards have the same _id, and the target has only one of them. Give each document an _id of its own");

    private final String advice;

    Kind(String advice) {
      this.advice = advice;
    }

    /** Names no field, so anyone may read it. */
    public String advice() {
      return advice;
    }
  }

  static Obstacle sharedId(Namespace namespace) {
    return new Obstacle(Kind.SHARED_ID, "in %s, %s".formatted(namespace, Kind.SHARED_ID.advice()));
  }
}
