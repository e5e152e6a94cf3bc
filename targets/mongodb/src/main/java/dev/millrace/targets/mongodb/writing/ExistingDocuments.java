package dev.millrace.targets.mongodb.writing;

import com.mongodb.MongoException;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.owner.FilledTable;
import dev.millrace.owner.FilledTable.Author;
import dev.millrace.owner.FilledTables;
import dev.millrace.owner.OwnerStore;
import dev.millrace.owner.Owners;
import dev.millrace.targets.mongodb.client.TargetCollection;
import dev.millrace.targets.mongodb.state.WrittenCollections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.bson.BsonBinary;

/** Finds the target collections that have documents. Throws the driver's exceptions. */
public record ExistingDocuments(
    TargetCollections collections,
    WrittenCollections written,
    OwnerStore owners,
    CollectionErrors errors)
    implements FilledTables {

  @Override
  public Map<Namespace, FilledTable> filledTables(
      Set<Namespace> sources, boolean includesRecorded) {
    Map<Namespace, FilledTable> found = new HashMap<>();
    Map<Namespace, TargetCollection> filled = new HashMap<>();
    for (Namespace source : sources) {
      try {
        collections
            .findUnlessView(source)
            .filter(
                it -> includesRecorded || !written.uuidOf(source).equals(Optional.of(it.uuid())))
            .filter(it -> !collections.isEmpty(it.name()))
            .ifPresent(it -> filled.put(source, it));
      } catch (MongoException | MillraceException e) {
        found.put(
            source,
            new FilledTable.Unreadable(
                new Failure.Transient("MR-MONGODB-SUSPENDED", errors.reason(source, e, true))));
      }
    }
    if (!includesRecorded && !filled.isEmpty()) {
      // Without a claim, a listed collection is an application's after a cut-over, or the mapping
      // of names has changed. With one, even a collection that the user has replaced is Millrace's.
      Map<BsonBinary, Namespace> listed = written.ofAllPipelines();
      Owners claims = Owners.read(owners);
      filled
          .entrySet()
          .removeIf(it ->
              claims.claimOf(it.getKey()).isPresent()
                  && (listed.containsKey(it.getValue().uuid()) || written.has(it.getKey())));
    }
    filled.forEach((source, it) ->
        found.put(source, new FilledTable.Rows("collection " + it.name(), Author.UNKNOWN)));
    return found;
  }
}
