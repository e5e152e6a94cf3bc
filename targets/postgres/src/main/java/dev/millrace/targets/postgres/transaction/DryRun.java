package dev.millrace.targets.postgres.transaction;

import dev.millrace.json.JsonBuffer;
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
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/**
 * Lets the server try many writes in one round trip. A {@code DO} block needs no object in the
 * database, but has neither parameters nor a result. So both travel in a setting that ends with the
 * transaction, and no value becomes part of a statement's text.
 */
public final class DryRun {
  /**
   * The final RAISE undoes all writes. The variables keep their values, so the errors survive.
   *
   * <p>Planning a statement takes far longer than writing one row. So the statements are part of
   * the block, which then keeps their plans. The RAISE also undoes the setting for that.
   */
  private static final String BLOCK =
      """
      #variable_conflict use_column
      <<millrace_dry_run>>
      DECLARE
        job jsonb := current_setting('millrace.dry_run');
        errors jsonb[] := '{}';
        millrace_step jsonb;
        violated text;
      BEGIN
        BEGIN
          SET LOCAL plan_cache_mode = force_generic_plan;
          FOR i IN 0 .. jsonb_array_length(job) - 1 LOOP
            BEGIN
              FOR millrace_step IN SELECT jsonb_array_elements(job -> i) LOOP
                CASE (millrace_step ->> 0)::integer
                  STATEMENTS
                END CASE;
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
      END
      """;

  private static final String ERRORS =
      "SELECT e ->> 0, e ->> 1, e ->> 2, e ->> 3 FROM unnest(current_setting('millrace.dry_run')::jsonb[]) e";

  private static final Pattern QUOTED_OR_PARAMETER = Pattern.compile("\"[^\"]*\"|'[^']*'|\\?");

  /** Limits the memory of a run. The writes after that are not tried. */
  private static final int MAX_BYTES = 8 << 20;

  private DryRun() {}

  /** Returns the errors by the index of their write. */
  public static Map<Integer, SQLException> errors(Connection connection, List<Task> writes)
      throws SQLException {
    Map<String, Integer> statements = new LinkedHashMap<>();
    String job = job(connection, writes, statements);
    if (statements.isEmpty()) {
      return Map.of();
    }
    StatementQueue queue = StatementQueue.of(connection);
    queue.addQuery("SELECT set_config('millrace.dry_run', ?, true) IS NULL", row -> {}, job);
    queue.add(block(statements));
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
   *
   * @param indexes gets the index of each statement
   */
  private static String job(Connection connection, List<Task> writes, Map<String, Integer> indexes)
      throws SQLException {
    JsonBuffer json = new JsonBuffer().ascii('[');
    for (int i = 0; i < writes.size() && json.size() < MAX_BYTES; i++) {
      json.ascii(i == 0 ? "[" : ",[");
      String separator = "[";
      for (PipelinedStatements.Queued each :
          PipelinedStatements.record(connection, writes.get(i))) {
        json.ascii(separator).number(indexes.computeIfAbsent(each.sql(), any -> indexes.size()));
        for (Object parameter : each.parameters()) {
          if (parameter == null) {
            json.ascii(",null");
          } else {
            // The driver's arrays print as array literals.
            json.ascii(',').quoted(parameter.toString());
          }
        }
        json.ascii(']');
        separator = ",[";
      }
      json.ascii(']');
    }
    return json.ascii(']').toString();
  }

  private static String block(Map<String, Integer> statements) {
    StringBuilder cases = new StringBuilder();
    statements.forEach(
        (sql, index) -> cases.append("WHEN %d THEN %s;\n".formatted(index, readingStep(sql))));
    String body = BLOCK.replace("STATEMENTS", cases);
    // The names of tables and columns can contain any tag.
    String tag = "$block$";
    for (int i = 0; body.contains(tag); i++) {
      tag = "$block" + i + "$";
    }
    return "DO " + tag + body + tag;
  }

  /** Replaces each {@code ?} parameter by an expression that reads its value from the step. */
  private static String readingStep(String sql) {
    AtomicInteger index = new AtomicInteger();
    return QUOTED_OR_PARAMETER
        .matcher(sql)
        .replaceAll(it ->
            it.group().equals("?")
                ? "(millrace_dry_run.millrace_step ->> " + index.incrementAndGet() + ")"
                : "$0");
  }

  /** Builds the fields of the protocol's ErrorResponse, so that the error is like any other. */
  private static SQLException error(String state, String message, String constraint) {
    return new PSQLException(
        new ServerErrorMessage("SERROR\0C%s\0M%s\0n%s\0".formatted(state, message, constraint)));
  }
}
