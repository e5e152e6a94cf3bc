package dev.millrace.targets.postgres;

import dev.millrace.codes.Code;
import dev.millrace.codes.CodeSection;
import dev.millrace.codes.Reaction;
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
            "Wait. If it stays, check the server."),
        new Code(
            "MR-POSTGRES-TIME-LIMIT",
            Reaction.RETRIES,
            "A transaction took longer than the server's `transaction_timeout`. The next batches are smaller.",
            "If it keeps repeating, Millrace cannot divide the work. Run the `ALTER ROLE` of the message."),
        new Code(
            "MR-POSTGRES-FULL",
            Reaction.AWAITS_PERSON,
            "The disk of the server is full.",
            "Free space. Millrace continues by itself."),
        new Code(
            "MR-POSTGRES-MEMORY",
            Reaction.RETRIES,
            "The lock table or the memory of the server is full. Until Millrace ends, its batches have half as many tables.",
            "If it repeats, raise `max_locks_per_transaction` and restart PostgreSQL."),
        new Code(
            "MR-POSTGRES-LOCKED",
            Reaction.RETRIES,
            "Another session holds a lock on a table for a long time.",
            "End that session's transaction: `SELECT pid, query FROM pg_stat_activity`."),
        new Code(
            "MR-POSTGRES-READONLY",
            Reaction.RETRIES,
            "The server is a standby, or its transactions are read-only.",
            "Name all hosts in `sink.url`, so that Millrace finds the primary."),
        new Code(
            "MR-POSTGRES-CLOSED",
            Reaction.RETRIES,
            "The connection was closed during a write.",
            "Nothing."),
        new Code(
            "MR-POSTGRES-LOGIN",
            Reaction.STOPS_AT_FIRST_START,
            "PostgreSQL rejects the user or the password, or requires a password and gets none.",
            "Correct the login in `sink.url`, then run `millrace restart`. While a password is changed,"
                + " wait."),
        new Code(
            "MR-POSTGRES-DATABASE",
            Reaction.STOPS,
            "The database does not exist.",
            "Run `CREATE DATABASE`, or correct `sink.url`."),
        new Code(
            SchemaMarkers.CODE,
            Reaction.STOPS,
            "`sink.records_schema` differs from what the schema's first pipeline chose, or one of the two schemas has another use. Millrace has written nothing.",
            "Set `sink.records_schema` or `sink.schema` as the message says."),
        new Code(
            "MR-POSTGRES-TYPE",
            Reaction.STOPS,
            "`types` names a type that the database does not have, or gives it invalid modifiers.",
            "Run the `CREATE EXTENSION` of the message, create the type, or correct the setting."),
        new Code(
            "MR-POSTGRES-PRIVILEGE",
            Reaction.AWAITS_PERSON,
            "The user lacks a privilege, or row-level security can hide rows from it.",
            "Run the `GRANT`, `ALTER TABLE` or `CREATE POLICY` of the message. Millrace continues by itself."),
        new Code(
            PublicAccess.CODE,
            Reaction.CONTINUES,
            "`PUBLIC`, or a role of a web API such as Supabase's `anon` or `authenticated`, has privileges on Millrace's tables. Or it gets them for new ones, which Millrace prevents only for `anon`, `anonymous` and `web_anon`.",
            "Run the commands in the message. They also affect the user's other new tables; to avoid that, choose a `sink.schema` before the first start."),
        new Code(
            "MR-POSTGRES-CASCADE",
            Reaction.CONTINUES,
            "A foreign key with `CASCADE`, `SET NULL` or `SET DEFAULT` changes or deletes rows although their documents stay the same.",
            "Create the key again without that action. `millrace snapshot` repairs the rows."),
        new Code(
            "MR-POSTGRES-CORRUPT",
            Reaction.STOPS,
            "PostgreSQL reports damaged data.",
            "Restore the database from a backup."),
        new Code(
            "MR-POSTGRES",
            Reaction.RETRIES,
            "PostgreSQL returned an error that Millrace does not know. The message has "
                + "its SQLSTATE.",
            "Correct the cause that PostgreSQL names in the message. Its log may have more details."),
        new Code(
            "MR-POSTGRES-SLOW",
            Reaction.CONTINUES,
            "A statement takes long, but the server still works on it, so Millrace waits.",
            "If it happens often, look for the statement in `pg_stat_activity`."),
        new Code(
            "MR-POSTGRES-STALLED",
            Reaction.CONTINUES,
            "Millrace has ended another session of Millrace that blocked it and was idle in a transaction, such as that of a frozen instance.",
            "Nothing."));
  }
}
