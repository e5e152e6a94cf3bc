package dev.millrace.targets.postgres;

import dev.millrace.model.Term;
import dev.millrace.settings.Secret;
import dev.millrace.sql.EndlessDelivery;
import java.util.Optional;

/** Delivers for ever: to a database, into a schema, in a term, with or without columns. */
final class Child {
  private Child() {}

  public static void main(String[] args) {
    PostgresTarget config =
        new PostgresTarget(
            new Secret(args[0]), Optional.empty(), args[1], EndlessDelivery.tables(args[3]));
    EndlessDelivery.run(
        () -> config.open(EndlessDelivery.PIPELINE), new Term(Long.parseLong(args[2])));
  }
}
