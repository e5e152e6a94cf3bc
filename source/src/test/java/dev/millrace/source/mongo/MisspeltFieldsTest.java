package dev.millrace.source.mongo;

import static dev.millrace.source.mongo.Reading.doc;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import dev.millrace.internal.log.Warning;
import dev.millrace.lab.Lab;
import dev.millrace.model.CopyState;
import dev.millrace.source.PrivateFields;
import dev.millrace.source.PrivateFields.Field;
import dev.millrace.source.PrivateFields.Treatment;
import dev.millrace.source.Scanning;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NeedsServers
@SystemTest
class MisspeltFieldsTest {
  private static final String DATABASE = Lab.freshName("fields");

  private static Reading shop() {
    return new Reading(Lab.mongo(), DATABASE);
  }

  @BeforeAll
  static void fill() {
    shop().db().createCollection("empty");
    shop().in("orders").insertOne(doc("{total: 1}"));
    shop().in("users").insertOne(doc("{_id: 0, emails: 'older than the sample'}"));
    shop()
        .in("users")
        .insertMany(
            IntStream.rangeClosed(1, 1_000).mapToObj(it -> doc("{_id: " + it + "}")).toList());
    shop()
        .in("users")
        .insertOne(
            doc(
                """
                {email: 'a', passwordHash: 'x', createdAt: 1, address: {city: 'c'}, items: [{sku: 1}],
                 grid: [[{cell: 1}]], list: [], none: null}
                """));
  }

  @AfterAll
  static void drop() {
    shop().db().drop();
  }

  private static List<String> findings(Reading reading) {
    return new ScanningOpener(reading.options(), Scanning.NEVER, Optional.empty())
        .checkFields(List.of(), CopyState.Edits.NONE).stream()
            .map(it -> it.code() + ": " + it.message())
            .toList();
  }

  private static Reading masking(String collections, String path) {
    return shop()
        .without(new PrivateFields(List.of(new Field(collections, path, Treatment.MASK)), ""));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {}                                 | {passwordhash: 0}  | mean passwordHash?
          {}                                 | {password_hash: 1} | mean passwordHash?
          {}                                 | {"adress.city": 0} | mean address.city?
          {}                                 | {"grid.cel": 0}    | mean grid.cell?
          {}                                 | {"email.host": 0}  | rare or new
          {}                                 | {"items.0": 0}     | rare or new
          {}                                 | {total: 1}         | rare or new
          {$or: [{emial: {$exists: false}}]} | {}                 | mean email?
          {items: {$elemMatch: {suk: 1}}}    | {}                 | mean items.sku?
          {"items.0.suk": 1}                 | {}                 | mean items.0.sku?
          {$expr: {$ne: ["$emial", 1]}}      | {}                 | mean email?
          """)
  void warnsOfAPathThatNoDocumentHas(String filter, String projection, String ending) {
    assertThat(findings(shop().subsetOf("users", filter, projection)))
        .singleElement()
        .asString()
        .startsWith("MR-FIELD-UNKNOWN")
        .endsWith(ending);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          users | {}                                  | {"address.city": 0, "items.sku": 0, "grid.cell": 0}
          users | {}                                  | {"list.any": 0, "none.any": 0}
          users | {}                                  | {emails: 0}
          users | {deletedAt: null, "items.0.sku": 1} | {}
          users | {$expr: {$literal: "$emial"}}       | {}
          empty | {}                                  | {any: 0}
          *     | {}                                  | {total: 0, email: 0, forTheEmptyOne: 0}
          """)
  void raisesNoFalseAlarm(String collections, String filter, String projection) {
    assertThat(findings(shop().subsetOf(collections, filter, projection))).isEmpty();
  }

  @Test
  void aNameThatIsMeantAsWrittenCausesNoWarning() {
    List<Field> rules = List.of(new Field("*", "Email", Treatment.MASK));
    assertThat(findings(shop().without(new PrivateFields(rules, "", List.of("Email"))))).isEmpty();
  }

  @Test
  void warnsOfAPrivateFieldThatNoDocumentHas() {
    assertThat(findings(masking("*", "Email")))
        .singleElement()
        .asString()
        .startsWith("MR-PRIVATE-UNUSED")
        .contains("field Email")
        .endsWith("mean email?");
    assertThat(findings(masking("*", "phone"))).hasSize(1);
    assertThat(findings(masking("*", "address.*"))).isEmpty();
    assertThat(findings(masking("empty", "email"))).isEmpty();
  }

  @Test
  void aWarningAboutSeveralCollectionsHasNoneAsItsSubject() {
    assertThat(subjectOfWarning(masking("users", "phone")))
        .containsExactly(entry("collection", DATABASE + ".users"));
    assertThat(subjectOfWarning(masking("*", "phone"))).isEmpty();
  }

  private static Map<String, String> subjectOfWarning(Reading reading) {
    ScanningOpener opener = new ScanningOpener(reading.options(), Scanning.NEVER, Optional.empty());
    return Warning.from(opener.checkFields(List.of(), CopyState.Edits.NONE).getFirst()).subject();
  }

  @Test
  void suggestsNoKeyOfAPrivateObject() {
    assertThat(findings(masking("users", "address").subsetOf("users", "{}", "{'address.ciyt': 0}")))
        .singleElement()
        .asString()
        .doesNotContain("city");
  }
}
