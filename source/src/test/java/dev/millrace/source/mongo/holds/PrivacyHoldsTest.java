package dev.millrace.source.mongo.holds;

import static dev.millrace.source.mongo.Reading.doc;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.Change;
import dev.millrace.model.CopyState;
import dev.millrace.model.Event;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.model.RawValue;
import dev.millrace.source.FullDocument;
import dev.millrace.source.PreImage;
import dev.millrace.source.PrivateFields;
import dev.millrace.source.PrivateFields.Field;
import dev.millrace.source.PrivateFields.Treatment;
import dev.millrace.source.Subset;
import dev.millrace.source.mongo.fields.FieldSample;
import dev.millrace.source.mongo.fields.RowSample;
import dev.millrace.source.mongo.fields.SourceSamples;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.source.mongo.privacy.PrivateFieldRewriter;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonNull;
import org.bson.BsonValue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrivacyHoldsTest {
  private final Map<Namespace, List<RawValue>> source = new HashMap<>();
  private final List<Field> fields = new ArrayList<>();
  private final List<Subset.Rule> perCollection = new ArrayList<>();
  private List<String> asWritten = List.of();
  private List<String> followed = List.of();
  private Set<String> excluded = Set.of();
  private String projection = "{}";
  private boolean followsAllDatabases;
  private int questions;

  private static Namespace name(String collection) {
    return new Namespace("shop", collection);
  }

  private void mask(String collections, String path) {
    fields.add(new Field(collections, path, Treatment.MASK));
  }

  private void project(String collections, String own) {
    perCollection.add(new Subset.Rule("shop." + collections, new Subset(doc("{}"), doc(own))));
  }

  private PrivacyHolds holds() {
    MongoSourceOptions options =
        new MongoSourceOptions(
            "mongodb://unused",
            new Scope(
                followsAllDatabases ? null : "shop", followed, Set.of(), Set.of(), excluded, false),
            new Subset(doc("{}"), doc(projection), perCollection),
            EnumSet.allOf(Operation.class),
            FullDocument.LOOKUP,
            PreImage.OFF,
            0,
            new PrivateFields(fields, "", asWritten));
    return new PrivacyHolds(options, Bypass.NONE, this::ask, any -> false, () -> 0);
  }

  private <T> T ask(CopyState.Edits edits, Function<SourceSamples, T> question) {
    questions++;
    Map<Namespace, FieldSample> samples = new HashMap<>();
    source.forEach((name, rows) -> samples.put(name, new RowSample(() -> rows)));
    return question.apply(
        new SourceSamples(samples, Map.of(), Set::of, () -> List.copyOf(source.keySet())));
  }

  private Change.Renewed store(String collection, BsonDocument document) {
    RawValue raw = RawValue.of(document);
    source.computeIfAbsent(name(collection), any -> new ArrayList<>()).add(raw);
    return new Change.Renewed(name(collection), RawValue.of(new BsonInt32(1)), raw, 0);
  }

  private Optional<String> insert(PrivacyHolds holds, String collection, String json) {
    return holds
        .inspect(store(collection, doc(json)), Set.of(), CopyState.Edits.NONE)
        .map(Warning::toString);
  }

  /** Also requires that the samples, which `check` uses, agree with the inspection. */
  private boolean isHeld(String collection, String json) {
    boolean isHeld = insert(holds(), collection, json).isPresent();
    PrivacyHolds sampled = holds();
    sampled.predict(Optional.empty());
    assertThat(sampled.held().containsKey(name(collection))).as("by samples").isEqualTo(isHeld);
    return isHeld;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Email          | {email: 1}                 | true
          e_mail         | {eMail: 1}                 | true
          emial          | {email: 1}                 | true
          emails         | {email: 1}                 | true
          mail           | {email: [1]}               | true
          snn            | {ssn: 1}                   | true
          Address.Street | {address: {street: 1}}     | true
          address_street | {address: {street: 1}}     | true
          address.street | {addressStreet: 1}         | true
          adress.*       | {address: {street: 1}}     | true
          items.Buyer    | {items: [[{buyer: {a: 1}}]]} | true
          email          | {email: 1, emails: 1}      | false
          email          | {emails: 1, email: 1}      | false
          Email          | {email: null}              | false
          Email          | {email: []}                | false
          Email          | {contact: {email: 1}}      | false
          Address.zip    | {address: {street: 1}}     | false
          phone.x        | {phone: 1}                 | false
          birthdate      | {birth_day: 1}             | false
          id             | {_id: 1}                   | false
          ip             | {id: 1}                    | false
          """)
  void holdsACollectionIfARuleHidesNothingButResemblesAVisibleField(
      String rule, String document, boolean isHeld) {
    mask("*", rule);
    assertThat(isHeld("users", document)).isEqualTo(isHeld);
  }

  @Test
  void theWarningSaysWhatToWrite() {
    mask("*", "Email");
    assertThat(insert(holds(), "users", "{email: 'ada@example.com'}").orElseThrow())
        .startsWith("MR-PRIVATE-HELD: Millrace holds back shop.users")
        .contains("write email instead of Email", "add Email to `source.private.as_written`")
        .doesNotContain("ada@");
  }

  @Test
  void aRuleThatHidesSomethingInAnotherCollectionIsAskedForOnce() {
    mask("*", "email");
    store("users", doc("{email: 1}"));
    PrivacyHolds holds = holds();

    assertThat(insert(holds, "campaigns", "{emails: 1}")).isEmpty();
    assertThat(insert(holds, "drafts", "{emails: 1}")).isEmpty();
    assertThat(questions).isOne();
  }

  @Test
  void aRuleThatResemblesNothingCausesNoQuestion() {
    mask("*", "email");
    assertThat(insert(holds(), "orders", "{total: 1}")).isEmpty();
    assertThat(questions).isZero();
  }

  @Test
  void aHoldEndsWhenItsRuleBeginsToHideSomething() {
    mask("*", "email");
    mask("staff", "iban");
    PrivacyHolds holds = holds();
    insert(holds, "campaigns", "{emails: 1}");
    insert(holds, "stuff", "{iban: 1}");
    assertThat(holds.held()).containsOnlyKeys(name("campaigns"), name("stuff"));

    insert(holds, "staff", "{email: 1}");

    assertThat(holds.held()).isEmpty();
    assertThat(insert(holds, "campaigns", "{emails: 1}")).isEmpty();
  }

  @Test
  void aSimilarFieldThatIsHiddenTooOrAcceptedHoldsNothing() {
    mask("*", "Email");
    mask("*", "email");
    mask("*", "phone2");
    mask("*", "adress.*");
    asWritten = List.of("phone2", "adress.*");
    assertThat(isHeld("users", "{email: 1, phone: 1, address: {a: 1}}")).isFalse();
  }

  @Test
  void aFieldThatTheProjectionDoesNotSelectIsNotVisible() {
    mask("*", "Email");
    projection = "{name: 1}";
    store("users", doc("{name: 1, email: 1}"));
    assertThat(holds().predict(Optional.empty())).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "Staff, staff, true",
    "staf, staff, true",
    "staff-eu, staff_eu, true",
    "Staff*, staff_eu, true",
    "custmers_*, customers_eu, true",
    "temp_*, templates, false",
    "backup_*, backups, false",
    "people, staff, false"
  })
  void holdsACollectionIfARuleMatchesNoneButResemblesIt(String rule, String name, boolean isHeld) {
    mask(rule, "iban");
    assertThat(isHeld(name, "{iban: 1}")).isEqualTo(isHeld);
  }

  @ParameterizedTest
  @CsvSource({
    "*.user, users, true",
    "sh*.usres, users, true",
    "*.order_items, orderItems, true",
    "*.custmers_*, customers_eu, true",
    "shop.user, users, true",
    "tenant_*.user, users, false",
    "*.temp_*, templates, false",
    "*.people, users, false"
  })
  void aSlipInTheCollectionCountsAlsoAfterAPatternOfDatabases(
      String rule, String name, boolean isHeld) {
    followsAllDatabases = true;
    mask(rule, "iban");
    assertThat(isHeld(name, "{iban: 1}")).isEqualTo(isHeld);
  }

  @Test
  void aSimilarCollectionContinuesIfItLacksTheFieldOrTheNamedOneExists() {
    mask("users", "email");
    assertThat(isHeld("user", "{name: 1}")).isFalse();
    store("users", doc("{}"));
    assertThat(isHeld("user", "{email: 1}")).isFalse();
  }

  @Test
  void aMisspeltProjectionOrExclusionHoldsToo() {
    projection = "{Password: 0}";
    project("Staff", "{Password: 0, iban: 0}");
    excluded = Set.of("Salaries", "orders_uk", "system.*", "Orders");
    followed = List.of("*", "orders");

    assertThat(isHeld("users", "{password: 1}")).isTrue();
    assertThat(isHeld("staff", "{iban: 1}")).isTrue();
    assertThat(isHeld("salaries", "{_id: 1}")).isTrue();
    assertThat(isHeld("orders_us", "{_id: 1}")).isFalse();
    assertThat(isHeld("system_settings", "{_id: 1}")).isFalse();
    assertThat(isHeld("orders", "{_id: 1}")).isFalse();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {avatar: 0}              | {login: {password: 1}} | true
          {'login.salt': 0}        | {login: {password: 1}} | true
          {avatar: 0}              | {login: {name: 1}}     | false
          {avatar: 0, login: 0}    | {name: 1}              | false
          {}                       | {login: {password: 1}} | false
          {login: 1}               | {login: {password: 1}} | false
          """)
  void holdsACollectionWhoseProjectionCancelsThatOfThePipeline(
      String own, String document, boolean isHeld) {
    projection = "{'login.password': 0}";
    project("users", own);
    assertThat(isHeld("users", document)).isEqualTo(isHeld);
  }

  @Test
  void aCancelledProjectionIsHarmlessIfTheFieldIsPrivateOrAccepted() {
    projection = "{password: 0}";
    project("users", "{avatar: 0}");
    project("guests", "{avatar: 0}");
    mask("users", "password");
    asWritten = List.of("guests");

    assertThat(isHeld("users", "{password: 1}")).isFalse();
    assertThat(isHeld("guests", "{password: 1}")).isFalse();
  }

  @Test
  void aNarrowerProjectionMustRepeatAWiderOne() {
    project("users_eu", "{avatar: 0}");
    project("users*", "{password: 0}");
    assertThat(isHeld("users_eu", "{password: 1}")).isTrue();
  }

  @Test
  void aRenameLosesOnlyWhatTheNewNameDoesNotHide() {
    mask("*", "address.*");
    mask("users", "email");
    mask("users", "card.number");
    mask("users_old", "card");
    project("users", "{password: 0}");

    asWritten = List.of("public_*");
    PrivacyHolds holds = holds();

    assertThat(holds.shownAfterRename(name("users"), name("users_old")))
        .containsExactly("email", "password");
    assertThat(holds.shownAfterRename(name("users"), name("public_users"))).isEmpty();
    assertThat(holds.shownAfterRename(name("orders"), name("users"))).isEmpty();
    assertThat(holds.shownAfterRename(name("tmp.agg_out.1"), name("orders"))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {fullDocument: {items: [{buyer: 1}]}}                        | true
          {fullDocumentBeforeChange: {items: {buyer: 1}}}              | true
          {documentKey: {_id: 1, 'items.buyer': 1}}                    | true
          {updateDescription: {updatedFields: {'items.3.buyer.a': 1}}} | true
          {updateDescription: {updatedFields: {'items.3.n': 1}}}       | false
          {updateDescription: {removedFields: ['items.3.buyer']}}      | false
          {items: {buyer: 1}}                                          | false
          """)
  void inspectsEachPartOfAnEventThatHasValues(String raw, boolean isHeld) {
    mask("orders", "items.buyer");
    RawValue bytes = RawValue.of(doc(raw));
    Event event = new Event(bytes, Operation.UPDATE, name("archive"), bytes, 1, false);

    assertThat(
            holds()
                .inspect(
                    new Change.Patch(event, bytes), Set.of(name("orders")), CopyState.Edits.NONE)
                .isPresent())
        .isEqualTo(isHeld);
  }

  /** The rewriter defines which values a rule covers, so both must agree for any document. */
  @Test
  void holdsExactlyTheDocumentsInWhichTheFormerRuleWouldHideAValue() {
    Random random = new Random(1);
    fields.add(new Field("users", "a.b", Treatment.HASH));
    PrivateFieldRewriter rewriter = new PrivateFieldRewriter(new PrivateFields(fields, "k"), false);
    PrivacyHolds holds = holds();
    int held = 0;
    for (int round = 0; round < 5_000; round++) {
      Change.Renewed change = store("archive", randomDocument(random, 3));
      RawValue document = source.remove(name("archive")).getFirst();
      boolean wouldHide =
          !rewriter.document(name("users"), document).toDocument().equals(document.toDocument());

      assertThat(holds.inspect(change, Set.of(name("users")), CopyState.Edits.NONE).isPresent())
          .as("%s", document.toDocument())
          .isEqualTo(wouldHide);
      held += wouldHide ? 1 : 0;
      holds.release(name("archive"));
    }
    assertThat(held).isBetween(200, 4_800);
  }

  private static BsonDocument randomDocument(Random random, int depth) {
    List<String> names = List.of("a", "b", "c", "0", "a.b", "a.1.b", "b.a", "é");
    BsonDocument document = new BsonDocument();
    for (int i = random.nextInt(4); i > 0; i--) {
      document.put(names.get(random.nextInt(names.size())), randomValue(random, depth));
    }
    return document;
  }

  private static BsonValue randomValue(Random random, int depth) {
    return switch (random.nextInt(depth == 0 ? 2 : 5)) {
      case 0 -> new BsonInt32(1);
      case 1 -> BsonNull.VALUE;
      case 2 -> new BsonArray(List.of(randomValue(random, depth - 1)));
      default -> randomDocument(random, depth - 1);
    };
  }
}
