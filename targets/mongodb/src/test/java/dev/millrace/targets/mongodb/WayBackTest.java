package dev.millrace.targets.mongodb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Namespace;
import dev.millrace.settings.Secret;
import dev.millrace.targets.Cutover;
import dev.millrace.targets.mongodb.cutover.WayBack;
import dev.millrace.targets.mongodb.cutover.WayBackScope;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WayBackTest {
  /** Each text is a list with blanks. */
  private static String printed(
      Map<String, String> namespaces,
      String included,
      String excluded,
      String moved,
      String strays) {
    MongoTarget config =
        new MongoTarget(
            new Secret("mongodb+srv://ada:p%40ss1@new.example/?proxyPassword=pass2&w=1"),
            new Secret(
                "mongodb://bob:pass3@old.example/shop?authMechanismProperties=AWS_SESSION_TOKEN:pass4"),
            namespaces,
            "millrace",
            false);
    WayBackScope scope =
        new WayBackScope(
            config.settings(),
            new Cutover.Patterns(words(included).toList(), words(excluded).toList()),
            words(moved).map(Namespace::parse).collect(Collectors.toSet()));
    words(strays)
        .map(Namespace::parse)
        .forEach(it -> scope.excludeOthers(it.database(), () -> Set.of(it)));
    return new WayBack(config.settings(), scope).text("shop").replace('"', '\'');
  }

  private static Stream<String> words(String text) {
    return Stream.of(text.split(" ")).filter(it -> !it.isEmpty());
  }

  @Test
  void hasNoSecretAndReversesTheNames() {
    assertThat(
            printed(
                Map.of("shop", "copy", "shop.users", "archive.people"),
                "shop.*",
                "",
                "shop.orders shop.users",
                "archive.other"))
        .doesNotContainPattern("ss\\d")
        .contains(
            "ada:${NEW_PASSWORD}@new.example/?proxyPassword=${NEW_PROXY_PASSWORD}&w=1",
            "bob:${OLD_PASSWORD}@",
            "collections: ['archive.people', 'copy.*']",
            "exclude: ['copy.users']",
            "'archive.people': 'shop.users'",
            "'copy': 'shop'",
            "readAnyDatabase");
  }

  @Test
  void excludesAStrayCollectionAndFollowsAllOthers() {
    assertThat(
            printed(Map.of(), "shop.*", "", "shop.orders", "shop.stray shop.system.views other.a"))
        .contains("database: 'shop'", "exclude: ['stray']")
        .doesNotContain("collections:", "readAnyDatabase");
  }

  @Test
  void keepsPatternsExclusionsAndNamesThatDoNotExistYet() {
    assertThat(
            printed(
                Map.of("shop", "copy"),
                "shop.orders_* shop.later",
                "shop.*_tmp",
                "shop.orders_1",
                "copy.stray copy.orders_x"))
        .contains("collections: ['later', 'orders_*']", "exclude: ['*_tmp', 'orders_x']");
  }

  @Test
  void followsLaterDatabasesOfADeployment() {
    assertThat(
            printed(
                Map.of("shop", "copy"), "*.*", "", "shop.orders crm.people", "other.a crm.stray"))
        .contains("databases: all", "exclude: ['crm.stray', 'millrace.*', 'other.*', 'shop.*']")
        .doesNotContain("collections:");
  }

  @Test
  void separatesDatabasesThatTheMoveHasMerged() {
    assertThat(printed(Map.of("a", "b"), "a.* b.*", "", "a.one b.two", ""))
        .contains("database: 'b'", "'b': 'a'", "'b.two': 'b.two'")
        .doesNotContain("exclude");
  }
}
