package dev.millrace.tap;

import dev.millrace.lab.Binaries;
import dev.millrace.lab.PythonProgram;
import dev.millrace.lab.ServerUnavailable;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Assumptions;

/** What is not ours: taps and targets that anyone can install. */
final class Programs {
  /** Made for tap-mongodb among others: it validates every record by the stream's schema. */
  static final PythonProgram TARGET_STITCH =
      new PythonProgram("target-stitch", "4.0.3", List.of(), "target-stitch");

  static final PythonProgram TARGET_JSONL =
      new PythonProgram("target-jsonl", "0.1.4", List.of(), "target-jsonl");

  /** Made with Meltano's SDK, which leaves out what a schema does not describe. */
  static final PythonProgram TARGET_POSTGRES =
      new PythonProgram(
          "meltanolabs-target-postgres", "0.8.1", List.of("singer-sdk==0.54.9"), "target-postgres");

  /**
   * Makes a column of each field that has one type, and renames a column whose type changes. The
   * driver that it pins does not compile for Python 3.15, so its requirements are listed here.
   */
  static final PythonProgram PIPELINEWISE_POSTGRES =
      new PythonProgram(
          "pipelinewise-target-postgres",
          "2.1.2",
          List.of(
              "--no-deps",
              "pipelinewise-singer-python==1.3.0",
              "psycopg2-binary==2.9.13",
              "inflection==0.3.1",
              "joblib==1.2.0",
              "jsonschema==3.2.0",
              "backoff==1.10.0",
              "python-dateutil<3",
              "attrs",
              "ciso8601",
              "pyrsistent",
              "pytz",
              "setuptools",
              "simplejson",
              "six"),
          "target-postgres");

  /** Runs a tap and a target, and stores their state. */
  static final PythonProgram MELTANO =
      new PythonProgram(
          "meltano",
          "4.4.1",
          List.of("alembic==1.20.1", "click==8.5.1", "SQLAlchemy==2.0.59", "structlog==26.1.0"),
          "meltano");

  private Programs() {}

  /** Its command; the test is skipped where it cannot be installed, with the reason. */
  static Path command(PythonProgram program) {
    try {
      return Binaries.system().python(program);
    } catch (ServerUnavailable e) {
      Assumptions.abort(e.sentence());
      throw e;
    }
  }
}
