package dev.millrace.cli.copy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.cli.Ran;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.lab.Lab;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.bson.Document;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code --mask}, {@code --hash} and {@code --omit}. Each private value has the word canary. */
@NeedsServers
@GuardsData
class HiddenFieldsTest extends CopyFixture {
  private static final String KEY = "the key of these tests";
  private static final String[] HIDING = {
    "--mask", "email,people:address.*", "--hash", "customer", "--omit", "people:phone"
  };

  @BeforeEach
  void addPerson() {
    environment.put("HASH_KEY", KEY);
    insert(
        "people",
        "{_id: 1, name: 'Ada', email: 'canary', customer: 'canary', phone: 'canary', address: {city: 'canary'}}");
  }

  private void insert(String collection, String json) {
    source.getCollection(collection).insertOne(Document.parse(json));
  }

  private static String[] with(String[] options, String... more) {
    return Stream.concat(Stream.of(options), Stream.of(more)).toArray(String[]::new);
  }

  /** Splits the words after this text in the output, up to the end of their line. */
  private static String[] wordsAfter(String text, String output) {
    assertThat(output).contains(text);
    String line =
        output.substring(output.indexOf(text) + text.length()).lines().findFirst().orElseThrow();
    return Pattern.compile("'([^']*)'|\\S+")
        .matcher(line)
        .results()
        .map(it -> it.group(1) == null ? it.group() : it.group(1))
        .toArray(String[]::new);
  }

  private void assertHidden() throws SQLException {
    assertThat(allRows()).contains("Ada").doesNotContain("canary", KEY);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLaterCopyShowsNothingThatWasHidden(boolean isPostgres) throws SQLException {
    if (isPostgres) {
      usePostgres();
    }
    copied(HIDING);
    assertThat(sql("SELECT email FROM people")).containsExactly("***");
    assertThat(sql("SELECT customer FROM people").getFirst()).matches("\\p{XDigit}{64}");
    assertThat(sql("SELECT document FROM people").getFirst()).doesNotContain("phone");
    insert("people", "{_id: 2, email: 'canary', phone: 'canary'}");
    insert("leads", "{_id: 1, email: 'canary'}");

    for (String options :
        List.of(
            "--collections leads",
            "--overwrite",
            "--mask email,people:address.* --hash customer",
            "--mask people:email,people:address.* --hash customer --omit people:phone",
            "--mask email,people:address.city --hash customer --omit people:phone",
            "--mask people:address.* --hash customer,email --omit people:phone")) {
      assertThat(failed(ExitCode.FAILED, options.split(" "))).contains("would show private fields");
    }
    assertHidden();

    copied(wordsAfter("with the same HASH_KEY: ", failed(ExitCode.FAILED)));
    assertThat(sql("SELECT email FROM leads")).containsExactly("***");
    assertHidden();
  }

  @Test
  void aMisspeltFieldHoldsItsCollectionBackAndTheOthersAreCopied() throws SQLException {
    insert("notes", "{_id: 1, text: 'public'}");

    assertThat(failed(ExitCode.FAILED, "--mask", "emial"))
        .contains("MR-PRIVATE-HELD", "write email instead of emial", "--reveal", "--as-written");
    assertThat(allRows()).contains("public").doesNotContain("canary");

    copied("--mask", "email", "--reveal", "emial");
    assertThat(sql("SELECT email FROM people")).containsExactly("***");
  }

  @Test
  void aNameThatIsMeantAsWrittenHoldsNothingBack() throws SQLException {
    copied("--mask", "names", "--as-written", "names");
    assertThat(sql("SELECT name FROM people")).containsExactly("Ada");
  }

  @Test
  void theOtherCommandsNeedTheOptionsAndPassThemOn() throws SQLException {
    copied(HIDING);

    for (String command : List.of("verify", "status")) {
      Ran ran = run(command);
      assertThat(ran.code()).as(ran.toString()).isEqualTo(ExitCode.USAGE);
      assertThat(run(command, wordsAfter("HASH_KEY: ", ran.err())).code()).isZero();
    }
    sql("DELETE FROM people");
    insert("people", "{_id: 2, email: 'canary'}");
    assertThat(run("verify", "--repair").code()).isNotZero();
    assertThat(run("snapshot", "people").code()).isNotZero();
    assertThat(run("verify", HIDING).err())
        .contains("'--mask=email,people:address.*' --hash=customer --omit=people:phone")
        .doesNotContain(KEY);
    assertThat(run("verify", with(HIDING, "--repair")).code()).isZero();
    assertHidden();
  }

  @Test
  void aLaterCopyMayHideMore() throws SQLException {
    copied();
    copied("--hash", "people:email");
    assertThat(sql("SELECT email FROM people").getFirst()).hasSize(64);
    copied(HIDING);
    assertHidden();

    environment.remove("HASH_KEY");
    copied("--omit", "email,customer,phone,address");
    assertThat(sql("SELECT document FROM people").getFirst()).doesNotContain("email", "address");
  }

  @Test
  void revealGivesUpOnlyTheFieldsThatItNames() throws SQLException {
    copied("--mask", "fax,phone," + database + ".people:name", "--hash", "customer");
    List<String> hashes = sql("SELECT customer FROM people");
    String[] rules = {"--mask", "email,phone", "--hash", "customer"};

    assertThat(failed(ExitCode.FAILED, with(rules, "--reveal", "fax")))
        .contains("--mask phone," + database + ".people:name --hash");
    String[] revealing = with(rules, "--reveal", "fax", "--reveal", database + ".people:name");
    copied(revealing);
    assertThat(sql("SELECT name || email || phone FROM people")).containsExactly("Ada******");
    assertThat(run("verify", revealing).code()).isZero();
    copied(rules);

    environment.put("HASH_KEY", "another key of these tests");
    copied(with(rules, "--reveal", "customer"));
    assertThat(sql("SELECT customer FROM people")).isNotEqualTo(hashes).doesNotContain("canary");
  }

  @Test
  void refusesAMissingShortOrOtherKeyAndPrintsNone() throws SQLException {
    copied(HIDING);
    List<String> hashes = sql("SELECT customer FROM people");

    environment.put("HASH_KEY", "another canary of these tests");
    assertThat(failed(ExitCode.FAILED, with(HIDING, "--omit", "name")))
        .contains("another key")
        .doesNotContain("canary");
    environment.put("HASH_KEY", "canary");
    assertThat(failed(ExitCode.USAGE, HIDING))
        .contains("the variable HASH_KEY", "16 characters")
        .doesNotContain("canary");
    environment.remove("HASH_KEY");
    assertThat(failed(ExitCode.USAGE, HIDING)).contains("export HASH_KEY");
    assertThat(sql("SELECT customer FROM people")).isEqualTo(hashes);
  }

  @Test
  void initWritesTheRulesWithoutTheKeyAndContinuesTheCopy() throws IOException {
    copied(HIDING);
    Path file = folder.resolve("with-key.yaml");
    Path other = folder.resolve("without-key.yaml");

    assertThat(run("init", with(HIDING, "-f", file.toString())).out()).doesNotContain("HASH_KEY");
    assertThat(Files.readString(file)).contains("hash_key: \"${HASH_KEY}\"").doesNotContain(KEY);
    assertThat(Ran.with(environment, List.of("verify", "-f", file.toString())).code()).isZero();

    environment.remove("HASH_KEY");
    assertThat(run("init", with(HIDING, "-f", other.toString())).out()).contains("export HASH_KEY");
    assertThat(other).hasSameTextualContentAs(file);
  }

  @Test
  void refusesOtherRulesIfAnEarlierReleaseDidNotRecordThem() throws SQLException {
    copied("--mask", "email");
    sql("UPDATE millrace_state SET checkpoint = replace(checkpoint, 'source.hidden.', 'other.')");

    assertThat(failed(ExitCode.FAILED, "--mask", "phone")).contains("and its file");
    copied("--mask", "email");
  }

  @Test
  void optionsDoNotStandInForAFileWithAProjection() throws IOException {
    Path file = init();
    Files.writeString(
        file,
        Files.readString(file)
                .replace(
                    "source:\n",
                    "source:\n      projection: {phone: 0}\n      private: {mask: [email]}\n")
            + "    snapshot: only\nhttp: {port: 0}\n");
    assertThat(Ran.of(List.of("run"), file.toString()).code()).isZero();

    assertThat(failed(ExitCode.FAILED, "--mask", "email,customer")).contains("and its file");
  }

  @Test
  void aCopyIntoNatsRefusesAlsoWithoutItsLocalPosition() {
    target = Lab.nats().url();
    copied("--mask", "email");

    assertThat(failed(ExitCode.FAILED)).contains("--mask email");
    copied("--mask", "email,phone");
    environment.put("XDG_STATE_HOME", folder.resolve("another machine").toString());
    assertThat(failed(ExitCode.FAILED)).contains("MR-POSITION-SHARED");
  }

  @Test
  void thePrintedOptionHidesTheFieldsThatLookLikeSecrets() throws SQLException {
    insert("users", "{_id: 9, services: {password: {bcrypt: 'hunter2'}}}");
    insert("web: hooks, credentials", "{secret: 'hunter2'}");
    String printed = run("copy").err();
    assertThat(printed).contains("MR-COPY-SECRETS").doesNotContain("hunter2");

    String[] option = wordsAfter("--hash or --omit:\n", printed);
    copied(option);

    assertThat(allRows()).doesNotContain("hunter2");
    target = folder.resolve("hashed.db").toString();
    assertThat(run("copy", "--hash", option[1]).err()).doesNotContain("MR-COPY-SECRETS");
  }

  @Test
  void warnsThatAFieldWithoutAColumnIsStillInTheDocument() throws SQLException {
    String[] columns = {
      "--set", "collections.peo*={exclude: [phone]}", "--set", "collections.users={include: [name]}"
    };
    assertThat(run("copy", columns).err())
        .contains("MR-COPY-IN-DOCUMENT", "--omit 'peo*:phone'", "--omit users:password");

    Ran ran = run("copy", with(columns, "--omit", "peo*:phone"));
    assertThat(ran.code()).as(ran.toString()).isZero();
    assertThat(ran.err()).doesNotContain("`exclude` removes");
    assertThat(sql("SELECT document FROM people").getFirst()).doesNotContain("phone");
  }

  @Test
  void viewsGetTheRulesOfTheirCollections() throws SQLException {
    source.createView("contacts", "people", List.of(Document.parse("{$project: {to: '$email'}}")));
    String[] rules = with(HIDING, "--mask", "contacts:to,orders:name");
    copied(HIDING);

    assertThat(failed(ExitCode.FAILED, "--views=contacts")).contains("a view could show");
    assertThat(failed(ExitCode.FAILED, with(HIDING, "--views=contacts")))
        .contains("MR-VIEW-PRIVATE");
    assertThat(failed(ExitCode.FAILED, with(rules, "--views=contacts", "--omit=peple:name")))
        .contains("names peple");
    String[] both = with(rules, "--collections=*", "--views=contacts");
    Ran ran = run("copy", both);
    assertThat(ran.code()).as(ran.toString()).isZero();
    assertThat(ran.err()).doesNotContain("contacts in `private.collections`");
    assertThat(run("verify", both).code()).isZero();
    assertThat(failed(ExitCode.FAILED, with(HIDING, "--views=contacts"))).contains("contacts:to");

    assertThat(sql("SELECT \"to\" FROM contacts")).containsExactly("***");
    assertHidden();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          --mask people.email                       | write people:email
          --mask=                                   | --mask: found ''
          --omit people:                            | --omit: found 'people:'
          --omit _id                                | _id cannot be private
          --mask items.0.price                      | no array index
          --mask address --omit people:address.city | overlaps with address in --mask
          --collections people --mask peple:email   | --collections does not contain
          """)
  void refusesAWrongFieldBeforeItCopies(String options, String message) throws SQLException {
    assertThat(failed(ExitCode.USAGE, options.split(" "))).contains(message);
    assertThat(sql("SELECT name FROM sqlite_master")).doesNotContain("people");
  }

  @Test
  void aNewCollectionDoesNotMakeAnEarlierRuleAmbiguous() {
    copied("--mask", "address.city");
    insert("address", "{_id: 1}");

    copied("--mask", "address.city");
    copied("--mask", "address.city,*:address.zip");
  }
}
