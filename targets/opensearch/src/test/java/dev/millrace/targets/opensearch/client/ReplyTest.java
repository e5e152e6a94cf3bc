package dev.millrace.targets.opensearch.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplyTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          403 Request throttled due to too many requests /_bulk                   | true
          {"message": "Request throttled due to too many requests"}               | true
          {"message": "User is not authorized to perform es:ESHttpPost"}          | false
          {"error": {"type": "security_exception", "reason": "Request throttled"}} | false
          """)
  void tellsThrottlingFromOtherAnswersWithStatus403(String body, boolean isBusy) {
    Reply reply = new Reply(403, body.getBytes(StandardCharsets.UTF_8));

    assertThat(reply.error().orElseThrow().isBusy()).isEqualTo(isBusy);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          /a/_search  | {"error": "no handler found for uri [/a]"}          | HTTP status 400: no handler found for uri
          /a          | {"message": "Bad header: hunter2"}                  | HTTP status 400
          /a/_search  | {"message": "bad Authorization=Basic aHVudGVyMg"}   | HTTP status 400
          /a/_bulk    | {"message": "hunter2 is forbidden"}                 | HTTP status 400
          /a/_refresh | {"error": {"type": "t", "reason": "bad [hunter2]"}} | t: bad …
          /a/_mget    | {"error": {"type": "t", "reason": "bad [hunter2]"}} | t: bad …
          /_aliases   | {"error": {"type": "t", "reason": "bad [orders]"}}  | t: bad [orders]
          """)
  void showsAsMuchOfTheCauseAsTheRequestAllows(String path, String body, String expected) {
    ServerError error = new Reply(400, body.getBytes(StandardCharsets.UTF_8)).error().orElseThrow();

    assertThat(error.describe(Request.of("POST", path).quoting())).isEqualTo(expected);
  }
}
