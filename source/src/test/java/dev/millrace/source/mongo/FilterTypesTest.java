package dev.millrace.source.mongo;

import static dev.millrace.source.mongo.Reading.doc;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.Lab;
import dev.millrace.model.Finding;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@NeedsServers
@GuardsData
class FilterTypesTest {
  private static final Reading SHOP = new Reading(Lab.mongo(), Lab.freshName("types"));

  @BeforeAll
  static void fill() {
    SHOP.db().createCollection("empty");
    SHOP.in("users")
        .insertMany(
            List.of(
                doc(
                    """
                    {out: true, n: 1, zip: '01234', at: {$date: 0}, tags: ['a'], none: null, list: [],
                     mixed: 1, address: {floor: 2}, items: [{qty: {$numberLong: '5'}}]}
                    """),
                doc("{out: null, mixed: 'one'}")));
  }

  @AfterAll
  static void drop() {
    SHOP.db().drop();
  }

  private static List<String> warnings(Reading reading, String filter) {
    return new UnusedRules(reading.client(), reading.subset(filter, "{}").options())
        .ofFilterTypes().stream().map(Finding::message).toList();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {out: {$ne: 'hunter2'}} | may get | out with text | true or false
          {out: 1} | may lack | out with a number | true or false
          {zip: {$in: ['hunter2', 1234, 5678]}} | may lack | zip with a number | in quotes
          {zip: {$nin: [null, 1234]}} | may get | zip with a number | in quotes
          {zip: ['hunter2']} | may lack | zip with an array | $in
          {at: {$gte: 'hunter2', $lt: 'z'}} | may lack | at with text | $date
          {_id: {$eq: 'hunter2'}} | may lack | _id with text | $oid
          {n: {$not: {$gt: '1'}}} | may get | n with text | without quotes
          {n: /hunter2/} | may lack | n with text | without quotes
          {$and: [{$or: [{n: 1}, {$nor: [{out: 'no'}]}]}]} | may get | out with text | true or false
          {$nor: [{out: {$ne: 'no'}}]} | may lack | out with text | true or false
          {address: 'hunter2'} | may lack | address with text | one of its fields
          {'address.floor': '2'} | may lack | address.floor with text | without quotes
          {'items.0.qty': '5'} | may lack | items.0.qty with text | without quotes
          {items: {$elemMatch: {$or: [{qty: '5'}]}}} | may lack | items.qty with text | without quotes
          {items: {$all: [{$elemMatch: {qty: '5'}}]}} | may lack | items.qty with text | without quotes
          {tags: {$not: {$elemMatch: {$lte: 1}}}} | may get | tags with a number | in quotes
          {tags: {$all: [true]}} | may lack | tags with a Boolean | in quotes
          """)
  void namesEffectCauseAndCureButNoValue(String filter, String effect, String cause, String cure) {
    assertThat(warnings(SHOP, filter))
        .singleElement()
        .asString()
        .contains(effect + " documents of " + SHOP.named("users"), "compares " + cause, cure)
        .doesNotContain("hunter2", "1234");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{out: false, zip: 'x', at: {$lt: {$date: 5}}, address: {floor: 'x'}}",
        "{n: {$in: [2.5, {$numberLong: '9'}, {$numberDecimal: '1'}]}, 'items.qty': 1}",
        "{out: null, n: {$nin: [null, '', []]}, zip: {$gt: {$minKey: 1}}}",
        "{none: 1, missing: 1, list: 1, 'zip.code': 1}",
        "{mixed: {$in: [2, 'two']}}",
        "{$or: [{tags: 'b'}, {tags: ['b']}, {tags: /b/}]}",
        "{zip: {$exists: true, $type: 2}, tags: {$size: 1}, $comment: 'x'}",
        "{$expr: {$gt: ['$zip', 1]}}"
      })
  void raisesNoFalseAlarm(String filter) {
    assertThat(warnings(SHOP, filter)).isEmpty();
  }

  @Test
  void samplesOnlyTheOldestAndTheNewestDocuments() {
    Reading big = new Reading(Lab.mongo(), Lab.freshName("types"));
    big.in("log")
        .insertMany(
            IntStream.rangeClosed(0, 2_000)
                .mapToObj(i ->
                    doc(
                        "{_id: %d, v: %s}"
                            .formatted(i, i == 0 ? "'old'" : i == 1_000 ? "true" : "1")))
                .toList());

    assertThat(warnings(big, "{v: 'old'}")).isEmpty();
    assertThat(warnings(big, "{v: true}")).hasSize(1);
    big.db().drop();
  }

  @Test
  void checkReportsIt() {
    assertThat(
            new Preflight(SHOP.subset("{out: {$ne: 'no'}}", "{}").options(), Optional.empty())
                .run())
        .filteredOn(it -> it.code().equals("MR-FILTER-TYPE"))
        .hasSize(1);
  }
}
