package dev.millrace.targets.mongodb.writing;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.targets.mongodb.client.TargetNames;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.bson.BsonBinary;

/**
 * Finds the collections that an entry such as {@code shop.*: mirror.*} moves to another database.
 * Earlier versions ignored such an entry, so an upgrade alone can move them.
 *
 * @param namespaces as the user has written them
 */
public record MovedCollections(TargetCollections collections, Map<String, String> namespaces) {
  public static final String CODE = "MR-MONGODB-MOVED";

  /**
   * Warns of the move. Throws instead if it would delete documents.
   *
   * @param missing the source collections that are not found under their present target names
   * @param written the UUID of the collection that each source collection was written to
   */
  public void review(Set<Namespace> missing, Map<Namespace, BsonBinary> written) {
    Map<String, Optional<Map<Namespace, BsonBinary>>> listings = new HashMap<>();
    Set<Namespace> moved = new TreeSet<>();
    Set<Namespace> occupied = new TreeSet<>();
    for (Namespace source : missing) {
      if (namespaces.containsKey(source.database() + TargetNames.ALL_COLLECTIONS)
          && listings
              .computeIfAbsent(source.database(), collections::listedIfAllowed)
              .map(listed -> listed.get(source))
              .filter(uuid -> uuid.equals(written.get(source)))
              .isPresent()) {
        moved.add(source);
        if (!collections.isEmpty(collections.nameOf(source))) {
          occupied.add(collections.nameOf(source));
        }
      }
    }
    if (!occupied.isEmpty()) {
      throw Failure.fatal(
          CODE,
          "a snapshot would DELETE documents in the target's collections %s. The pipeline has written to %s so far, and an entry with .* in `sink.namespaces` moves them. To stay there, remove the entry. To move, drop or rename the collections that have the new names, or write the entry without .* to replace their documents"
              .formatted(occupied, moved));
    }
    if (!moved.isEmpty()) {
      Warning.of(
              CODE,
              "the target's collections {} get no more changes, because an entry with .* in `sink.namespaces` gives them other names. Earlier versions ignored such an entry, and may have deleted documents that these collections had before",
              moved)
          .advice("To write to them again, remove the entry")
          .risk(Warning.Risk.DELETES)
          .log(MovedCollections.class);
    }
  }
}
