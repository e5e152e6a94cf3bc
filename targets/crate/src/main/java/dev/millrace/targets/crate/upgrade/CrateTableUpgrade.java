package dev.millrace.targets.crate.upgrade;

import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.model.Term;
import dev.millrace.owner.OwnerMessages;
import dev.millrace.owner.OwnerStore;
import dev.millrace.owner.Owners;
import dev.millrace.sink.internal.Escalation;
import dev.millrace.table.ColumnType;
import dev.millrace.table.FieldRules;
import dev.millrace.table.TableUpgrade;
import dev.millrace.targets.SinkContext;
import dev.millrace.targets.crate.client.CrateClient;
import dev.millrace.targets.crate.client.CrateSettings;
import dev.millrace.targets.crate.tables.CrateTable;
import dev.millrace.targets.crate.tables.TableColumns;
import dev.millrace.targets.crate.tables.TableDefinition;
import dev.millrace.targets.crate.tables.UnfinishedUpgrades;
import dev.millrace.targets.crate.values.ColumnForms;
import dev.millrace.targets.crate.writing.ColumnChange;
import dev.millrace.targets.crate.writing.CrateStorage;
import dev.millrace.writer.catalog.TableEntries;
import dev.millrace.writer.internal.PipelineFormat;
import dev.millrace.writer.internal.StorageOwners;
import dev.millrace.writer.storage.Records;
import dev.millrace.writer.storage.StorageCalls;
import dev.millrace.writer.storage.TableEntry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Gives the tables of a pipeline the column types that their values need, and their configured
 * names.
 */
public final class CrateTableUpgrade implements TableUpgrade {
  private final CrateSettings config;
  private final CrateStorage storage;
  private final CrateClient client;
  private final Records records;
  private Term taken = Term.NONE;
  private final TableEntries entries;
  private final OwnerStore ownerStore;
  private final Map<Namespace, RowUpgrade> columns = new HashMap<>();
  private final Map<Namespace, TableEntry> moves = new HashMap<>();
  private final Map<Namespace, Map<String, ColumnType>> retypes;
  private Predicate<Namespace> isOwn = any -> true;
  private Function<Namespace, List<RawValue>> samples = any -> List.of();

  /**
   * @param retypes the fields whose type the user wants to change, such as from number to text; the
   *     stored values decide the exact column type
   */
  public CrateTableUpgrade(
      CrateSettings config, String pipeline, Map<Namespace, Map<String, ColumnType>> retypes) {
    this.retypes = retypes;
    this.config = config;
    this.storage = new CrateStorage(config, SinkContext.of(pipeline));
    this.client = storage.client();
    this.records = storage.records().orElseThrow();
    this.entries = new TableEntries(records, storage, config.tables().name(), pipeline);
    this.ownerStore = new StorageOwners(new StorageCalls(storage, new Escalation()), entries, null);
  }

  @Override
  public void limitTo(Predicate<Namespace> collections) {
    isOwn = collections;
  }

  @Override
  public void sampleWith(Function<Namespace, List<RawValue>> ofSource) {
    samples = ofSource;
  }

  @Override
  public List<Part> left() {
    columns.clear();
    moves.clear();
    entries.read();
    Owners owners = Owners.read(ownerStore);
    List<Part> parts = new ArrayList<>();
    entries.all().entrySet().stream()
        .filter(it -> isOwn.test(it.getKey()) && !it.getValue().isDropping())
        .filter(it -> !owners.isForeign(it.getKey()))
        .sorted(Comparator.comparing(it -> it.getKey().toString()))
        .forEach(it -> plan(it.getKey(), it.getValue()).ifPresent(parts::add));
    return parts;
  }

  private Optional<Part> plan(Namespace namespace, TableEntry entry) {
    if (isPartOfRename(entry)) {
      throw Failure.fatal(
          "MR-CRATE-TABLE-NAME",
          "the pipeline stopped while it was renaming table %s. Start it, so that it completes that; then stop it and run the command again"
              .formatted(entry.movingFrom()));
    }
    boolean isMoving = !entry.movingFrom().isEmpty();
    String name =
        isMoving && columnsOf(entry.movingFrom()).isPresent() ? entry.movingFrom() : entry.table();
    Optional<TableColumns> existing =
        columnsOf(name).filter(it -> it.canStoreDocuments() && it.has(TableColumns.MISFIT));
    if (existing.isEmpty()) {
      return Optional.empty();
    }
    if (existing.get().isNative()
        && !ColumnChange.temporaryIn(List.of(), existing.get().data()).isEmpty()) {
      throw Failure.fatal(
          "MR-CRATE-REFUSED",
          "the pipeline stopped while it was changing a column of table %s. Start it, so that it completes that; then stop it and run the command again"
              .formatted(name));
    }
    CrateTable table =
        new CrateTable(
            client, config.schema(), name, existing.get(), config.tables().softDeletes());
    RowUpgrade upgrade =
        config.asksForNative()
                || existing.get().isNative()
                || existing.get().has(UnfinishedUpgrades.MARK)
            ? new NativeUpgrade(client, table, config.tables().json(), samples.apply(namespace))
            : new ColumnUpgrade(client, table, existing.get(), config.tables().json());
    if (upgrade.plan(pathsToRetype(namespace), TableDefinition.of(client, config.schema(), name))) {
      columns.put(namespace, upgrade);
    }
    retypes
        .getOrDefault(namespace, Map.of())
        .forEach((field, type) -> {
          if (!upgrade.achieves(path(field), type)) {
            throw Failure.fatal(
                "MR-CRATE-REFUSED",
                "field %s of table %s cannot become %s, so nothing has changed. In CrateDB, all stored values must have that type, and the column must not be one that you have defined. Convert the values in MongoDB, let the pipeline deliver them, and run the command again"
                    .formatted(field, name, type.word()));
          }
        });
    List<String> statements = new ArrayList<>(upgrade.statements());
    String next = isMoving ? entry.table() : newName(namespace, name);
    if (!next.equals(name)) {
      TableEntry move = TableEntry.moving(next, entry.renameVersion(), name);
      moves.put(namespace, move);
      statements.add(renaming(move));
    }
    return columns.containsKey(namespace) || moves.containsKey(namespace)
        ? Optional.of(new Part(namespace, name, upgrade.rows(), upgrade.bytes(), statements))
        : Optional.empty();
  }

  private Set<List<String>> pathsToRetype(Namespace namespace) {
    return retypes.getOrDefault(namespace, Map.of()).keySet().stream()
        .map(CrateTableUpgrade::path)
        .collect(Collectors.toSet());
  }

  private static List<String> path(String field) {
    return FieldRules.steps(field).stream().map(ColumnForms::columnName).toList();
  }

  /**
   * Whether the entry's unfinished table rename comes from a renamed collection, and not from an
   * interrupted upgrade.
   */
  private boolean isPartOfRename(TableEntry entry) {
    return entries.all().values().stream().anyMatch(it -> it.table().equals(entry.movingFrom()));
  }

  /** A table keeps its name if another collection has the configured one. */
  private String newName(Namespace namespace, String present) {
    String name = entries.configuredName(namespace);
    if (name.equals(present)
        || entries.isTaken(name, namespace)
        || moves.values().stream().anyMatch(it -> it.table().equals(name))) {
      return present;
    }
    if (columnsOf(name).isPresent()) {
      throw nameInUse(present, name);
    }
    return name;
  }

  private static MillraceException nameInUse(String present, String name) {
    return Failure.fatal(
        "MR-CRATE-TABLE-NAME",
        "table %s cannot get the name %s, because another table has it. Rename that table, or change `table`"
            .formatted(present, name));
  }

  private Optional<TableColumns> columnsOf(String table) {
    return TableColumns.of(client, config.schema(), table);
  }

  private String renaming(TableEntry move) {
    return CrateTable.renameSql(config.schema(), move.movingFrom(), move.table());
  }

  @Override
  public long step(Term term, Part part) {
    requireTerm(term);
    // The pipeline is stopped, so a successor can take the table at any time.
    if (Owners.read(ownerStore).isForeign(part.namespace())) {
      throw OwnerMessages.lost(ownerStore.pipeline());
    }
    RowUpgrade upgrade = columns.get(part.namespace());
    long rows = upgrade == null ? 0 : upgrade.step();
    if (rows == 0) {
      columns.remove(part.namespace());
      TableEntry move = moves.remove(part.namespace());
      if (move != null) {
        // Another pipeline may have taken the name while the rows were rewritten.
        entries.read();
        if (entries.isTaken(move.table(), part.namespace())) {
          throw nameInUse(move.movingFrom(), move.table());
        }
        // Record the rename before running it, so that after a crash the next upgrade or start
        // completes it.
        entries.put(part.namespace(), move);
        client.run("renaming", move.movingFrom(), renaming(move));
        entries.put(part.namespace(), move.moved());
      }
    }
    return rows;
  }

  private void requireTerm(Term term) {
    if (term.equals(taken)) {
      records.requireTerm(term);
    } else {
      records.takeOver(term);
      if (config.asksForNative()) {
        // A later start without the setting must not return to the older format after a drop.
        PipelineFormat.settle(storage, records, entries.pipeline(), isOwn);
      }
      taken = term;
    }
  }

  @Override
  public void complete(Term term) {
    requireTerm(term);
  }

  @Override
  public void close() {
    client.close();
  }
}
