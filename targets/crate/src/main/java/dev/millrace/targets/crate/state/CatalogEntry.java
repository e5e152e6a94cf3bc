package dev.millrace.targets.crate.state;

/**
 * A collection's row in {@code millrace_collections}.
 *
 * @param table the name of its table
 * @param renameVersion the version of the rename that gave the collection its name; empty if it was
 *     not renamed
 * @param pending the step that may be unfinished: empty, {@code claim} (the name is only reserved),
 *     {@code drop}, or {@code from} and the name of the table that is being renamed to this one
 */
public record CatalogEntry(String table, String renameVersion, String pending) {
  private static final String DROP = "drop";
  private static final String FROM = "from ";

  public static CatalogEntry of(String table) {
    return new CatalogEntry(table, "", "");
  }

  public static CatalogEntry moving(String table, String renameVersion, String from) {
    return new CatalogEntry(table, renameVersion, FROM + from);
  }

  public CatalogEntry dropping() {
    return new CatalogEntry(table, renameVersion, DROP);
  }

  public CatalogEntry moved() {
    return new CatalogEntry(table, renameVersion, "");
  }

  /** Whether the table has this name, or had it before a rename that is still unfinished. */
  public boolean occupies(String name) {
    return table.equals(name) || pending.equals(FROM + name);
  }

  public boolean isPending() {
    return !pending.isEmpty();
  }

  public boolean isDropping() {
    return pending.equals(DROP);
  }

  /** Returns the table that is being renamed to this one, or the empty text. */
  public String movingFrom() {
    return pending.startsWith(FROM) ? pending.substring(FROM.length()) : "";
  }
}
