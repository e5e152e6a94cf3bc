package dev.millrace.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.source.PrivateFields;
import dev.millrace.source.PrivateFields.Field;
import dev.millrace.source.PrivateFields.Treatment;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code source.private} as it stands in the file. */
class PrivateFieldsConfigTest extends ConfigFixture {
  private static final String KEY = "0123456789abcdef";

  private ConfigResult read(String source) throws IOException {
    return readSource(
        "collections: [users, orders_*]\n" + source,
        Map.of("HASH_KEY", KEY, "SHORT", "short-secret"));
  }

  @Test
  void readsFieldsOfAllAndOfSomeCollections() throws IOException {
    ConfigResult read =
        read(
            """
            private:
              mask: [email, address.*]
              hash: customer_id
              exclude: [card.number]
              hash_key: "${HASH_KEY}"
              collections:
                users: {mask: [name]}
                orders_*: {hash: [name]}
            """);
    SourceConfig source = valid(read).pipelines().getFirst().source();
    assertThat(source.privateFields())
        .isEqualTo(
            new PrivateFields(
                List.of(
                    new Field("*", "email", Treatment.MASK),
                    new Field("*", "address.*", Treatment.MASK),
                    new Field("*", "customer_id", Treatment.HASH),
                    new Field("*", "card.number", Treatment.EXCLUDE),
                    new Field("users", "name", Treatment.MASK),
                    new Field("orders_*", "name", Treatment.HASH)),
                KEY));
    assertThat(source.toString()).contains("email").doesNotContain(KEY);
  }

  @Test
  void aCollectionMayBeNamedWithItsDatabase() throws IOException {
    assertThat(
            valid(read("private: {collections: {shop.users: {mask: [email]}}}"))
                .pipelines()
                .getFirst()
                .source()
                .privateFields()
                .fields())
        .extracting(Field::collections)
        .containsExactly("users", "shop.users");
    assertThat(
            CollectionNames.withAndWithoutDatabase(
                List.of("shop.users", "shop.orders_*", "shop.*"), Optional.of("shop")))
        .containsExactly("users", "shop.users", "orders_*", "shop.orders_*", "shop.*");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{mask: [_id]} | mask[0] | \"_id\"",
        "{mask: [_id.tenant]} | mask[0] | \"_id.tenant\"",
        "{exclude: ['*']} | exclude[0] | \"*\"",
        "{mask: [a.*.b]} | mask[0] | \"a.*.b\"",
        "{mask: [items.0.price]} | mask[0] | \"items.0.price\"",
        "{mask: [a..b]} | mask[0] | \"a..b\"",
        "{mask: [$a]} | mask[0] | \"$a\"",
        "{mask: [a], exclude: [a.b]} | exclude | a.b, which overlaps with a in mask",
        "{mask: [a.*, a.b]} | mask | a.b, which overlaps with a.* in mask",
        "{mask: [a], collections: {users: {mask: [a]}}} | collections.users.mask | a, which overlaps with a in mask",
        "{collections: {user: {mask: [a]}}} | collections.user | source.collections does not contain",
        "{collections: {users: {msk: [a]}}} | collections.users.msk | an unknown key",
        "{hash: [a]} | hash_key | nothing",
        "{hash: [a], hash_key: '${SHORT}'} | hash_key | hidden",
        "{masks: [a]} | masks | an unknown key",
      })
  void reportsWhatIsWrongOnce(String value, String key, String found) throws IOException {
    List<ConfigProblem> problems = faults(read("private: " + value));
    assertThat(problems).hasSize(1);
    assertThat(problems.getFirst().key()).isEqualTo("pipelines[0].source.private." + key);
    assertThat(problems.getFirst().found()).contains(found);
    assertThat(problems.toString()).doesNotContain("short-secret");
  }
}
