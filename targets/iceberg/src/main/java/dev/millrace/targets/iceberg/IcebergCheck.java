package dev.millrace.targets.iceberg;

import dev.millrace.internal.log.WarnOnce;
import dev.millrace.internal.log.Warning;
import dev.millrace.json.CanonicalKey;
import dev.millrace.model.Change;
import dev.millrace.model.Failure;
import dev.millrace.model.Finding;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Nearest;
import dev.millrace.owner.OwnerMessages;
import dev.millrace.table.UnexpectedNames;
import dev.millrace.targets.Trial;
import dev.millrace.targets.iceberg.catalog.Lake;
import dev.millrace.targets.iceberg.commit.Contents;
import dev.millrace.targets.iceberg.commit.LakeState;
import dev.millrace.targets.iceberg.commit.TableNaming;
import dev.millrace.targets.iceberg.settings.CatalogVendor;
import dev.millrace.targets.iceberg.settings.IcebergSettings;
import dev.millrace.targets.iceberg.settings.TableLayout;
import dev.millrace.targets.iceberg.table.RowFormat;
import dev.millrace.targets.iceberg.table.SchemaEvolution;
import dev.millrace.targets.iceberg.table.TableException;
import dev.millrace.targets.iceberg.table.TableLabel;
import dev.millrace.targets.iceberg.table.UpgradePlanner;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.NamesakeColumns;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.iceberg.Table;

/**
 * Tests catalog, storage and table names for {@code millrace check}. It removes what it creates.
 */
final class IcebergCheck {
  private IcebergCheck() {}

  static List<Finding> run(IcebergSettings settings, Trial trial) {
    List<Finding> findings = new ArrayList<>();
    unwritable(settings.lake().indexFolder(), "MR-ICEBERG-INDEX", "index_folder")
        .ifPresent(findings::add);
    settings
        .catalog()
        .folder()
        .flatMap(it -> unwritable(it, "MR-ICEBERG-ACCESS", "warehouse"))
        .ifPresent(findings::add);
    if (!findings.isEmpty()) {
      return findings;
    }
    try (Lake lake = new Lake(settings.catalog(), trial.pipeline())) {
      findings.addAll(lake.call(() -> tryWriting(settings, lake)));
      unreadableFormat(settings).ifPresent(findings::add);
      lateErasure(settings).ifPresent(findings::add);
      if (findings.stream().anyMatch(it -> it.level() == Finding.Level.FAULT)) {
        return findings;
      }
      findings.addAll(lake.call(() -> newTables(settings, lake, trial.documents())));
    } catch (MillraceException e) {
      findings.add(Finding.fault(e.failure()));
    }
    return findings;
  }

  private static Optional<Finding> unwritable(Path folder, String code, String setting) {
    Path existing = folder.toAbsolutePath();
    while (!Files.exists(existing)) {
      existing = Objects.requireNonNull(existing.getParent());
    }
    return Files.isDirectory(existing) && Files.isWritable(existing)
        ? Optional.empty()
        : Optional.of(
            Finding.fault(
                code,
                "Millrace cannot write to the folder %s. Give its user access, or set another `sink.%s`"
                    .formatted(folder, setting)));
  }

  private static List<Finding> tryWriting(IcebergSettings settings, Lake lake) {
    if (lake.isUncreated() && settings.catalog().folder().isPresent()) {
      return List.of(Finding.ok("the first start creates " + settings.catalog().describe()));
    }
    boolean hadNamespace = lake.hasNamespace();
    List<Finding> findings = new ArrayList<>(TrialTable.run(settings, lake));
    if (findings.stream().noneMatch(it -> it.level() == Finding.Level.FAULT)) {
      findings.addFirst(
          Finding.ok(
              "Millrace can create, write and read tables of format version %d in %s"
                  .formatted(settings.lake().formatVersion(), settings.catalog().describe())));
    }
    try {
      if (!hadNamespace && lake.hasNamespace() && lake.tableNames().isEmpty()) {
        lake.dropEmptyNamespace();
      }
    } catch (RuntimeException e) {
      // A pipeline needs no right to drop it.
      findings.add(
          Finding.ok(
              "the new %s stays: %s"
                  .formatted(settings.catalog().describe(), lake.failures().reason(e))));
    }
    return findings;
  }

  private static Optional<Finding> lateErasure(IcebergSettings settings) {
    return settings
        .lake()
        .eraseWithin()
        .filter(any -> settings.catalog().vendor() == CatalogVendor.S3_TABLES)
        .map(any ->
            Warning.of(
                    "MR-ICEBERG-ERASE",
                    "deleted values stay for longer than `erase_within`, because only S3 Tables can delete files. Subtract the table bucket's delay for unreferenced files from `sink.erase_within`")
                .risk(Warning.Risk.EXPOSES)
                .finding());
  }

  private static Optional<Finding> unreadableFormat(IcebergSettings settings) {
    int version = settings.lake().formatVersion();
    return settings
        .catalog()
        .vendor()
        .readerWithout(version)
        .map(reader ->
            Finding.warning(
                "MR-ICEBERG-READERS",
                "%s cannot read Millrace's tables of format version %d. If you use it, set `sink.format_version: %d` before the first start"
                    .formatted(reader, version, version == 2 ? 3 : 2)));
  }

  /** Compares the names of these collections' tables and columns with the expected ones. */
  static UnexpectedNames names(
      IcebergSettings settings, Lake lake, Contents contents, Predicate<Namespace> collections) {
    UnexpectedNames names =
        new UnexpectedNames(TableNaming.applied(settings, lake, contents).tables());
    for (Contents.Entry each : contents.tables()) {
      Contents.Entry entry = Objects.requireNonNullElse(each.replaces(), each);
      if (collections.test(each.collection())
          && !contents.suspendedCollections().contains(each.collection())) {
        names.table(each.collection(), entry.name());
        lake.find(entry.name(), entry.id())
            .map(RowFormat::new)
            .ifPresent(format ->
                format.columns().stream()
                    .filter(format::exists)
                    .map(format::describe)
                    .forEach(it ->
                        names.column(each.collection(), entry.name(), "", it.field(), it.name())));
      }
    }
    return names;
  }

  private static List<Finding> newTables(
      IcebergSettings configured, Lake lake, List<Change.Read> documents) {
    Contents contents = LakeState.in(lake).read().contents();
    IcebergSettings settings = TableNaming.applied(configured, lake, contents);
    Map<String, List<NamesakeColumns.Table>> namesakes = new HashMap<>();
    Set<String> taken =
        contents.tables().stream()
            .map(Contents.Entry::name)
            .collect(Collectors.toCollection(HashSet::new));
    SchemaEvolution schemas = new SchemaEvolution(settings, new WarnOnce(IcebergCheck.class));
    List<Finding> findings = new ArrayList<>();
    contents
        .suspended()
        .forEach(it ->
            findings.add(
                Warning.of(
                        TableException.CODE,
                        "collection {collection} is suspended: {}",
                        it.collection(),
                        it.reason())
                    .finding()));
    findings.addAll(contents.nameWarnings(settings));
    contents.tables().stream()
        .filter(it -> !contents.suspendedCollections().contains(it.collection()))
        .forEach(entry ->
            lake.find(entry.name(), entry.id())
                .ifPresent(it -> {
                  RowFormat format = new RowFormat(it);
                  addNamesake(
                      namesakes,
                      settings,
                      entry.collection(),
                      format.columns().stream()
                          .filter(format::exists)
                          .map(format::describe)
                          .toList());
                  new UpgradePlanner(settings, entry.collection(), it, Map.of())
                      .keptNames()
                      .ifPresent(findings::add);
                  findings.addAll(
                      unknownPartitions(
                          settings, entry.collection(), it.schema().idToName().values()));
                }));
    UnexpectedNames names = names(settings, lake, contents, any -> true);
    for (Change.Read document : documents) {
      Namespace collection = document.namespace();
      if (contents.table(collection).isPresent()) {
        continue;
      }
      String name = settings.names().table(settings.tables().name(), collection, taken::contains);
      taken.add(name);
      Optional<Table> foreign = lake.find(name).filter(it -> !lake.isOwn(name, it));
      if (foreign.isPresent()) {
        findings.add(refusal(lake, name, foreign.get()));
        continue;
      }
      StringJoiner columns = new StringJoiner(", ").add("id (string)");
      SchemaEvolution.Plan plan =
          schemas.plan(
              collection,
              name,
              List.of(),
              Set.of(),
              Map.of(
                  CanonicalKey.of(document.id()), schemas.cells(collection, document.document())),
              true,
              () -> namesakes.getOrDefault(collection.collection(), List.of()));
      addNamesake(namesakes, settings, collection, plan.choice().added());
      names.table(collection, name);
      plan.choice()
          .added()
          .forEach(it -> names.column(collection, name, "", it.field(), it.name()));
      plan.types().forEach((column, type) -> columns.add("%s (%s)".formatted(column, type)));
      findings.add(Finding.ok("table %s will get columns: %s".formatted(name, columns)));
      findings.addAll(unknownPartitions(settings, collection, plan.types().keySet()));
    }
    findings.addAll(names.findings());
    return findings;
  }

  private static void addNamesake(
      Map<String, List<NamesakeColumns.Table>> byName,
      IcebergSettings settings,
      Namespace collection,
      List<FieldColumn> columns) {
    byName
        .computeIfAbsent(collection.collection(), _ -> new ArrayList<>())
        .add(
            new NamesakeColumns.Table(
                collection, settings.tables().columns().rules().of(collection), columns));
  }

  /** Unlike the other settings, {@code partition_by} names columns instead of fields. */
  private static List<Finding> unknownPartitions(
      IcebergSettings settings, Namespace collection, Collection<String> columns) {
    Set<String> known = new HashSet<>(columns);
    known.addAll(RowFormat.OWN_COLUMNS.idToName().values());
    if (settings.tables().softDeletes()) {
      known.add(RowFormat.DELETED_AT);
    }
    return settings.lake().layout(collection).partitionBy().stream()
        .map(TableLayout.Partition::column)
        .filter(it -> !known.contains(it))
        .map(it ->
            Warning.of(
                    "MR-ICEBERG-PARTITION",
                    "the table of {collection} will not follow `partition_by` in `sink.layout`, because it has no column {column}: {}",
                    collection,
                    it,
                    Nearest.byTypo(it, known)
                        .map("did you mean %s?"::formatted)
                        .orElse("correct the name, unless the column comes later"))
                .finding())
        .toList();
  }

  /** The code shows {@code copy} whether {@code --overwrite} would get the table. */
  private static Finding refusal(Lake lake, String name, Table table) {
    Failure failure =
        lake.failures().of(TableException.foreign(name, table, lake.pipeline())).failure();
    return TableLabel.otherOwner(name, table, lake.pipeline()).isPresent()
        ? Finding.fault(OwnerMessages.FOREIGN, failure.message())
        : Finding.fault(failure);
  }
}
