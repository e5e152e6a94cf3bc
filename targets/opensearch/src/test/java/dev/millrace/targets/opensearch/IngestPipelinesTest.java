package dev.millrace.targets.opensearch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.SearchServer;
import dev.millrace.model.Namespace;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** On OpenSearch alone, because the lab's Elasticsearch lacks the module with the processors. */
@SystemTest
@NeedsServers
class IngestPipelinesTest extends SearchFixture {
  IngestPipelinesTest() {
    super(SearchServer.Product.OPENSEARCH);
    live.call(
        "PUT _ingest/pipeline/~p",
        "{processors: [{drop: {if: 'ctx.hidden == true'}}, {append: {field: 'seen', value: 'yes'}}, {date: {field: 'day', target_field: 'day', formats: ['dd/MM/yyyy']}}]}");
    live.call(
        "PUT _index_template/~t",
        "{index_patterns: ['~*'], template: {settings: {default_pipeline: '~p'}, mappings: {_source: {excludes: ['body']}, properties: {day: {type: 'date'}}}}}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"tmp.agg_out.1", "tmp.mr.orders_1", "tmpAb3dE.renameCollection"})
  void passesEachDocumentOfARefillThroughOnce(String temporary) {
    Namespace out = new Namespace("shop", temporary);

    deliver(
        source.insert(out, BsonDocument.parse("{_id: 1, day: '31/12/2026', body: 'hello'}")),
        source.rename(out, ORDERS));

    assertThat(
            live.find(
                "orders", "{query_string: {query: 'seen:yes AND body:hello AND day:2026-12-31'}}"))
        .containsExactly("1");
    assertThat(live.call("GET ~orders/_source/1").path("seen")).hasSize(1);
    assertThat(named()).as("the ingest pipeline has converted the day").isEmpty();
  }

  @Test
  void reportsADroppedDocument() {
    insert("{_id: 2, hidden: true}");

    assertThat(sink.parts().deadLetters()).isOne();
  }
}
