package dev.millrace.targets.postgres.types;

import dev.millrace.model.Failure;
import dev.millrace.sql.database.Queries;
import dev.millrace.table.ColumnType;
import dev.millrace.table.internal.TypeNames;
import dev.millrace.targets.postgres.connection.PostgresFailures;
import dev.millrace.writer.columns.internal.types.Conversion;
import dev.millrace.writer.columns.internal.types.UserType;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Resolves the names of PostgreSQL's types in the setting {@code types}. */
public final class NamedTypes {
  private static final String NAME = "(?:[A-Za-z_]\\w*|\"[^\"\\p{Cntrl}]+\")";

  /** Only this form reaches a statement: a name, perhaps with a schema, modifiers and brackets. */
  private static final Pattern TYPE =
      Pattern.compile(
          "(?i)(?<schema>%1$s\\.)?(?<name>%1$s)(?: precision| varying)?(?: ?\\((?<modifiers>[\\w, ]+)\\))?(?: with(?:out)? time zone)?(?:\\[])*"
              .formatted(NAME));

  /** The extension that defines each type. */
  private static final Map<String, String> EXTENSIONS =
      Map.of(
          "vector",
          "vector",
          "halfvec",
          "vector",
          "sparsevec",
          "vector",
          "geometry",
          "postgis",
          "geography",
          "postgis",
          "citext",
          "citext");

  /** The names that {@code types} accepts for PostgreSQL. */
  public static final TypeNames ACCEPTED =
      new TypeNames() {
        @Override
        public boolean isSqlType(String text) {
          return TYPE.matcher(text).matches();
        }

        @Override
        public String furtherNames() {
          return ", or a type of PostgreSQL such as vector(384) or text[]";
        }
      };

  private NamedTypes() {}

  /**
   * Finds a type in the search path, or else in the schema of the tables, or else in that of its
   * extension.
   *
   * @param schema the schema of the tables, quoted
   */
  public static UserType resolve(Connection connection, String schema, String name)
      throws SQLException {
    Matcher parts = TYPE.matcher(name);
    if (!parts.matches()) {
      throw new IllegalArgumentException("the settings accept no type " + name);
    }
    Optional<String> extension =
        Optional.ofNullable(EXTENSIONS.get(parts.group("name").toLowerCase(Locale.ROOT)));
    List<String> spellings = new ArrayList<>(List.of(name));
    if (parts.group("schema") == null) {
      spellings.add(schema + "." + name);
      Queries.texts(
              connection,
              "SELECT extnamespace::regnamespace::text FROM pg_extension WHERE extname = ?",
              extension.orElse(""))
          .forEach(it -> spellings.add(it + "." + name));
    }
    try {
      for (String spelling : spellings) {
        Optional<Conversion> conversion =
            TypeCatalog.conversion(
                connection, spelling, modifier(connection, spelling, parts.group("modifiers")));
        if (conversion.isPresent()) {
          return new UserType(spelling, conversion.get());
        }
      }
    } catch (SQLException e) {
      if (Stream.of("22", "42").noneMatch(PostgresFailures.state(e)::startsWith)) {
        throw e;
      }
      throw Failure.fatal(
          "MR-POSTGRES-TYPE",
          "PostgreSQL rejects the type %s in `types`: %s. Correct the setting"
              .formatted(name, PostgresFailures.reason(e)),
          e);
    }
    throw Failure.fatal(
        "MR-POSTGRES-TYPE",
        "the database has no type %s, which `types` names. %s"
            .formatted(
                name,
                extension
                    .map(
                        "Install the extension on the server, and run in this database: CREATE EXTENSION %s"
                            ::formatted)
                    .orElse(
                        "Create the type, write it with its schema, or choose "
                            + ColumnType.EXPECTED)));
  }

  /**
   * Returns the number into which the type's own function packs these modifiers; -1 for none. The
   * function for intervals expects other arguments than SQL has, and no conversion needs its
   * result.
   */
  private static int modifier(Connection connection, String type, @Nullable String modifiers)
      throws SQLException {
    List<String> function =
        modifiers == null
            ? List.of()
            : Queries.texts(
                connection,
                "SELECT typmodin::text FROM pg_type WHERE oid = to_regtype(?) AND typmodin::oid NOT IN (0, 'intervaltypmodin'::regproc)",
                type);
    return function.isEmpty()
        ? -1
        : Integer.parseInt(
            Queries.texts(
                    connection,
                    "SELECT %s('{%s}'::cstring[])".formatted(function.getFirst(), modifiers))
                .getFirst());
  }

  /** Whether both name one type with the same modifiers, as {@code int4} and {@code integer} do. */
  public static boolean areSame(Connection connection, String one, String other)
      throws SQLException {
    return one.equals(other) || printed(connection, one).equals(printed(connection, other));
  }

  /** Before version 17, no function parses a type's modifiers, but a plan prints them. */
  private static List<String> printed(Connection connection, String type) throws SQLException {
    return Queries.texts(
            connection, "EXPLAIN (VERBOSE, COSTS OFF) SELECT CAST(NULL AS %s)".formatted(type))
        .stream()
        .filter(it -> it.contains("Output:"))
        .toList();
  }
}
