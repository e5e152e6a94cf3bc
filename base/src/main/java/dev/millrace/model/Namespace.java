package dev.millrace.model;

/** The names of a database and of a collection in it. */
public record Namespace(String database, String collection) implements Comparable<Namespace> {
  /** The namespace of a change that concerns no particular collection. */
  public static final Namespace NONE = new Namespace("", "");

  /** Parses {@code database.collection}. The collection's name may contain dots. */
  public static Namespace parse(String text) {
    int dot = text.indexOf('.');
    return new Namespace(text.substring(0, dot), text.substring(dot + 1));
  }

  @Override
  public int compareTo(Namespace other) {
    int byDatabase = database.compareTo(other.database);
    return byDatabase != 0 ? byDatabase : collection.compareTo(other.collection);
  }

  /** Returns {@code database.collection}. */
  @Override
  public String toString() {
    return database + "." + collection;
  }
}
