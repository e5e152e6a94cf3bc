package dev.millrace.removal.internal;

/** What Millrace's own records are about, because the names of their tables tell a user nothing. */
public enum RecordKind {
  COMMIT_POINT("the commit point"),
  FRESHNESS("the freshness of the tables"),
  SUSPENSIONS("the list of suspended collections"),
  SNAPSHOTS("the notes of snapshots about unchanged rows"),
  COMPARISONS("the results of comparisons for a cut-over"),
  SETTINGS("the last settings for names and columns"),
  DROPPED_TABLES("the names and definitions of dropped tables");

  private final String words;

  RecordKind(String words) {
    this.words = words;
  }

  public String words() {
    return words;
  }
}
