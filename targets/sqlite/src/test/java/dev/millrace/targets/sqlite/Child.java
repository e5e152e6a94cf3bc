package dev.millrace.targets.sqlite;

import dev.millrace.model.Term;
import dev.millrace.sql.EndlessDelivery;
import java.nio.file.Path;

/** Delivers for ever: into a file, in a term, with or without columns for fields. */
final class Child {
  private Child() {}

  public static void main(String[] args) {
    SqliteTarget config = new SqliteTarget(Path.of(args[0]), EndlessDelivery.tables(args[2]));
    EndlessDelivery.run(
        () -> config.open(EndlessDelivery.PIPELINE), new Term(Long.parseLong(args[1])));
  }
}
