package dev.millrace.source.mongo.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;

class IndexesTest {
  @Test
  void aListedSimpleCollationCountsAsNone() {
    assertThat(hasCollation("{key: {a: 1}}")).isFalse();
    assertThat(hasCollation("{key: {a: 1}, collation: {locale: 'simple'}}")).isFalse();
    assertThat(hasCollation("{key: {a: 1}, collation: {locale: 'en', strength: 2}}")).isTrue();
  }

  private static boolean hasCollation(String index) {
    return Indexes.hasCollation(BsonDocument.parse(index));
  }
}
