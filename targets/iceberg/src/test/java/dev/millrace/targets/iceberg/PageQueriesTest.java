package dev.millrace.targets.iceberg;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.PythonProgram;
import dev.millrace.model.Change;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Repository;
import dev.millrace.testing.SystemTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.iceberg.Table;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Runs the SQL of the target's page in the engines that it names. */
@NeedsServers
@SystemTest
@EnabledIfSystemProperty(named = "full", matches = "true")
class PageQueriesTest extends LakeFixture {
  private static final String PAGE = Repository.read(Path.of("README.md"));

  /** The first block of code after a heading. */
  private static String block(String heading) {
    Matcher block = Pattern.compile("(?s)# " + heading + "\n.*?```\\w+\n(.*?)```").matcher(PAGE);
    assertThat(block.find()).as(heading).isTrue();
    return block.group(1);
  }

  @Test
  void eachEngineGetsThePagesAnswersFromATableThatSparkHasArranged() throws Exception {
    lake.close();
    lake = new TestLake(folder);
    start("");
    commit(block("Query arrays and objects").lines().map(this::put).toArray(Change[]::new));
    commit(put("{_id: 5, total: 1, placed: {$date: '2026-05-06T07:08:09Z'}}"));
    run("Spark", block("What other engines set"));

    // The fraction replaces the sorted column, so the former sort order has no column any more.
    commit(put("{_id: 5, total: 1.5, placed: {$date: '2026-05-06T07:08:09Z'}}"));

    Table table = lake.table("orders");
    assertThat(table.spec().fields()).hasSize(1);
    assertThat(table.sortOrder().fields())
        .extracting(it -> table.schema().findField(it.sourceId()).toString())
        .singleElement()
        .asString()
        .contains("total", "double");
    for (String engine : List.of("DuckDB", "Spark", "ClickHouse")) {
      assertThat(run(engine, block(engine)))
          .as(engine)
          .containsExactly("3 120", "bolt 3", "nut 21");
    }
  }

  private List<String> run(String engine, String statements) throws Exception {
    boolean isSpark = engine.equals("Spark");
    PythonProgram program = isSpark ? OtherEngines.SPARK : OtherEngines.READERS;
    Path output = folder.resolve("rows.txt");
    try (OtherEngines engines = new OtherEngines(folder)) {
      engines.assertSuccess(
          engines.start(
              program,
              "run_sql.py",
              engine,
              folder.resolve("lake").toString(),
              statements,
              output.toString(),
              isSpark ? OtherEngines.sparkJars() : ""));
    }
    return Files.readAllLines(output);
  }
}
