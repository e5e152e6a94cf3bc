package dev.millrace.table;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Finding;
import dev.millrace.model.Namespace;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NameWarningsTest {
  private static final Map<Namespace, String> TABLES =
      Map.of(
          new Namespace("a", "orders"), "a.orders",
          new Namespace("b", "orders"), "orders",
          new Namespace("c", "orders"), "c.orders");

  private static List<String> warnings(String template) {
    return NameWarnings.ofTables(TABLES, new TableName(template)::of, "Do this").stream()
        .map(Finding::message)
        .toList();
  }

  @Test
  void warnsOnceOfANameThatSeveralDatabasesAskFor() {
    assertThat(warnings("{collection}"))
        .singleElement()
        .asString()
        .startsWith("table orders has only the documents of b.orders");
  }

  @Test
  void namesOnlyTheTablesThatDifferFromTheSetting() {
    assertThat(warnings("{database}.{collection}"))
        .singleElement()
        .asString()
        .endsWith("others: orders instead of b.orders. Do this");
  }
}
