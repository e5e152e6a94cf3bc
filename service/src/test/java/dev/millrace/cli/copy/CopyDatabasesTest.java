package dev.millrace.cli.copy;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoDatabase;
import dev.millrace.cli.Ran;
import dev.millrace.lab.Lab;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** {@code millrace copy} with {@code --databases}. */
@SystemTest
@NeedsServers
class CopyDatabasesTest extends CopyFixture {
  private final MongoDatabase south = Lab.mongo().client().getDatabase(database + "_south");
  private final String both = database + "*";

  @BeforeEach
  void addTenant() {
    south.getCollection("users").insertOne(document(1, "Barbara"));
  }

  @AfterEach
  void dropTenant() {
    south.drop();
  }

  private List<String> names() throws SQLException {
    return sql(
        "SELECT name FROM %s_users UNION ALL SELECT name FROM %s_users"
            .formatted(database, south.getName()));
  }

  @Test
  void continuesACopyWithAFurtherDatabase() throws SQLException {
    usePostgres();
    copied("--databases", database, "--collections", "users,orders");
    String[] options = {
      "--databases", database + "," + south.getName(), "--collections", "users,orders"
    };
    assertThat(copied(options)).contains(south.getName() + ".users").doesNotContain("is in table");

    assertThat(names()).containsExactlyInAnyOrder("Ada", "Linus", "Barbara");
    assertThat(sql("SELECT pipeline FROM millrace_table_naming")).containsExactly("databases");
    Ran verified = run("verify", options);
    assertThat(verified.code()).as(verified.toString()).isZero();
  }

  @Test
  void hidesAFieldInEachDatabaseUntilItIsRevealed() throws SQLException {
    copied("--databases", both, "--mask", "users:name", "--exclude", "carts,orders");
    assertThat(allRows()).doesNotContain("Ada", "Barbara");

    assertThat(failed(1, "--databases", both)).contains("--mask '*.users:name'");
    copied("--databases", both, "--reveal", "users:name");
    assertThat(names()).contains("Ada", "Barbara");
  }

  @Test
  void warnsOfASecretUntilTheAdviceIsFollowed() {
    south.getCollection("users").insertOne(document(2, "Grace").append("password", "s3cret"));
    target = "iceberg:" + folder.resolve("lake");
    assertThat(run("copy", "--databases", both, "--collections", "users").err())
        .contains("--mask users:password");

    environment.put("HASH_KEY", "0123456789abcdef");
    target = folder.resolve("masked.db").toString();
    Ran masked = run("copy", "--databases", both, "--hash", "users:password");
    assertThat(masked.code()).as(masked.toString()).isZero();
    assertThat(masked.err()).doesNotContain(CopyCodes.SECRETS);
  }

  @Test
  void refusesADatabaseInPlaceOfACollectionOrField() throws SQLException {
    String name = south.getName();
    assertThat(failed(2, "--databases", both, "--exclude", name)).contains(name + ".*");
    assertThat(failed(2, "--databases", both, "--mask", name + ":name")).contains(name + ".*");
    assertThat(failed(2, "--databases", both, "--mask", name + ".name")).contains(name + ".*:name");
    for (String first : List.of(name, both)) {
      assertThat(failed(2, "--databases", both, "--omit", first + ".users.name"))
          .contains(first + ".users:name");
    }
    assertThat(failed(2, "--mask", database + ".users.name")).contains("users:name");
    assertThat(Path.of(target)).doesNotExist();

    copied("--databases", both, "--exclude", name + ".*");
    assertThat(allRows()).contains("Ada").doesNotContain("Barbara");
  }

  @Test
  void refusesANameThatAlsoMatchesTheEndOfAnother() throws SQLException {
    south.getCollection("old.users").insertOne(document(1, "Grace"));
    assertThat(failed(2, "--databases", both, "--collections", "users"))
        .contains("--exclude '*.old.users'");
    assertThat(failed(2, "--databases", both, "--exclude", "users")).contains("old.users");

    copied("--databases", both, "--collections", "users", "--exclude", "*.old.users");
    assertThat(allRows()).contains("Barbara").doesNotContain("Grace");
    copied("--databases", both, "--collections", "users,old.users");
    assertThat(allRows()).contains("Grace");
  }

  @Test
  void refusesNamesThatSelectNothingOrAreAmbiguous() {
    assertThat(failed(1, "--databases", both + ",nowhere")).contains("nowhere");
    assertThat(failed(1, "--databases", both, "--collections", "users,oders")).contains("oders");
    assertThat(failed(1, "--database", "all")).contains("--databases all");
    String dotted = database + ".files";
    south.getCollection(dotted).insertOne(document(1, "Grace"));
    assertThat(failed(2, "--databases", both, "--mask", dotted + ":name"))
        .contains("ambiguous", "*." + dotted);
    assertThat(Path.of(target)).doesNotExist();
  }
}
