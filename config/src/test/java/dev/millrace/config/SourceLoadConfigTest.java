package dev.millrace.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.source.ScanLimit;
import dev.millrace.source.Secondaries;
import dev.millrace.source.Secondaries.Reads;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SourceLoadConfigTest extends ConfigFixture {
  private static String file(String keys) {
    return """
    pipelines:
      - name: a
        source: {uri: "mongodb://h/a?readPreference=nearest", %s}
        sink: {type: stdout}
    """
        .formatted(keys);
  }

  @Test
  void withoutTheSettingsThePrimaryIsReadAtFullSpeed() throws IOException {
    SourceConfig source = one(file("collections: [a]")).source();

    assertThat(source.secondaries()).isEqualTo(Secondaries.NONE);
    assertThat(source.scanLimit()).isEqualTo(ScanLimit.NONE);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"{use: Reports, rack: 7}", "[{use: Reports, rack: 7}]", "'use:Reports, rack:7'"})
  void tagsAreAMappingAListOrText(String tags) throws IOException {
    assertThat(one(file("secondary_reads: ALL, secondary_tags: " + tags)).source().secondaries())
        .isEqualTo(new Secondaries(Reads.ALL, List.of(Map.of("use", "Reports", "rack", "7"))));
  }

  private SourceConfig preferringSecondary(String keys) throws IOException {
    return one(file(keys).replace("=nearest", "=secondary")).source();
  }

  @Test
  void theUrisPreferenceForASecondaryIsTheDefaultOfSnapshots() throws IOException {
    assertThat(preferringSecondary("scan: auto").secondaries())
        .isEqualTo(new Secondaries(Reads.SNAPSHOTS, List.of(), true));
    assertThat(preferringSecondary("secondary_tags: {use: reports}").secondaries())
        .isEqualTo(new Secondaries(Reads.SNAPSHOTS, List.of(Map.of("use", "reports")), true));
    assertThat(preferringSecondary("secondary_reads: snapshots").secondaries().isOptional())
        .isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"secondary_reads: none", "scan: always", "views: [totals]"})
  void settingsOverruleTheUrisPreference(String keys) throws IOException {
    assertThat(preferringSecondary(keys).secondaries()).isEqualTo(Secondaries.NONE);
  }

  @Test
  void severalTagSetsKeepTheirOrder() throws IOException {
    String keys = "secondary_reads: snapshots, secondary_tags: [{use: reports}, {}]";

    assertThat(one(file(keys)).source().secondaries().tagSets())
        .containsExactly(Map.of("use", "reports"), Map.of());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "secondary_reads: true | secondary_reads",
        "secondary_tags: {use: reports} | secondary_reads",
        "secondary_reads: all, secondary_tags: reports | secondary_tags",
        "secondary_reads: all, secondary_tags: {use: [a]} | secondary_tags.use",
        "scan_limit: 500 | scan_limit",
        "scan_limit: {documents_per_second: 0} | scan_limit.documents_per_second",
        "scan_limit: {bytes_per_second: fast} | scan_limit.bytes_per_second",
        "scan_limit: {documents: 5} | scan_limit.documents"
      })
  void anErrorNamesItsKey(String keys, String key) throws IOException {
    assertThat(faults(file(keys)))
        .extracting(ConfigProblem::key)
        .containsExactly("pipelines[0].source." + key);
  }
}
