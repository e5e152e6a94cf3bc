package dev.millrace.source.mongo.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.model.Operation;
import dev.millrace.model.RawValue;
import dev.millrace.source.FullDocument;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.source.mongo.stream.ChangeDecoder;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EventDatabaseTest {
  private static final String PREFIX = "67b83e86cd20730f1e766dde_";

  private static RawReply reply(String event) {
    return new RawReply(
        RawValue.of(
                BsonDocument.parse(
                    "{cursor: {nextBatch: [{%s}, {ns: {db: 'shop'}}, {}], id: NumberLong(7)}, ok: 1}"
                        .formatted(event)))
            .bytes());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "fullDocument: {ns: {db: 'x'}}, ns: {db: '@shop', coll: 'a'}",
        "ns: {db: '@shop'}",
        "ns: {db: '@shop', coll: 'a'}, to: {db: '@old', coll: 'b'}",
        "ns: {db: '@new'}, to: {db: '@shop'}, operationDescription: {to: {db: '@shop'}}"
      })
  void removesThePrefixAndNothingElse(String event) {
    assertThat(new EventDatabase("shop").corrected(reply(event.replace("@", PREFIX))).bytes)
        .isEqualTo(reply(event.replace("@", "")).bytes);
  }

  @Test
  void aDatabaseThatReallyHasSuchANameKeepsIt() {
    RawReply rename = reply("ns: {db: '%sshop'}, to: {db: 'shop'}".formatted(PREFIX));
    for (String watched : List.of("shop", "admin", PREFIX + "shop")) {
      assertThat(new EventDatabase(watched).corrected(rename).bytes).isEqualTo(rename.bytes);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'insert', ns: {db: 'x_shop', coll: 'a'}",
        "'drop', ns: {db: 'x_shop', coll: 'a'}",
        "'delete'"
      })
  void anEventOfAnUnknownDatabaseIsNotSkipped(String rest) {
    ChangeDecoder decoder =
        new ChangeDecoder(
            new Scope("shop", List.of(), Set.of()),
            EnumSet.allOf(Operation.class),
            FullDocument.LOOKUP);
    RawValue event =
        RawValue.of(
            BsonDocument.parse(
                "{_id: {_data: '82'}, clusterTime: Timestamp(1, 1), operationType: %s}"
                    .formatted(rest)));
    assertThatThrownBy(() -> decoder.decode(event.bytes(), 0))
        .hasMessageContaining("cannot tell which collection");
  }
}
