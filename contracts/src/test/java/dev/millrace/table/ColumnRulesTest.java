package dev.millrace.table;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Namespace;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ColumnRulesTest {
  private static FieldRules rules(boolean snakeCase, int flatten) {
    return new FieldRules(
        flatten,
        snakeCase,
        List.of(),
        List.of(),
        Map.of("a.b", "given"),
        Map.of(),
        List.of("tenantId"),
        List.of(),
        false);
  }

  @ParameterizedTest
  @CsvSource({
    "createdAt, created_at",
    "customerID, customer_id",
    "HTTPServer, http_server",
    "item2Price, item2_price",
    "first-name, first_name",
    "address.postalCode, address__postal_code",
    "a.b, given",
    "a\\.b, a_b",
    "_id, _id",
    "_id.tenantId, tenant_id",
    "ÄnderungsDatum, änderungs_datum"
  })
  void namesColumnsInSnakeCase(String path, String name) {
    assertThat(rules(true, 0).columnName(path, "")).isEqualTo(name);
  }

  @ParameterizedTest
  @CsvSource({"createdAt, createdAt", "a\\.b, a.b", "address.city, address__city", "x\\\\y, x\\y"})
  void keepsNamesOtherwise(String path, String name) {
    assertThat(rules(false, 0).columnName(path, "")).isEqualTo(name);
  }

  @Test
  void theLongestNameCounts() {
    ColumnRules rules =
        new ColumnRules(
            FieldRules.USUAL,
            Map.of(
                "*", rules(false, 1),
                "log_*", rules(false, 2),
                "log_web", rules(false, 3),
                "archive.log_web", rules(false, 4)));
    assertThat(rules.of(new Namespace("shop", "orders")).flatten()).isEqualTo(1);
    assertThat(rules.of(new Namespace("shop", "log_app")).flatten()).isEqualTo(2);
    assertThat(rules.of(new Namespace("shop", "log_web")).flatten()).isEqualTo(3);
    assertThat(rules.of(new Namespace("archive", "log_web")).flatten()).isEqualTo(4);
  }
}
