package dev.millrace.targets.crate;

import dev.millrace.codes.Code;
import dev.millrace.codes.CodeSection;
import dev.millrace.codes.Reaction;
import java.util.List;

/** The codes of CrateDB as a target. */
public final class CrateCodes implements CodeSection {
  @Override
  public String title() {
    return "CrateDB";
  }

  @Override
  public List<Code> codes() {
    return List.of(
        new Code(
            "MR-CRATE-AWAY",
            Reaction.RETRIES,
            "No node answers, shards are missing, or the node is starting or overloaded.",
            "Wait. If it stays, check CrateDB."),
        new Code(
            "MR-CRATE-CLOSED",
            Reaction.RETRIES,
            "The connection was closed during an operation.",
            "Nothing."),
        new Code(
            "MR-CRATE-BLOCKED",
            Reaction.AWAITS_PERSON,
            "A table accepts no writes: it is blocked, or the disk is nearly full.",
            "Free space, and remove the block."),
        new Code(
            "MR-CRATE-SUSPENDED",
            Reaction.SNAPSHOTS,
            "One table rejects every write. The other collections continue. With `snapshot: never`, the pipeline stops.",
            "Correct the cause that `millrace status` shows. Millrace then delivers the missed changes, or takes a new snapshot if they are not enough."),
        new Code(
            "MR-CRATE-CONTENDED",
            Reaction.RETRIES,
            "Another program writes the same rows.",
            "Stop the other program."),
        new Code(
            "MR-CRATE-TABLE-GONE",
            Reaction.SNAPSHOTS,
            "Another program dropped a table of the pipeline.",
            "Nothing: the snapshot fills a new table. Only a backup has the rows that it kept for deleted documents."),
        new Code(
            "MR-CRATE-TABLE",
            Reaction.STOPS,
            "A table with the collection's name exists, but not with the columns `oid` "
                + "(primary key) and `data OBJECT`.",
            "Run what the message says, or use `--replace-table`."),
        new Code(
            "MR-CRATE-SET-ASIDE",
            Reaction.CONTINUES,
            "An unsuitable table got another name (`on_foreign_table: set_aside`), and "
                + "a new one is filled. It has the old column types, except those that do not hold the source's values.",
            "Drop the old table when you do not need it."),
        new Code(
            "MR-CRATE-TABLE-NAME",
            Reaction.STOPS,
            "The collection's rows are in another table than `sink.table` says, or the "
                + "name is taken.",
            "Set the former name in `sink.table` again, or rename the table as the message says. If the name is taken, choose another one."),
        new Code(
            "MR-CRATE-MISFIT",
            Reaction.REJECTS,
            "A document does not fit the types of its table's columns.",
            "Change the table, the document or `on_misfit`."),
        new Code(
            "MR-CRATE-MISMATCH",
            Reaction.CONTINUES,
            "Queries miss values of a field, because its column cannot hold them exactly. `data_misfit` has the documents.",
            "Stop the pipeline with `millrace stop`, and run `millrace tables upgrade`; with `--retype` if the field has a new type."),
        new Code(
            "MR-CRATE-NOT-NATIVE",
            Reaction.CONTINUES,
            "A table with Extended JSON stores dates and decimals as text, so comparisons without a cast give wrong answers.",
            "Cast them in queries. Or set `native: true`, stop the pipeline with `millrace stop`, and run `millrace tables upgrade`."),
        new Code(
            "MR-CRATE-ROUNDED",
            Reaction.CONTINUES,
            "A decimal has more digits than its column. `data` has the rounded value, and `data_misfit` the exact document.",
            "Nothing, unless queries need these digits: then create the table with a `NUMERIC` of a larger scale."),
        new Code(
            "MR-CRATE-MAP",
            Reaction.CONTINUES,
            "An object whose keys are ids, or too many for columns, is one column `OBJECT(IGNORED)`. Its values have no types, so comparisons without a cast can give wrong answers.",
            "Cast them in queries. For a column for each key, declare the field as `OBJECT(DYNAMIC)` when you create the table."),
        new Code(
            "MR-CRATE-UPGRADE",
            Reaction.CONTINUES,
            "`tables upgrade` was interrupted, so `data` lacks values. `data_misfit` has the whole documents.",
            "Stop the pipeline with `millrace stop`, and run `millrace tables upgrade` again."),
        new Code(
            "MR-CRATE-SHARDS",
            Reaction.CONTINUES,
            "The tables of all collections need more shards than the cluster allows.",
            "Set `sink.shards: 1`, or raise `cluster.max_shards_per_node` in CrateDB."),
        new Code(
            "MR-CRATE-COLUMNS",
            Reaction.CONTINUES,
            "A table has as many columns as CrateDB allows. Further fields are only in "
                + "`data_misfit`.",
            "Raise `mapping.total_fields.limit` of the table and run `millrace restart`, or set "
                + "`object: ignored`."),
        new Code(
            "MR-CRATE-REFUSED",
            Reaction.STOPS,
            "A table rejects a document completely. If other collections can continue, Millrace suspends only this one.",
            "Check the constraints of the table."),
        new Code(
            "MR-CRATE-LOGIN",
            Reaction.STOPS_AT_FIRST_START,
            "CrateDB rejects the user or the password.",
            "Correct them, then run `millrace restart`. While a password is changed, wait."),
        new Code(
            "MR-CRATE-PRIVILEGE",
            Reaction.STOPS_AT_FIRST_START,
            "The user lacks a privilege.",
            "Run `GRANT DQL, DML, DDL ON SCHEMA … TO …`. If the pipeline has failed, run"
                + " `millrace restart`."),
        new Code(
            "MR-CRATE-SCHEMA",
            Reaction.RETRIES,
            "The schema is not visible: a privilege is missing, or the node is " + "starting.",
            "If it stays, run `GRANT DQL, DML, DDL ON SCHEMA … TO …`."),
        new Code(
            "MR-CRATE-TLS",
            Reaction.STOPS_AT_FIRST_START,
            "The TLS connection to CrateDB failed.",
            "Correct the node's certificate or the URL."),
        new Code(
            "MR-CRATE-TOO-LARGE",
            Reaction.STOPS,
            "A request is larger than CrateDB's `http.max_content_length`.",
            "Raise that setting in CrateDB."),
        new Code(
            "MR-CRATE-VERSION",
            Reaction.STOPS,
            "The server is older than CrateDB 5.7.",
            "Upgrade CrateDB."),
        new Code(
            "MR-CRATE-OTHER",
            Reaction.STOPS_AT_FIRST_START,
            "The server at this address is not CrateDB.",
            "Correct the URL."),
        new Code(
            "MR-CRATE",
            Reaction.RETRIES,
            "CrateDB returned an error that Millrace does not know. The message has it. If it persists, the document becomes a dead letter, or the collection is suspended.",
            "If the error lasts, correct the cause that CrateDB names in the message."));
  }
}
