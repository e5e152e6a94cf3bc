package dev.millrace.testing;

import dev.millrace.lab.Lab;
import dev.millrace.lab.PostgresServer;
import org.junit.jupiter.api.Assumptions;

/** For tests that need pgvector, PostGIS, or version 18 whatever {@code POSTGRES_BIN} names. */
public final class Postgres18 {
  private Postgres18() {}

  /** The server of {@link Lab#postgres18}. Skips the calling test on a machine without one. */
  public static PostgresServer server() {
    return Lab.postgres18().orElseGet(() -> Assumptions.abort("no PostgreSQL 18"));
  }
}
