package dev.millrace.targets.crate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.EdgeValues;
import dev.millrace.model.Change;
import dev.millrace.sink.Sink;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonValue;
import org.junit.jupiter.api.Test;

/** The first value of a field chooses its column, which must change no later value. */
class CrateValuePairsTest extends CrateFixture {

  private static final BsonDocument FIRST_VALUES =
      json(
          """
          {_id: 0, whole: 1, fraction: 0.5, large: 9007199254740993, text: 'x', flag: true,
           decimal: {$numberDecimal: '0.1'}, infinite: {$numberDouble: 'Infinity'},
           date: {$date: '2024-01-01T00:00:00Z'}, object: {x: 1}, list: [1], objects: [{x: 1}],
           empty: [], nothing: null}
          """);

  @Test
  void keepsEveryValueInEveryKindOfColumn() {
    crate.withExtendedJson();
    Sink sink = started();
    deliver(sink, source.insert(ORDERS, FIRST_VALUES));
    List<BsonDocument> later = new ArrayList<>();
    for (String field : FIRST_VALUES.keySet().stream().skip(1).toList()) {
      for (BsonValue value : EdgeValues.values()) {
        later.add(new BsonDocument("_id", new BsonInt32(later.size() + 1)).append(field, value));
      }
    }
    for (BsonValue value : EdgeValues.values()) {
      int id = later.size() + 1;
      later.add(new BsonDocument("_id", new BsonInt32(id)).append("own" + id, value));
    }

    deliver(sink, later.stream().map(it -> source.insert(ORDERS, it)).toArray(Change[]::new));

    assertStored(later);

    // A value that brings a column is written alone. These go in bulks, and replace other values.
    later.replaceAll(
        it -> it.clone().append("_id", new BsonInt32(it.getInt32("_id").getValue() + 1)));
    deliver(sink, later.stream().map(it -> source.update(ORDERS, it)).toArray(Change[]::new));
    assertStored(later);
  }

  private void assertStored(List<BsonDocument> written) {
    Map<String, BsonDocument> stored = documents(ORDERS);
    assertThat(written.stream().flatMap(it -> difference(it, stored))).isEmpty();
  }

  private Stream<String> difference(BsonDocument written, Map<String, BsonDocument> stored) {
    BsonDocument row = stored.get(Integer.toString(written.getInt32("_id").getValue()));
    return asHeld(written).equals(row) ? Stream.empty() : Stream.of(written + " became " + row);
  }
}
