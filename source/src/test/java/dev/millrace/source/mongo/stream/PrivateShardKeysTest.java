package dev.millrace.source.mongo.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.Change;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.model.Position;
import dev.millrace.model.RawValue;
import dev.millrace.source.FullDocument;
import dev.millrace.source.PreImage;
import dev.millrace.source.PrivateFields;
import dev.millrace.source.PrivateFields.Field;
import dev.millrace.source.PrivateFields.Treatment;
import dev.millrace.source.Subset;
import dev.millrace.source.mongo.fields.RowSample;
import dev.millrace.source.mongo.fields.SourceSamples;
import dev.millrace.source.mongo.holds.Bypass;
import dev.millrace.source.mongo.holds.PrivacyHolds;
import dev.millrace.source.mongo.options.EventRules;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.source.mongo.privacy.PrivateFieldRewriter;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.bson.BsonDocument;
import org.bson.BsonTimestamp;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrivateShardKeysTest {
  private static final Namespace USERS = new Namespace("shop", "users");
  private static final Scope SCOPE = new Scope("shop", List.of(), Set.of());

  private List<Field> fields = List.of(new Field("*", "email", Treatment.MASK));
  private List<String> asWritten = List.of();
  private Subset subset = Subset.ALL;
  private Bypass bypass = Bypass.RESUME_TOKENS;
  private BsonDocument key = BsonDocument.parse("{email: 'ada@example.com', _id: 1}");

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          email       | {email: 1, _id: 1}          | true
          address     | {"address.zip": 1, _id: 1}  | true
          address.*   | {"address.zip": 1, _id: 1}  | true
          address.zip | {address: {zip: 1}, _id: 1} | true
          address.zip | {"address.city": 1, _id: 1} | false
          email       | {region: 1, _id: 1}         | false
          email       | {_id: {email: 1}}           | false
          """)
  void holdsACollectionWhoseShardKeyIsPrivate(String rule, String documentKey, boolean isHeld) {
    key = BsonDocument.parse(documentKey);
    for (Treatment treatment : Treatment.values()) {
      fields = List.of(new Field("*", rule, treatment));
      assertThat(hold().isPresent()).as("%s", treatment).isEqualTo(isHeld);
    }
  }

  @Test
  void aProjectionCountsOnlyIfItLeavesTheFieldOutByName() {
    fields = List.of();
    subset = new Subset(new BsonDocument(), BsonDocument.parse("{email: 0}"));
    assertThat(hold()).isPresent();
    subset = new Subset(new BsonDocument(), BsonDocument.parse("{name: 1}"));
    assertThat(hold()).isEmpty();
  }

  @Test
  void onlyTheNameOfTheCollectionIsConsent() {
    asWritten = List.of("email");
    assertThat(hold().orElseThrow())
        .contains("MR-PRIVATE-HELD", "email is part of its shard key", "add users to")
        .doesNotContain("ada@");
    asWritten = List.of("users");
    assertThat(hold()).isEmpty();
  }

  @Test
  void aTargetWithoutEventsContinues() {
    bypass = Bypass.NONE;
    assertThat(hold()).isEmpty();
  }

  /** Also requires that the prediction, which `check` uses, agrees with the inspection. */
  private Optional<String> hold() {
    Optional<Warning> hold = holds().inspect(delete(), Set.of(), CopyState.Edits.NONE);
    assertThat(holds().predict(Optional.empty())).hasSize(hold.isPresent() ? 1 : 0);
    return hold.map(Warning::toString);
  }

  private PrivateFields rules() {
    return new PrivateFields(fields, "key", asWritten);
  }

  private PrivacyHolds holds() {
    MongoSourceOptions options =
        new MongoSourceOptions(
            "mongodb://unused",
            SCOPE,
            subset,
            EnumSet.allOf(Operation.class),
            FullDocument.LOOKUP,
            PreImage.OFF,
            0,
            rules());
    return new PrivacyHolds(options, bypass, this::ask, _ -> true, () -> 0);
  }

  private <T> T ask(CopyState.Edits edits, Function<SourceSamples, T> question) {
    return question.apply(
        new SourceSamples(
            Map.of(USERS, new RowSample(List::of)),
            Map.of(),
            Set::of,
            () -> List.of(USERS),
            _ -> key.keySet(),
            _ -> Optional.empty()));
  }

  private Change.OnDocument delete() {
    ChangeDecoder decoder =
        new ChangeDecoder(
            SCOPE,
            EnumSet.allOf(Operation.class),
            FullDocument.LOOKUP,
            null,
            null,
            null,
            new PrivateFieldRewriter(rules(), false),
            subset,
            _ -> {},
            EventRules.NONE);
    BsonDocument event =
        BsonDocument.parse("{operationType: 'delete', ns: {db: 'shop', coll: 'users'}}")
            .append("_id", Position.of("8200000001000000012B042C0100296E5A1004").token())
            .append("clusterTime", new BsonTimestamp(1, 1))
            .append("documentKey", key);
    RawValue raw = RawValue.of(event);
    return (Change.OnDocument) decoder.decode(raw.bytes(), raw.offset());
  }
}
