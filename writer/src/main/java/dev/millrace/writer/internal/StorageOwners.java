package dev.millrace.writer.internal;

import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.owner.Claim;
import dev.millrace.owner.OwnerMessages;
import dev.millrace.owner.OwnerStore;
import dev.millrace.owner.Writer;
import dev.millrace.targets.TargetParts.PositionKeeper;
import dev.millrace.writer.catalog.TableEntries;
import dev.millrace.writer.storage.StorageCalls;
import dev.millrace.writer.storage.TableEntry;
import dev.millrace.writer.storage.internal.OwnerRecords;
import dev.millrace.writer.storage.internal.OwnerRecords.Entry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.jspecify.annotations.Nullable;

/**
 * The owners of the tables in a storage without transactions.
 *
 * <p>A pipeline writes a claim with the next revision, and reads it back to see who has won. Before
 * it writes a row, it raises the revision of {@link OwnerRecords#CHANGES}. Every pipeline sees that
 * with its next check of the term, and then checks its own claims.
 */
public final class StorageOwners implements OwnerStore {
  private static final String TABLE = "table ";
  private static final String PIPELINE = "pipeline ";

  /** The field of a claim that another pipeline of 1.0 may still join at its own upgrade. */
  private static final String PROVISIONAL = "provisional";

  private final StorageCalls calls;
  private final OwnerRecords records;
  private final TableEntries catalog;
  private final EarlierPipelines earlier;
  private final String pipeline;

  /** The ids of the claims on which this pipeline relies. */
  private final Set<String> held = new HashSet<>();

  private long checkedRevision = -1;
  private boolean isRegistered;

  /**
   * @param positions null if the target stores no checkpoints
   */
  public StorageOwners(
      StorageCalls calls, TableEntries catalog, @Nullable PositionKeeper positions) {
    this.calls = calls;
    this.records = catalog.records().owners();
    this.catalog = catalog;
    this.earlier = new EarlierPipelines(catalog.records(), positions);
    this.pipeline = catalog.pipeline();
  }

  @Override
  public String pipeline() {
    return pipeline;
  }

  @Override
  public String otherPlace() {
    return calls.storage().otherPlace();
  }

  @Override
  public OwnerStore.Records read() {
    List<Writer> writers = new ArrayList<>();
    Map<String, Claim> claims = new HashMap<>();
    Set<String> provisional = new HashSet<>();
    for (Entry it : records.readAll()) {
      if (it.id().startsWith(TABLE)) {
        String table = it.id().substring(TABLE.length());
        claims.put(table, Claim.of(it.content()));
        if (isRegistered && isOwnClaim(it)) {
          // Another pipeline may have stored this claim on behalf of this one.
          held.add(it.id());
        }
        if (it.content().containsKey(PROVISIONAL)) {
          provisional.add(table);
        }
      } else if (it.id().startsWith(PIPELINE)) {
        writers.add(Writer.of(it.content()));
      }
    }
    Set<String> registered = writers.stream().map(Writer::pipeline).collect(Collectors.toSet());
    return new OwnerStore.Records(
        writers, claims, earlier.except(registered, claims.values()), provisional);
  }

  @Override
  public boolean hasTable(Namespace collection) {
    Predicate<String> exists = calls.existingTables();
    // The cached entry spares a read of the whole catalog for each table, but may be outdated.
    return hasTable(catalog.of(collection).orElse(null), exists)
        || hasTable(catalog.records().readTables().get(collection), exists);
  }

  private static boolean hasTable(@Nullable TableEntry entry, Predicate<String> exists) {
    return entry != null && (!entry.movingFrom().isEmpty() || exists.test(entry.table()));
  }

  @Override
  public void register(Writer self) {
    String id = idOfWriter(pipeline);
    Map<String, Entry> stored;
    do {
      stored = byId(records.readAll());
    } while (store(List.of(next(stored, id, self.toDocument()))).isEmpty());
    stored.values().stream().filter(this::isOwnClaim).forEach(it -> held.add(it.id()));
    // The last run may have been killed between a claim and its announcement.
    announce();
    records.watch(this::requireNoLoss);
    isRegistered = true;
  }

  /** Deletes the pipeline's records. Its format is used only while it is registered. */
  void unregister() {
    records.delete(idOfWriter(pipeline));
    PipelineFormat.delete(records, pipeline);
  }

  static String idOfWriter(String pipeline) {
    return PIPELINE + pipeline;
  }

  static Stream<Claim> claimsAmong(Collection<Entry> entries) {
    return entries.stream()
        .filter(it -> it.id().startsWith(TABLE))
        .map(it -> Claim.of(it.content()));
  }

  @Override
  public void amend(String run, Writer next) {
    for (Entry it : records.read(Set.of(idOfWriter(pipeline)))) {
      if (Writer.of(it.content()).run().equals(run)) {
        records.write(List.of(new Entry(it.id(), it.revision() + 1, next.toDocument())));
      }
    }
  }

  @Override
  public boolean replace(List<Transfer> transfers) {
    Map<String, Entry> stored =
        byId(records.read(transfers.stream().map(StorageOwners::idOf).collect(Collectors.toSet())));
    for (Transfer each : transfers) {
      Entry present = stored.get(idOf(each));
      if (!Objects.equals(each.before(), present == null ? null : Claim.of(present.content()))) {
        return false;
      }
    }
    // A kill must not leave a stopped loser with a consistent commit point.
    withdrawCommitPoints(transfers);
    List<Entry> wanted = new ArrayList<>();
    for (Transfer each : transfers) {
      Claim after = each.after();
      if (after == null || !after.includes(pipeline)) {
        held.remove(idOf(each));
      }
      if (after == null) {
        records.delete(idOf(each));
      } else {
        BsonDocument content = after.toDocument();
        if (isProvisional(each, stored.get(idOf(each)))) {
          content.append(PROVISIONAL, BsonBoolean.TRUE);
        }
        wanted.add(next(stored, idOf(each), content));
      }
    }
    if (wanted.isEmpty()) {
      return true;
    }
    List<Entry> won = store(wanted);
    won.stream().filter(this::isOwnClaim).forEach(it -> held.add(it.id()));
    announce();
    inherit(
        transfers.stream()
            .filter(it -> !it.losers().isEmpty() && held.contains(idOf(it)))
            .toList());
    return won.size() == wanted.size();
  }

  /**
   * A pipeline stores the claims of its upgrade before it registers. They stay provisional until a
   * takeover.
   */
  private boolean isProvisional(Transfer transfer, @Nullable Entry present) {
    return transfer.losers().isEmpty()
        && (present == null ? !isRegistered : present.content().containsKey(PROVISIONAL));
  }

  private void inherit(List<Transfer> taken) {
    if (taken.isEmpty()) {
      return;
    }
    // Until the announcement, a running loser could write a commit point, or begin a drop or
    // rename.
    withdrawCommitPoints(taken);
    catalog.read();
    for (Transfer each : taken) {
      Claim claim = Objects.requireNonNull(each.after());
      if (claim.state() == Claim.State.SEIZED) {
        // If the other source's clock is ahead, its rename would make all changes look repeated.
        catalog
            .of(claim.collection())
            .ifPresent(it ->
                catalog.put(
                    claim.collection(), new TableEntry(it.table(), "", it.pending(), pipeline)));
      }
    }
  }

  private void withdrawCommitPoints(List<Transfer> transfers) {
    transfers.stream()
        .filter(it -> it.before() == null || it.before().state() != Claim.State.LEFT)
        .flatMap(it -> it.losers().stream())
        .distinct()
        .forEach(it -> records.withdrawCommitPoint(it, OwnerMessages.takenBy(pipeline)));
  }

  /** Returns those of the records that no other process has written first. */
  private List<Entry> store(List<Entry> wanted) {
    records.write(wanted);
    Map<String, Entry> stored = byId(records.read(byId(wanted).keySet()));
    if (wanted.stream().anyMatch(it -> revisionOf(stored, it.id()) < it.revision())) {
      throw Failure.transientFailure(
          calls.storage().codePrefix(),
          calls.storage().name() + " did not store the owner of a table",
          null);
    }
    return wanted.stream().filter(it -> it.equals(stored.get(it.id()))).toList();
  }

  /** If another pipeline raises the revision first, that announces this pipeline's claims too. */
  private void announce() {
    String id = OwnerRecords.CHANGES;
    store(
        List.of(
            next(
                byId(records.read(Set.of(id))),
                id,
                new BsonDocument("pipeline", new BsonString(pipeline)))));
  }

  private void requireNoLoss(long revision) {
    if (revision != checkedRevision) {
      if (records.read(held).stream().filter(this::isOwnClaim).count() < held.size()) {
        throw OwnerMessages.lost(pipeline);
      }
      checkedRevision = revision;
    }
  }

  private boolean isOwnClaim(Entry entry) {
    return entry.id().startsWith(TABLE) && Claim.of(entry.content()).includes(pipeline);
  }

  private static String idOf(Transfer transfer) {
    return TABLE + transfer.table();
  }

  private static Entry next(Map<String, Entry> stored, String id, BsonDocument content) {
    return new Entry(id, revisionOf(stored, id) + 1, content);
  }

  private static long revisionOf(Map<String, Entry> stored, String id) {
    Entry entry = stored.get(id);
    return entry == null ? 0 : entry.revision();
  }

  private static Map<String, Entry> byId(List<Entry> entries) {
    return entries.stream().collect(Collectors.toMap(Entry::id, it -> it));
  }
}
