package dev.millrace.targets.postgres;

import dev.millrace.codes.Code;
import dev.millrace.codes.CodeSection;
import dev.millrace.codes.Reaction;
import dev.millrace.codes.sections.SharedExplanation;
import dev.millrace.sql.ColumnCodes;
import dev.millrace.targets.postgres.dialect.SchemaMarkers;
import java.util.List;

/** The codes of PostgreSQL as a target. */
public final class PostgresCodes implements CodeSection {
  @Override
  public String title() {
    return "PostgreSQL";
  }

  @Override
  public List<Code> codes() {
    return ColumnCodes.after(
        "MR-POSTGRES-",
        new Code(
            "MR-POSTGRES-BUSY",
            Reaction.RETRIES,
            "Neon's proxy limits the rate of new connections.",
            "If it lasts, find the clients that connect most often."),
        new Code(
            "MR-POSTGRES-AWAY",
            Reaction.RETRIES,
            "PostgreSQL does not answer, is starting or stopping, or ended the session.",
            "If it lasts, check the server."),
        new Code(
            "MR-POSTGRES-TIME-LIMIT",
            Reaction.RETRIES,
            "A transaction exceeded the server's `transaction_timeout`. The next batches are smaller.",
            "If it keeps repeating, run the message's `ALTER ROLE`."),
        SharedExplanation.FULL.of("MR-POSTGRES-FULL"),
        new Code(
            "MR-POSTGRES-MEMORY",
            Reaction.RETRIES,
            "The server's lock table or memory is full. Until Millrace ends, its batches have half as many tables.",
            "If it repeats, raise `max_locks_per_transaction` and restart PostgreSQL."),
        new Code(
            "MR-POSTGRES-LOCKED",
            Reaction.RETRIES,
            "Another session keeps a table locked.",
            "Find it in `pg_stat_activity`, and end its transaction."),
        new Code(
            "MR-POSTGRES-READONLY",
            Reaction.RETRIES,
            "The server is a standby, or read-only.",
            "Name all hosts in `sink.url`, so that Millrace finds the primary."),
        SharedExplanation.CLOSED.of("MR-POSTGRES-CLOSED"),
        SharedExplanation.LOGIN.of("MR-POSTGRES-LOGIN"),
        new Code(
            "MR-POSTGRES-DATABASE",
            Reaction.STOPS,
            "The database does not exist.",
            "Run `CREATE DATABASE`, or correct `sink.url`."),
        new Code(
            SchemaMarkers.CODE,
            Reaction.STOPS,
            "`sink.records_schema` differs from the choice of the schema's first pipeline, or one of the two schemas has another use. Millrace has written nothing.",
            "Correct `sink.records_schema` or `sink.schema`."),
        new Code(
            "MR-POSTGRES-TYPE",
            Reaction.STOPS,
            "`types` names an unknown type, or invalid modifiers.",
            "Run the message's `CREATE EXTENSION`, create the type, or correct the setting."),
        new Code(
            "MR-POSTGRES-PRIVILEGE",
            Reaction.AWAITS_PERSON,
            "The user lacks a privilege, or row-level security can hide rows from it.",
            "Run the message's `GRANT`, `ALTER TABLE` or `CREATE POLICY`."),
        new Code(
            PublicAccess.CODE,
            Reaction.CONTINUES,
            "`PUBLIC`, or a web API's role such as Supabase's `anon` or `authenticated`, has privileges on Millrace's tables, or gets them for new ones. Millrace prevents the latter only for `anon`, `anonymous` and `web_anon`.",
            "Run the message's commands. They also affect the user's other new tables, unless you choose a `sink.schema` before the first start."),
        new Code(
            "MR-POSTGRES-CASCADE",
            Reaction.CONTINUES,
            "A foreign key with `CASCADE`, `SET NULL` or `SET DEFAULT` changes or deletes rows of unchanged documents.",
            "Create the key again without that action. `millrace snapshot` repairs the rows."),
        SharedExplanation.CORRUPT.of("MR-POSTGRES-CORRUPT"),
        SharedExplanation.UNKNOWN_ERROR.of("MR-POSTGRES"),
        new Code(
            "MR-POSTGRES-SLOW",
            Reaction.CONTINUES,
            "Millrace waits for a slow statement on which the server still works.",
            "If it repeats, find it in `pg_stat_activity`."),
        new Code(
            "MR-POSTGRES-STALLED",
            Reaction.CONTINUES,
            "Millrace has ended another Millrace session that blocked it while idle in a transaction, as a frozen instance does.",
            "Nothing."));
  }
}
