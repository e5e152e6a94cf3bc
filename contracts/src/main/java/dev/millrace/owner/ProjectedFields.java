package dev.millrace.owner;

import dev.millrace.source.PrivateFields;
import dev.millrace.source.Subset;
import java.util.Set;

/** Decides whether a projection keeps a private field out of the target. */
final class ProjectedFields {
  private ProjectedFields() {}

  /**
   * Whether no part of the field passes the projection.
   *
   * @param subset the subset of one collection
   * @param path the path of a {@link PrivateFields.Field}, which may end with a wildcard
   */
  static boolean removes(Subset subset, String path) {
    String wildcard = "." + PrivateFields.EVERY;
    String field =
        path.endsWith(wildcard) ? path.substring(0, path.length() - wildcard.length()) : path;
    Set<String> listed = subset.projection().keySet();
    return subset.isExcluding()
        ? listed.stream().anyMatch(it -> contains(it, field))
        : listed.stream().noneMatch(it -> contains(it, field) || contains(field, it));
  }

  private static boolean contains(String outer, String inner) {
    return (inner + ".").startsWith(outer + ".");
  }
}
