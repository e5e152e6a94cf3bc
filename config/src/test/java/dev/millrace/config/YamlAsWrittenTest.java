package dev.millrace.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.settings.Secret;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A value is read as it is written, or the file is refused. */
class YamlAsWrittenTest extends ConfigFixture {
  private static final String PIPELINES =
      "\npipelines: [{name: p, source: {uri: 'mongodb://h/d', filter: {$expr: {$gt: [$n, 1.50]}}}, sink: {type: stdout}}]\n";

  private ConfigResult read(String yaml) throws IOException {
    return read(yaml + PIPELINES, Map.of());
  }

  private MillraceConfig withToken(String written) throws IOException {
    return valid(read("http:\n  token: " + written));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "token: !ENV hunter2",
        "token: !secret 'hunter2'",
        "token: !hunter2",
        "token: ! hunter2",
        "token: !!env hunter2",
        "token: !!binary aHVudGVyMg==",
        "token: !<tag:example.org,2020:env> hunter2",
        "token: &a !vault |\n    hunter2",
        "token: !ENV [hunter2, other]",
        "token: {file: !ENV hunter2}",
        "!ENV token: hunter2",
        "!include {port: 1}"
      })
  void aTagIsRefusedWithItsLineAndTheAlternative(String line) throws IOException {
    assertThat(read("http:\n  " + line).toString())
        .contains("line 2", "YAML tag", "${NAME}")
        .doesNotContain("hunter2");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "2024.10",
        "12e3",
        "82E999",
        "0.12345678901234567890",
        "1.",
        "007",
        "0x1F",
        "0o17",
        "1_000",
        "+1",
        "True",
        "no",
        "12:30",
        "2024-01-01",
        "123456789012345678901234567890",
        "a!b"
      })
  void aTextThatLooksLikeAnotherTypeKeepsItsSpelling(String text) throws IOException {
    assertThat(withToken(text).http().token().map(Secret::reveal)).contains(text);
  }

  @Test
  void standardTagsAndQuotedSignsAreAccepted() throws IOException {
    assertThat(withToken("!!str 10").http().token()).contains(new Secret("10"));
    assertThat(withToken("'!a'").http().token()).contains(new Secret("!a"));
    assertThat(read("http: !!map {!!merge <<: {port: !!int 80}}"))
        .isEqualTo(read("http: {port: 80}"));
  }

  @Test
  void aNumberInAFilterStaysANumber() throws IOException {
    assertThat(withToken("t").pipelines().getFirst().source().subset().filter().toJson())
        .contains(", 1.5]");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "token: 'hunter2",
        "token: \"hunter2\\users\"",
        "token: hunter2\u0001",
        "token: @hunter2",
        "token: {{ hunter2 }}",
        "token: !!int 1_000",
        "token: !!float hunter2",
        "hunter2",
        "port: 2"
      })
  void aMistakeIsReportedWithItsLineButNotQuoted(String line) throws IOException {
    assertThat(onlyError("http:\n  port: 1\n  " + line + "\n\nlog: {}\n"))
        .containsPattern("line 3\\b")
        .doesNotContain("hunter2");
  }

  @Test
  void anEscapeBeyondUnicodeIsInvalid() throws IOException {
    assertThat(onlyError("a: \"\\UFFFFFFFF\"")).contains("invalid YAML");
  }

  @Test
  void aSecondDocumentIsRefused() throws IOException {
    assertThat(read(PIPELINES + "---")).isInstanceOf(ConfigResult.Faulty.class);
  }
}
