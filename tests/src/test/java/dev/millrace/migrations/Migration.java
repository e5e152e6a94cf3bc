package dev.millrace.migrations;

/** The change of one field's type in one round. */
record Migration(Field field, Kind from, Kind to, Pace pace) {
  enum Pace {
    AT_ONCE,
    /** Half of the documents change in the round's first step, and the others in its second. */
    GRADUAL,
    /** Half of the documents keep the old type. */
    UNFINISHED
  }

  record Field(Place place, String name) {
    /** As the verdict writes it, after the database. */
    String path() {
      return place.collection() + (place.isChild() ? ".items." : ".") + name;
    }

    String view() {
      return "view_%s_%s".formatted(place.table(), name);
    }
  }

  /** Whether a document gets the new type in this step of the round. */
  boolean changes(int id, int step) {
    return switch (pace) {
      case AT_ONCE -> step == 0;
      case GRADUAL -> id % 2 == step;
      case UNFINISHED -> step == 0 && id % 2 == 0;
    };
  }

  @Override
  public String toString() {
    return "%s %s to %s %s".formatted(field.path(), from, to, pace);
  }
}
