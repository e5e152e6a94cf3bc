package dev.millrace.source.mongo.lookup;

import static dev.millrace.source.mongo.Reading.doc;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.json.CanonicalKey;
import dev.millrace.model.RawValue;
import dev.millrace.source.mongo.protocol.RawReply;
import java.util.List;
import org.bson.BsonValue;
import org.junit.jupiter.api.Test;

class DocumentGroupTest {
  private final DocumentGroup group = new DocumentGroup();

  private static String id(String key) {
    return CanonicalKey.of(doc(key).get("_id"));
  }

  private List<String> read(String cursor, String documents) {
    return read(group.ids(), cursor, documents, false);
  }

  private List<String> read(List<String> ids, String cursor, String documents, boolean limited) {
    return group.read(
        ids,
        new RawReply(
            RawValue.of(
                    doc(
                        "{cursor: {id: {$numberLong: '%s'}, firstBatch: [%s]}}"
                            .formatted(cursor, documents)))
                .bytes()),
        limited);
  }

  private void add(String... ids) {
    for (String id : ids) {
      BsonValue value = doc("{_id: %s}".formatted(id)).get("_id");
      group.add(CanonicalKey.of(value), RawValue.of(value));
    }
  }

  private boolean isCertain(String key) {
    return group.isCertain(id(key));
  }

  private RawValue document(String key) {
    return group.document(id(key), RawValue.of(doc(key)));
  }

  @Test
  void knowsWhichDocumentsAreGone() {
    add("1", "2");
    assertThat(isCertain("{_id: 1}")).isFalse();
    read("0", "{_id: {$numberLong: '1'}, n: 1}");
    assertThat(isCertain("{_id: 1}")).isTrue();
    assertThat(document("{_id: 1}")).isNotNull();
    assertThat(isCertain("{_id: 2}")).isTrue();
    assertThat(document("{_id: 2}")).isNull();
  }

  @Test
  void doesNotKnowWhatTheReplyHadNoRoomFor() {
    add("1", "2");
    read("7", "{_id: 1}");
    assertThat(isCertain("{_id: 1}")).isTrue();
    assertThat(isCertain("{_id: 2}")).isFalse();
  }

  @Test
  void doesNotKnowWhatACollationFound() {
    add("'A'", "'B'");
    assertThat(read("0", "{_id: 'a'}")).containsExactlyInAnyOrder("A", "B");
    assertThat(isCertain("{_id: 'A'}")).isFalse();
    assertThat(read(List.of("A"), "0", "{_id: 'a'}", false)).isEmpty();
    assertThat(document("{_id: 'A'}").toDocument()).isEqualTo(doc("{_id: 'a'}"));
  }

  @Test
  void takesNoDocumentForDeletedThatWasTooLarge() {
    add("1", "2", "3");
    read(
        group.ids(),
        "0",
        "{_id: 1, found: {_id: 1}}, {_id: 2, found: 900}, {_id: 3, found: {_id: 3}}, {_id: 3, found: 50}",
        true);
    assertThat(document("{_id: 1}").toDocument()).isEqualTo(doc("{_id: 1}"));
    assertThat(isCertain("{_id: 2}")).isFalse();
    assertThat(group.sizeOf("2")).hasValue(900);
    assertThat(isCertain("{_id: 3}")).as("another shard has a large one").isFalse();
  }

  @Test
  void tellsDocumentsOfDifferentShardsApart() {
    add("1", "2");
    read("0", "{_id: 1, k: {n: 5}, m: 'x'}, {_id: 1, k: {n: 6}, m: 'x'}, {_id: 2, k: 3}");
    assertThat(document("{'k.n': {$numberLong: '5'}, m: 'x', _id: 1}").toDocument())
        .containsEntry("k", doc("{n: 5}"));
    assertThat(document("{'k.n': 6, m: 'x', _id: 1}").toDocument())
        .containsEntry("k", doc("{n: 6}"));
    assertThat(group.isShared("1")).isTrue();
    assertThat(document("{'k.n': 3, _id: 2}")).as("its shard key has changed").isNotNull();
    assertThat(group.isShared("2")).isFalse();
  }
}
