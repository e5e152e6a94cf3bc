package dev.millrace.targets.postgres.transaction;

import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.StatementQueue;
import dev.millrace.sql.database.StatementQueue.Task;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonNull;
import org.bson.BsonString;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/**
 * Lets the server try many writes in one round trip. A {@code DO} block needs no object in the
 * database, but has neither parameters nor a result. So both travel in a setting that ends with the
 * transaction, and no value becomes part of a statement's text.
 */
public final class DryRun {
  /** The final RAISE undoes all writes. The variables keep their values, so the errors survive. */
  private static final String BLOCK =
      """
      DO $$
      DECLARE
        job jsonb := current_setting('millrace.dry_run');
        errors jsonb[] := '{}';
        step jsonb;
        violated text;
      BEGIN
        BEGIN
          FOR i IN 0 .. jsonb_array_length(job -> 'writes') - 1 LOOP
            BEGIN
              FOR step IN SELECT jsonb_array_elements(job #> ARRAY['writes', i::text]) LOOP
                EXECUTE job #>> ARRAY['statements', step ->> 0] USING step;
              END LOOP;
            EXCEPTION WHEN data_exception OR integrity_constraint_violation OR program_limit_exceeded
                OR plpgsql_error THEN
              GET STACKED DIAGNOSTICS violated = CONSTRAINT_NAME;
              errors := errors || jsonb_build_array(i, SQLSTATE, SQLERRM, violated);
            END;
          END LOOP;
          RAISE SQLSTATE 'MR001';
        EXCEPTION WHEN SQLSTATE 'MR001' THEN
        END;
        PERFORM set_config('millrace.dry_run', errors::text, true);
      END $$\
      """;

  private static final String ERRORS =
      "SELECT e ->> 0, e ->> 1, e ->> 2, e ->> 3 FROM unnest(current_setting('millrace.dry_run')::jsonb[]) e";

  private static final Pattern QUOTED_OR_PARAMETER = Pattern.compile("\"[^\"]*\"|'[^']*'|\\?");

  /** Limits the memory of a run. The writes after that are not tried. */
  private static final int MAX_CHARACTERS = 8 << 20;

  private DryRun() {}

  /** Returns the errors by the index of their write. */
  public static Map<Integer, SQLException> errors(Connection connection, List<Task> writes)
      throws SQLException {
    StatementQueue queue = StatementQueue.of(connection);
    queue.addQuery(
        "SELECT set_config('millrace.dry_run', ?, true) IS NULL",
        row -> {},
        job(connection, writes));
    queue.add(BLOCK);
    Map<Integer, SQLException> errors = new HashMap<>();
    Queries.select(
        connection,
        ERRORS,
        row ->
            errors.put(row.getInt(1), error(row.getString(2), row.getString(3), row.getString(4))));
    return errors;
  }

  /**
   * Encodes the writes as JSON for the DO block. Each write is a list of steps, and each step is an
   * array of a statement's index and its parameters.
   */
  private static String job(Connection connection, List<Task> writes) throws SQLException {
    Map<String, Integer> indexes = new LinkedHashMap<>();
    BsonArray all = new BsonArray();
    long characters = 0;
    for (int i = 0; i < writes.size() && characters < MAX_CHARACTERS; i++) {
      BsonArray steps = new BsonArray();
      for (PipelinedStatements.Queued each :
          PipelinedStatements.record(connection, writes.get(i))) {
        BsonArray step = new BsonArray();
        step.add(new BsonInt32(indexes.computeIfAbsent(each.sql(), any -> indexes.size())));
        for (Object parameter : each.parameters()) {
          // The driver's arrays print as array literals.
          String text = String.valueOf(parameter);
          characters += text.length();
          step.add(parameter == null ? BsonNull.VALUE : new BsonString(text));
        }
        steps.add(step);
      }
      all.add(steps);
    }
    BsonArray statements =
        new BsonArray(
            indexes.keySet().stream().map(it -> new BsonString(readingStep(it))).toList());
    return new BsonDocument("statements", statements).append("writes", all).toJson();
  }

  /**
   * Replaces each {@code ?} parameter by an expression that reads its value from {@code $1}, the
   * JSON array of one step (see {@code job}).
   */
  private static String readingStep(String sql) {
    AtomicInteger index = new AtomicInteger();
    return QUOTED_OR_PARAMETER
        .matcher(sql)
        .replaceAll(
            it -> it.group().equals("?") ? "(\\$1 ->> " + index.incrementAndGet() + ")" : "$0");
  }

  /** Builds the fields of the protocol's ErrorResponse, so that the error is like any other. */
  private static SQLException error(String state, String message, String constraint) {
    return new PSQLException(
        new ServerErrorMessage("SERROR\0C%s\0M%s\0n%s\0".formatted(state, message, constraint)));
  }
}
