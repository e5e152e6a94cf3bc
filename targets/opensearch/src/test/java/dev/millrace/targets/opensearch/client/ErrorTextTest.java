package dev.millrace.targets.opensearch.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ErrorTextTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          STORED_VALUES | {'type': 'phase', 'root_cause': [{'type': 'full', 'reason': 'Too many scrolls: [500]. See [search.max_open]'}]} | phase, caused by full: Too many scrolls: [500]. See [search.max_open]
          STORED_VALUES | {'type': 'phase', 'failed_shards': [{'reason': {'type': 'a', 'caused_by': {'type': 'b', 'reason': 'bad [hunter2]'}}}]} | phase, caused by b: bad …
          STORED_VALUES | {'type': 'a', 'reason': 'For input: hunter2', 'root_cause': [{'type': 'a', 'reason': 'For input: hunter2'}]} | a: For input …
          STORED_VALUES | {'type': 'script_exception', 'caused_by': {'type': 'a', 'reason': 'hunter2'}} | script_exception, caused by a
          SENT_DOCUMENTS | {'type': 'fail_processor_exception', 'reason': 'hunter2'} | fail_processor_exception
          SENT_DOCUMENTS | {'type': 'a', 'reason': 'failed to parse field [at] hunter2', 'caused_by': {'type': 'b', 'caused_by': {'type': 'c', 'reason': 'illegal latitude value [91]'}}} | a in field at, caused by c: illegal latitude value
          SENT_DOCUMENTS | {'type': 'a', 'reason': 'Limit of total fields [9] has been exceeded by hunter2'} | a: Limit of total fields [9] has been exceeded
          STORED_VALUES | {'type': 'a', 'reason': '[range] queries on [keyword] fields fail when \\u0027search.allow_expensive_queries\\u0027 is set to false.'} | a: [range] queries on [keyword] fields fail when 'search.allow_expensive_queries' is set to false.
          STORED_VALUES | {'type': 'a', 'reason': '[orders][0] is over [1.5gb] at [hunter2] hunter2]. Change the [index.max_result_window] index level setting'} | a: [orders][0] is over [1.5gb] at … (see the setting index.max_result_window)
          STORED_VALUES | {'type': 'a', 'caused_by': {'type': 'b', 'reason': 'disk failed', 'caused_by': {'type': 'c'}}} | a, caused by b: disk failed, caused by c
          SENT_DOCUMENTS | {'type': 'a', 'reason': 'bad [search.example.com]'} | a
          SENT_DOCUMENTS | {'type': 'a', 'reason': 'rejected execution of source[hunter2]'} | a: rejected execution
          NOTHING | {'type': 'a', 'reason': 'alias [x] has two write indexes: [y,z]'} | a: alias [x] has two write indexes: [y,z]
          """)
  void namesTheRootCauseWithoutAValue(Quoting quoting, String error, String expected) {
    assertThat(new ErrorText(quoting).of(Json.of(error))).isEqualTo(expected);
  }
}
