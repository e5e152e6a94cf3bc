package dev.millrace.targets.postgres;

import static dev.millrace.sql.ColumnSetup.settings;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.testing.GuardsData;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A value that is stored outside its row gets a new chunk id each time that it is written. */
@GuardsData
class LargeValuesTest extends ConstraintFixture {
  private static final String LARGE = incompressible();
  private static final String CHILDREN = "{child_tables: ['items']}";

  private static String incompressible() {
    byte[] bytes = new byte[6_000];
    new Random(1).nextBytes(bytes);
    return Base64.getEncoder().encodeToString(bytes);
  }

  private static String fields(int n, String price, String letter) {
    return "n: %d, k: 1, j: {price: {$numberDecimal: '%s'}, pad: '%4$s'}, t: '%3$s%4$s', b: {$binary: {base64: '%4$s', subType: '00'}}"
        .formatted(n, price, letter, LARGE);
  }

  private static String counted(int n) {
    return "{_id: 1, %s, items: [{%s}]}".formatted(fields(n, "1.0", "a"), fields(0, "1.0", "a"));
  }

  private void write(int n, String price, String letter) {
    deliver(order("{_id: 1, %1$s, items: [{%1$s}]}".formatted(fields(n, price, letter))));
  }

  private List<String> chunks(String table) {
    String toast =
        lines(
                "SELECT reltoastrelid::regclass FROM pg_class WHERE oid = '%s'::regclass"
                    .formatted(table))
            .getFirst();
    return lines("SELECT DISTINCT chunk_id FROM %s ORDER BY 1".formatted(toast));
  }

  private void partition() {
    execute(
        """
        ALTER TABLE orders RENAME TO plain;
        CREATE TABLE orders (LIKE plain, PRIMARY KEY (id, k)) PARTITION BY LIST (k);
        CREATE TABLE part PARTITION OF orders DEFAULT;
        INSERT INTO orders SELECT * FROM plain
        """);
  }

  @Test
  void aCounterAndASoftDeleteKeepTheColumnsAndTheRest() {
    String settings = "{document: 'rest', exclude: ['items'], soft_deletes: true}";
    open(settings(settings));
    deliver(order(counted(1)));
    List<String> before = chunks("orders");
    deliver(order(counted(2)));
    deliver(delete("orders", 1));
    deliver(order(counted(3)));
    assertThat(chunks("orders")).hasSize(4).isEqualTo(before);
    assertSame(settings(settings), "1", BsonDocument.parse(counted(3)));
  }

  @Test
  void aPartitionWritesOnlyTheChangedDocument() {
    open(settings("{}"));
    deliver(order(counted(1)));
    partition();
    List<String> before = chunks("part");
    deliver(order(counted(1)));
    assertThat(chunks("part")).hasSize(5).isEqualTo(before);
    deliver(order(counted(2)));
    assertThat(chunks("part")).filteredOn(before::contains).hasSize(4);
    assertThat(lines("SELECT n, document->>'n' FROM orders")).containsExactly("2|2");
  }

  @Test
  void aCounterInAnElementKeepsItsLargeValues() {
    open(settings(CHILDREN));
    write(1, "1.0", "a");
    List<String> before = chunks("orders__items");
    write(2, "1.0", "a");
    assertThat(chunks("orders__items")).hasSize(3).isEqualTo(before);
    assertThat(lines("SELECT n FROM orders__items")).containsExactly("2");
  }

  @Test
  void largeElementsSwapPlacesUnderAUniqueIndex() {
    String two = "{_id: 1, items: [{%s}, {%s}]}";
    open(settings(CHILDREN));
    deliver(order(two.formatted(fields(1, "1", "a"), fields(2, "1", "a"))));
    execute("CREATE UNIQUE INDEX ON orders__items (n)");
    deliver(order(two.formatted(fields(2, "1", "a"), fields(1, "1", "a"))));
    assertThat(lines("SELECT n FROM orders__items ORDER BY position")).containsExactly("2", "1");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void writesValuesThatOnlyCompareAsEqualWhateverTheirTypeIs(boolean isPartitioned) {
    open(settings(CHILDREN));
    write(1, "1.0", "a");
    if (isPartitioned) {
      partition();
    }
    execute(
        "CREATE COLLATION caseless (provider = icu, locale = 'und-u-ks-level2', deterministic = false)");
    alterAndWrite("ALTER t TYPE text COLLATE caseless", "1.00", "A");
    alterAndWrite("ALTER t TYPE varchar(9000), ALTER j TYPE json", "1.000", "a");
  }

  private void alterAndWrite(String alteration, String price, String letter) {
    List<String> tables = List.of("orders", "orders__items");
    tables.forEach(it -> execute("ALTER TABLE %s %s".formatted(it, alteration)));
    write(1, price, letter);
    for (String table : tables) {
      assertThat(lines("SELECT j->>'price', left(t, 1) FROM " + table))
          .containsExactly(price + "|" + letter);
    }
  }
}
