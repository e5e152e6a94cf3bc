package dev.millrace.targets.crate;

import dev.millrace.codes.Code;
import dev.millrace.codes.CodeSection;
import dev.millrace.codes.Reaction;
import dev.millrace.codes.sections.SharedExplanation;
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
            "If it lasts, check CrateDB."),
        SharedExplanation.CLOSED.of("MR-CRATE-CLOSED"),
        new Code(
            "MR-CRATE-BLOCKED",
            Reaction.AWAITS_PERSON,
            "A table is blocked for writes, or the disk is nearly full.",
            "Free space, and remove the block."),
        SharedExplanation.SUSPENDED.of("MR-CRATE-SUSPENDED"),
        new Code(
            "MR-CRATE-CONTENDED",
            Reaction.RETRIES,
            "Another program writes the same rows.",
            "Stop the other program."),
        SharedExplanation.TABLE_GONE.of("MR-CRATE-TABLE-GONE"),
        new Code(
            "MR-CRATE-TABLE",
            Reaction.STOPS,
            "An existing table lacks the primary key `oid` or the column `data OBJECT`. Or another program's table has a renamed collection's new name.",
            "Follow the message. With `cdc-relay`, you can add `--replace-table`."),
        new Code(
            "MR-CRATE-SET-ASIDE",
            Reaction.CONTINUES,
            "`on_foreign_table: set_aside` has renamed an unsuitable table. The new table keeps the column types that hold the source's values.",
            "Drop the old table when you no longer need it."),
        SharedExplanation.TABLE_NAME.of("MR-CRATE-TABLE-NAME"),
        new Code(
            "MR-CRATE-MISFIT",
            Reaction.REJECTS,
            "A document does not fit its table's column types.",
            "Change the table, the document or `on_misfit`."),
        new Code(
            "MR-CRATE-MISMATCH",
            Reaction.CONTINUES,
            "Queries miss values that their column cannot hold exactly. `data_misfit` has the documents.",
            "Run `millrace stop`, then `millrace tables upgrade`, with `--retype` if the field has a new type."),
        new Code(
            "MR-CRATE-NOT-NATIVE",
            Reaction.CONTINUES,
            "Extended JSON stores dates and decimals as text, so comparisons without a cast are wrong.",
            "Cast them. Or set `native: true`, and run `millrace stop` and `millrace tables upgrade`."),
        new Code(
            "MR-CRATE-ROUNDED",
            Reaction.CONTINUES,
            "`data` has a rounded decimal, because its column has too few digits. `data_misfit` has the exact document.",
            "If queries need the digits, create the table with a larger `NUMERIC` scale."),
        new Code(
            "MR-CRATE-MAP",
            Reaction.CONTINUES,
            "An object with ids as keys, or too many keys, is one column `OBJECT(IGNORED)`. Comparisons without a cast can be wrong.",
            "Cast the values, or create the table with this field as `OBJECT(DYNAMIC)`."),
        new Code(
            "MR-CRATE-UPGRADE",
            Reaction.CONTINUES,
            "`data` lacks values, because `tables upgrade` was interrupted. `data_misfit` has the documents.",
            "Run `millrace stop`, and repeat `millrace tables upgrade`."),
        new Code(
            "MR-CRATE-SHARDS",
            Reaction.CONTINUES,
            "The tables need more shards than the cluster allows.",
            "Set `sink.shards: 1`, or raise CrateDB's `cluster.max_shards_per_node`."),
        new Code(
            "MR-CRATE-COLUMNS",
            Reaction.CONTINUES,
            "A table has reached its limit of columns, so further fields are only in `data_misfit`.",
            "Raise its `mapping.total_fields.limit` and run `millrace restart`, or set `object: ignored`."),
        new Code(
            "MR-CRATE-REFUSED",
            Reaction.STOPS,
            "A table rejects a document completely. If other collections can continue, Millrace suspends only this one.",
            "Check the table's constraints."),
        SharedExplanation.LOGIN.of("MR-CRATE-LOGIN"),
        new Code(
            "MR-CRATE-PRIVILEGE",
            Reaction.STOPS_AT_FIRST_START,
            "The user lacks a privilege.",
            "Run `GRANT DQL, DML, DDL ON SCHEMA … TO …`. If the pipeline has failed, run `millrace restart`."),
        new Code(
            "MR-CRATE-SCHEMA",
            Reaction.RETRIES,
            "The schema is not visible: a privilege is missing, or the node is starting.",
            "If it lasts, run `GRANT DQL, DML, DDL ON SCHEMA … TO …`."),
        new Code(
            "MR-CRATE-TLS",
            Reaction.STOPS_AT_FIRST_START,
            "The TLS connection failed.",
            "Correct the node's certificate or the URL."),
        new Code(
            "MR-CRATE-TOO-LARGE",
            Reaction.STOPS,
            "A request exceeds CrateDB's `http.max_content_length`.",
            "Raise that limit."),
        new Code(
            "MR-CRATE-VERSION",
            Reaction.STOPS,
            "The server is older than CrateDB 5.7.",
            "Upgrade CrateDB."),
        new Code(
            "MR-CRATE-OTHER",
            Reaction.STOPS_AT_FIRST_START,
            "The server is not CrateDB.",
            "Correct the URL."),
        SharedExplanation.UNKNOWN_TABLE_ERROR.of("MR-CRATE"));
  }
}
