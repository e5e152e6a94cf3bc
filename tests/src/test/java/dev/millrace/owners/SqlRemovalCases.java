package dev.millrace.owners;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoDatabase;
import dev.millrace.lab.Lab;
import dev.millrace.sql.database.Queries;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.bson.Document;
import org.junit.jupiter.api.Test;

/** Adds what readers of Millrace's own tables see. */
abstract class SqlRemovalCases extends OwnedRemovalCases {
  abstract Connection connect() throws SQLException;

  /** The query for the names of all tables. */
  abstract String listing();

  /** Whether a quoted name can have an escape for a control character. */
  abstract boolean hasEscapes();

  List<String> query(String sql) throws SQLException {
    try (Connection target = connect()) {
      return Queries.texts(target, sql);
    }
  }

  @Override
  void execute(String command) throws SQLException {
    try (Connection target = connect()) {
      Queries.execute(target, command);
    }
  }

  @Override
  boolean hasCommitPoint() throws SQLException {
    return !query(
            "SELECT pipeline FROM millrace_commits UNION SELECT pipeline FROM millrace_freshness")
        .isEmpty();
  }

  /** Finds the tables in the database, so that one that the removal does not know shows too. */
  List<String> ownTablesWithRows() throws SQLException {
    List<String> filled = new ArrayList<>();
    for (String table : query(listing())) {
      if (table.startsWith("millrace_") && !query("SELECT 1 FROM " + table).isEmpty()) {
        filled.add(table);
      }
    }
    return filled;
  }

  @Test
  void theLastDropLeavesOnlyTheTermAndFreesTheNames() throws Exception {
    String odd = "odd \"name'; --";
    source.getCollection("visits").insertOne(Document.parse("{n: 1, items: [{a: 1}]}"));
    OwnerCases.insert(source, odd, 0, 1);
    OwnerCases.insert(source, "dropped", 0, 1);
    Neighbour shop =
        pipeline(
            name,
            ", private: {mask: [n]}",
            ", collections: {visits: {child_tables: [items], history: true}, dropped: {history: true}}",
            "");
    shop.start().awaitConsistent();
    source.getCollection("dropped").drop();
    OwnerCases.insert(source, odd, 1, 2);
    shop.awaitRows(odd, 2).close();

    List<String> drops = new ArrayList<>(dropCommandsIn(remove(shop)));
    assertThat(drops).hasSize(5);
    String history =
        drops.stream().filter(it -> it.contains("dropped_history")).findAny().orElseThrow();
    drops.remove(history);
    for (String each : drops) {
      execute(each);
    }
    assertThat(dropCommandsIn(remove(shop))).containsExactly(history);
    assertThat(query("SELECT DISTINCT table_name FROM millrace_columns"))
        .containsExactly("dropped_history");
    assertThat(query("SELECT table_name FROM millrace_former_tables")).containsExactly("dropped");
    assertThat(query("SELECT collection_name FROM millrace_owners")).containsExactly("dropped");
    assertThat(query("SELECT run FROM millrace_pipelines")).containsExactly("");

    execute(history);
    remove(shop);
    assertThat(ownTablesWithRows()).containsExactly("millrace_state");
    assertThat(
            query(
                "SELECT term FROM millrace_state WHERE checkpoint IS NULL AND owner_instance IS NULL"))
        .containsExactly("4");

    MongoDatabase second = Lab.mongo().client().getDatabase(database + "_second");
    OwnerCases.insert(second, "visits", 0, 1);
    neighbour(
            "{name: next, source: {uri: '%s'}, sink: {%s}}"
                .formatted(Lab.mongo().uri(second.getName()), sink()))
        .start()
        .awaitConsistent()
        .close();
    second.drop();
    assertThat(query("SELECT table_name FROM millrace_collections")).containsExactly("visits");
  }

  @Test
  void aPrintedDropNamesExactlyItsTableOrIsLeftOut() throws Exception {
    List<String> odd = List.of("a\t", "a\n\\", "a\u001b", "a `millrace start`");
    odd.forEach(it -> OwnerCases.insert(source, it, 0, 1));
    Neighbour shop = pipeline(name, "");
    shop.start().awaitConsistent().close();
    execute("CREATE TABLE \"a?\" (kept integer)");

    String report = remove(shop);
    for (String each : dropCommandsIn(report)) {
      execute(each);
    }

    assertThat(report).contains(hasEscapes() ? "a\\0009" : "table a\\u0009").doesNotContain("a?");
    assertThat(query(listing()).stream().filter(it -> it.startsWith("a")))
        .contains("a?")
        .hasSize(hasEscapes() ? 1 : 1 + odd.size());
    assertThat(report.contains("cannot print a command")).isNotEqualTo(hasEscapes());
  }
}
