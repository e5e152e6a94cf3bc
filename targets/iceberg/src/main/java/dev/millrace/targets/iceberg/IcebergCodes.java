package dev.millrace.targets.iceberg;

import dev.millrace.codes.Code;
import dev.millrace.codes.CodeSection;
import dev.millrace.codes.Reaction;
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
            "The catalog or the storage failed, or the result of a commit is unknown.",
            "Wait. If the error lasts, check the catalog and the storage, and fix the cause that the message names."),
        new Code(
            "MR-ICEBERG-ACCESS",
            Reaction.STOPS_AT_FIRST_START,
            "The catalog or the storage refuses the login or the request, or the bucket does not exist.",
            "Correct `sink.warehouse` or the credentials in `sink.catalog`, or grant the permission."),
        new Code(
            "MR-ICEBERG-STORAGE",
            Reaction.STOPS,
            "New tables have no location, or Millrace lacks a library for their storage or catalog.",
            "Set the location, or add the jar that the message names to `plugins`."),
        new Code(
            "MR-ICEBERG-INDEX",
            Reaction.RETRIES,
            "The local index of rows cannot be used. Millrace rebuilds a damaged one.",
            "Free disk space, or set `sink.index_folder` to a writable folder."),
        new Code(
            "MR-ICEBERG-TABLE",
            Reaction.SNAPSHOTS,
            "A table rejects writes or is not Millrace's; or another program dropped it, changed its rows or rolled it back. Its collection is suspended until it can catch up, or a new snapshot begins.",
            "Follow the message. If you drop a damaged table, Millrace creates and fills it again."),
        new Code(
            "MR-ICEBERG-CHANGED",
            Reaction.CONTINUES,
            "Another program changed the rows of a table. Millrace takes no snapshot, because that cannot restore the rows that the settings keep.",
            "Run `millrace verify --repair`."),
        new Code(
            "MR-ICEBERG-LETTERS",
            Reaction.STOPS,
            "The pipeline has more than 10,000 dead letters.",
            "Correct the documents in MongoDB, and run `millrace deadletters discard --all` and `millrace restart`."),
        new Code(
            "MR-ICEBERG-MISMATCH",
            Reaction.CONTINUES,
            "A column is NULL in some rows, because it cannot hold their values exactly. `document` has the values.",
            "Run the `millrace tables upgrade` command in the message."),
        new Code(
            "MR-ICEBERG-COLUMNS",
            Reaction.CONTINUES,
            "Older rows lack values, because the settings changed or a column was dropped.",
            "If `millrace status` shows no new snapshot, run `millrace snapshot`."),
        new Code(
            "MR-ICEBERG-FIELDS",
            Reaction.CONTINUES,
            "Some fields get no columns: there are too many, or their names are too long.",
            "Read them from `document`, or raise `max_columns`."),
        new Code(
            "MR-ICEBERG-JOIN",
            Reaction.CONTINUES,
            "A join with `id` misses rows, such as those whose `_id` is text of digits.",
            "Run `millrace snapshot`, and join by the column that the message names."),
        new Code(
            "MR-ICEBERG-READERS",
            Reaction.CONTINUES,
            "The query engine of the catalog's vendor cannot read tables of this format version.",
            "Set `sink.format_version` before the first start: 2 for Athena, 3 for Databricks."),
        new Code(
            "MR-ICEBERG-SCAN",
            Reaction.CONTINUES,
            "Each scan writes every row again. The former files stay until maintenance removes them.",
            "Set `source.scan_every` to hours, or use a source with a change stream."),
        new Code(
            "MR-ICEBERG-PARTITION",
            Reaction.CONTINUES,
            "A table has no column that suits `partition_by`. Millrace keeps its present partitioning.",
            "Correct `partition_by` in `sink.layout`. It names columns, not fields."),
        new Code(
            "MR-ICEBERG-LAYOUT",
            Reaction.CONTINUES,
            "A table loses a partition or a part of its sort order, because `partition_by` overrules it or its column has changed. Or a new column needs another name, because a partition has the old one.",
            "Follow the message. The rows are complete."),
        new Code(
            "MR-ICEBERG-RETENTION",
            Reaction.CONTINUES,
            "`keep_snapshots` or `erase_within` overrules the retention that another program has set on a table, or a property `history.expire.*` is not a number.",
            "Change the setting or the table's retention, so that they agree."),
        new Code(
            "MR-ICEBERG-PRIVATE",
            Reaction.CONTINUES,
            "A table has files from before a field became private.",
            "Let a snapshot complete, and wait for `keep_snapshots`, or for the table's own retention if that applies. Delete the rows that `soft_deletes` or `on_drop: keep` has kept."),
        new Code(
            "MR-ICEBERG-ERASE",
            Reaction.CONTINUES,
            "Files can have deleted values for longer than `erase_within`.",
            "Fix the cause in the message. Millrace then erases them."),
        new Code(
            "MR-ICEBERG-MAINTENANCE",
            Reaction.CONTINUES,
            "Compaction or the removal of unused files failed. Millrace tries again.",
            "Allow Millrace to list and delete files, or set `maintenance: false` if the catalog maintains the tables."));
  }
}
