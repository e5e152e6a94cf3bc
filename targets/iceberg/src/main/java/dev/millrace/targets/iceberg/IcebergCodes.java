package dev.millrace.targets.iceberg;

import dev.millrace.codes.Code;
import dev.millrace.codes.CodeSection;
import dev.millrace.codes.Reaction;
import dev.millrace.codes.sections.SharedExplanation;
import java.util.List;

/** The codes of Apache Iceberg as a target. */
public final class IcebergCodes implements CodeSection {
  @Override
  public String title() {
    return "Apache Iceberg";
  }

  @Override
  public List<Code> codes() {
    return List.of(
        new Code(
            "MR-ICEBERG-UNAVAILABLE",
            Reaction.RETRIES,
            "The catalog or storage failed, or a commit's result is unknown.",
            "If it lasts, check the catalog and the storage."),
        new Code(
            "MR-ICEBERG-ACCESS",
            Reaction.STOPS_AT_FIRST_START,
            "The catalog or storage refuses the login or request, or the bucket does not exist.",
            "Correct `sink.warehouse` or the credentials in `sink.catalog`, or grant the permission."),
        new Code(
            "MR-ICEBERG-STORAGE",
            Reaction.STOPS,
            "New tables have no location, or Millrace lacks a library for their storage or catalog.",
            "Set the location, or add the message's jar to `plugins`."),
        new Code(
            "MR-ICEBERG-INDEX",
            Reaction.RETRIES,
            "Millrace cannot use its local index of rows. It rebuilds a damaged one.",
            "Free disk space, or set `sink.index_folder` to a writable folder."),
        new Code(
            "MR-ICEBERG-TABLE",
            Reaction.SNAPSHOTS,
            "A table rejects writes or is not Millrace's; or another program dropped it, changed its rows or rolled it back. Its collection is suspended until it can catch up.",
            "Follow the message. If you drop a damaged table, Millrace fills a new one."),
        new Code(
            "MR-ICEBERG-CHANGED",
            Reaction.CONTINUES,
            "Another program changed a table's rows. Millrace takes no snapshot, which could not restore the rows that the settings keep.",
            "Run `millrace verify --repair`."),
        new Code(
            "MR-ICEBERG-LETTERS",
            Reaction.STOPS,
            "The pipeline has more than 10,000 dead letters.",
            "Correct the documents in MongoDB, and run `millrace deadletters discard --all` and `millrace restart`."),
        new Code(
            "MR-ICEBERG-MISMATCH",
            Reaction.CONTINUES,
            "A column is NULL for values that it cannot hold exactly. `document` has them.",
            "Run the message's `millrace tables upgrade`."),
        new Code(
            "MR-ICEBERG-COLUMNS",
            Reaction.CONTINUES,
            "Older rows lack values, because the settings changed or a column was dropped.",
            "If `millrace status` shows no new snapshot, run `millrace snapshot`."),
        SharedExplanation.FIELDS.of("MR-ICEBERG-FIELDS"),
        SharedExplanation.JOIN.of("MR-ICEBERG-JOIN"),
        new Code(
            "MR-ICEBERG-READERS",
            Reaction.CONTINUES,
            "The catalog vendor's query engine cannot read this format version.",
            "Set `sink.format_version` before the first start: 2 for Athena, 3 for Databricks."),
        new Code(
            "MR-ICEBERG-SCAN",
            Reaction.CONTINUES,
            "Each scan writes every row again, and old files stay until maintenance.",
            "Set `source.scan_every` to hours, or use a change stream."),
        new Code(
            "MR-ICEBERG-PARTITION",
            Reaction.CONTINUES,
            "No column suits `partition_by`, so the table keeps its partitioning.",
            "Name columns, not fields, in `sink.layout`."),
        new Code(
            "MR-ICEBERG-LAYOUT",
            Reaction.CONTINUES,
            "A table loses a partition or part of its sort order, because of `partition_by` or a changed column. Or a new column needs another name, because a partition has it. The rows are complete.",
            "Follow the message."),
        new Code(
            "MR-ICEBERG-RETENTION",
            Reaction.CONTINUES,
            "`keep_snapshots` or `erase_within` overrules a table's own retention, or a property `history.expire.*` is not a number.",
            "Make the setting and the table agree."),
        new Code(
            "MR-ICEBERG-PRIVATE",
            Reaction.CONTINUES,
            "A table has files from before a field became private.",
            "Let a snapshot complete, and wait for `keep_snapshots` or the table's own retention. Delete the rows that `soft_deletes` or `on_drop: keep` has kept."),
        new Code(
            "MR-ICEBERG-ERASE",
            Reaction.CONTINUES,
            "Files can have deleted values for longer than `erase_within`.",
            "Remove the cause. Millrace then erases them."),
        new Code(
            "MR-ICEBERG-MAINTENANCE",
            Reaction.CONTINUES,
            "Compaction or the removal of unused files failed. Millrace tries again.",
            "Allow listing and deleting files, or set `maintenance: false` if the catalog maintains the tables."));
  }
}
