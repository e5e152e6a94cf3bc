package dev.millrace.targets.iceberg.table;

import dev.millrace.targets.iceberg.storage.Unchecked;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.file.DataFileStream;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericRecord;
import org.apache.iceberg.ContentFile;
import org.apache.iceberg.HasTableOperations;
import org.apache.iceberg.ManifestContent;
import org.apache.iceberg.ManifestFile;
import org.apache.iceberg.ManifestFiles;
import org.apache.iceberg.ReachableFileUtil;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotUpdate;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableOperations;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.exceptions.CommitFailedException;
import org.apache.iceberg.exceptions.NotFoundException;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.io.FileInfo;
import org.apache.iceberg.io.SupportsBulkOperations;
import org.apache.iceberg.io.SupportsPrefixOperations;
import org.apache.iceberg.util.PropertyUtil;
import org.apache.iceberg.util.Tasks;

/**
 * Expires Iceberg snapshots and removes orphan files. It deletes no file that any snapshot can
 * reach.
 */
public final class Cleanup {
  /** A younger file can belong to a commit that is under way. */
  static final Duration ORPHAN_AGE = Duration.ofDays(1);

  private static final String MANIFEST = ".*/metadata/[^/]+-m\\d+\\.avro";

  private Cleanup() {}

  /**
   * Whether files may be deleted. Users set {@code gc.enabled} to false if other tables share them.
   */
  public static boolean isAllowed(Table table) {
    return PropertyUtil.propertyAsBoolean(table.properties(), TableProperties.GC_ENABLED, true);
  }

  /** Whether Millrace chose the table's location, so that no other table uses it. */
  public static boolean hasOwnFolder(Table table) {
    return table.location().endsWith("-" + TableLabel.firstId(table));
  }

  /**
   * As {@link #expire}, but only once the table has a quarter more history than it needs. Each
   * expiry reads the manifests of all snapshots, so it must not follow each commit.
   */
  public static void expireIfDue(Table table, Instant now, Retention retention) {
    if (!Expiry.of(operations(table).current(), now, retention.plusAQuarter()).isEmpty()) {
      expire(table, now, retention);
    }
  }

  /**
   * Expires all snapshots that were replaced at least this long ago, whatever retention the table
   * has. Returns false if some must stay.
   */
  public static boolean expireReplaced(Table table, Instant now, Duration age) {
    Retention retention = Retention.ofAge(age);
    if (!Expiry.of(operations(table).current(), now, retention).isEmpty()) {
      expire(table, now, retention);
    }
    return !Expiry.keepsMoreThan(operations(table).current(), now, retention);
  }

  /**
   * Rewrites the manifests that list removed files, because these entries still have the lowest and
   * highest value of each column.
   */
  public static void forgetRemovedFiles(Table table) {
    Snapshot current = table.currentSnapshot();
    if (current == null
        || current.dataManifests(table.io()).stream().noneMatch(ManifestFile::hasDeletedFiles)) {
      return;
    }
    // This drops the manifests of removed delete files, which have the values of partitions.
    commitSameRows(table, table.newAppend());
    commitSameRows(
        table,
        table.rewriteManifests().rewriteIf(ManifestFile::hasDeletedFiles).clusterBy(file -> 0));
  }

  private static <T extends SnapshotUpdate<T>> void commitSameRows(Table table, T update) {
    CallingThread.runs(TableLabel.withSameRows(update, table))
        .validateWith(Snapshots.directlyAfter(Snapshots.currentId(table)))
        .commit();
  }

  /**
   * Expires snapshots and deletes their unused files. The library's cleanup is not used, because
   * one Puffin file holds the deletion vectors of many data files.
   */
  public static void expire(Table table, Instant now, Retention retention) {
    if (!isAllowed(table)) {
      return;
    }
    List<Snapshot> expired = new ArrayList<>();
    table.snapshots().forEach(expired::add);
    Tasks.foreach(operations(table))
        .retry(TableProperties.COMMIT_NUM_RETRIES_DEFAULT)
        .onlyRetryOn(CommitFailedException.class)
        .run(operations -> {
          // Another engine may just have tagged a snapshot.
          TableMetadata base = operations.refresh();
          Expiry expiry = Expiry.of(base, now, retention);
          if (!expiry.isEmpty()) {
            operations.commit(base, expiry.applyTo(base));
          }
        });
    table.refresh();
    expired.removeIf(it -> table.snapshot(it.snapshotId()) != null);
    if (!expired.isEmpty()) {
      Set<String> seen = new HashSet<>();
      newFiles(table, table.snapshots(), seen);
      delete(table, newFiles(table, expired, seen));
    }
  }

  private static TableOperations operations(Table table) {
    return ((HasTableOperations) table).operations();
  }

  /** Deletes old files that Millrace wrote for this table and never committed. */
  public static void removeOrphans(Table table, Instant now) {
    delete(table, unused(table, candidates(table, now.minus(ORPHAN_AGE))));
  }

  /**
   * As {@link #removeOrphans}, for files so young that other instances may be about to commit them.
   * The caller must have no uncommitted files in this table.
   *
   * @param requireFence shows that no newer instance wrote them
   */
  public static void removeRecentOrphans(Table table, Instant before, Runnable requireFence) {
    List<String> orphans = unused(table, candidates(table, before));
    if (!orphans.isEmpty()) {
      requireFence.run();
      if (table.currentSnapshot() != null) {
        // After another snapshot, the compaction of an older instance can no longer commit.
        commitSameRows(table, table.newAppend());
      }
      delete(table, orphans);
    }
  }

  private static List<String> candidates(Table table, Instant before) {
    List<String> candidates = new ArrayList<>();
    if (isAllowed(table) && table.io() instanceof SupportsPrefixOperations storage) {
      for (FileInfo file : storage.listPrefix(table.location() + "/")) {
        if (file.createdAtMillis() < before.toEpochMilli()
            && (isOwn(table, file.location()) || file.location().matches(MANIFEST))) {
          candidates.add(file.location());
        }
      }
    }
    return candidates;
  }

  private static List<String> unused(Table table, List<String> candidates) {
    if (candidates.isEmpty()) {
      return candidates;
    }
    table.refresh();
    Set<String> used = new HashSet<>();
    ReachableFileUtil.metadataFileLocations(table, false).forEach(it -> used.add(name(it)));
    newFiles(table, table.snapshots(), used);
    return candidates.stream()
        .filter(it -> !used.contains(name(it)))
        .filter(it -> isOwn(table, it) || listsOwnFile(table, it))
        .toList();
  }

  private static boolean isOwn(Table table, String location) {
    return name(location).contains(ParquetFiles.marker(table))
        || (hasOwnFolder(table) && location.matches(".*/metadata/[^/]+\\.(avro|metadata\\.json)"));
  }

  /** Whether a manifest lists a file of this table. Other tables may share the folder. */
  private static boolean listsOwnFile(Table table, String manifest) {
    try (InputStream file = table.io().newInputFile(manifest).newStream();
        DataFileStream<GenericRecord> entries =
            new DataFileStream<>(file, new GenericDatumReader<>())) {
      for (GenericRecord entry : entries) {
        if (entry.get("data_file") instanceof GenericRecord listed
            && name(listed.get("file_path").toString()).contains(ParquetFiles.marker(table))) {
          return true;
        }
      }
      return false;
    } catch (IOException | AvroRuntimeException | NotFoundException e) {
      // A crash can leave half a file.
      return false;
    }
  }

  /**
   * Returns the locations of the snapshots' files whose names were not seen yet, and adds the
   * names.
   */
  private static List<String> newFiles(
      Table table, Iterable<Snapshot> snapshots, Set<String> seen) {
    List<String> locations = new ArrayList<>();
    Consumer<String> found =
        location -> {
          if (seen.add(name(location))) {
            locations.add(location);
          }
        };
    for (Snapshot snapshot : snapshots) {
      found.accept(snapshot.manifestListLocation());
      for (ManifestFile manifest : snapshot.allManifests(table.io())) {
        if (!seen.contains(name(manifest.path()))) {
          found.accept(manifest.path());
          CloseableIterable<? extends ContentFile<?>> files =
              manifest.content() == ManifestContent.DATA
                  ? ManifestFiles.read(manifest, table.io(), table.specs())
                  : ManifestFiles.readDeleteManifest(manifest, table.io(), table.specs());
          Unchecked.forEach(files, file -> found.accept(file.location()));
        }
      }
    }
    return locations;
  }

  /** Files are compared by name, because programs spell one location in several ways. */
  private static String name(String location) {
    return location.substring(location.lastIndexOf('/') + 1);
  }

  private static void delete(Table table, List<String> locations) {
    if (locations.isEmpty()) {
      return;
    }
    if (table.io() instanceof SupportsBulkOperations storage) {
      storage.deleteFiles(locations);
    } else {
      locations.forEach(table.io()::deleteFile);
    }
  }
}
