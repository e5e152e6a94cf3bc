package dev.millrace.cli.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FileFormatsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "out.csv | orders.csv",
        "exports/OUT.CSV.gz | orders.csv",
        "csv | orders.csv",
        "parquet:./lake | orders.parquet",
        "s3://bucket/out.parquet | orders.parquet",
        "shop.duckdb | which DuckDB opens",
        "duckdb:///shop.db | which DuckDB opens",
        "out.json | orders.jsonl",
        "out.ndjson | orders.jsonl",
        "file:///tmp/out.jsonl | orders.jsonl"
      })
  void aFileFormatGetsTheCommandsThatLeadToIt(String address, String advice) {
    assertThatThrownBy(() -> TargetChoice.of(address, "shop"))
        .hasMessageContaining(advice)
        .hasMessageNotContaining("known target");
  }

  @ParameterizedTest
  @ValueSource(strings = {"mysql://db.csv:3306/shop", "csvserver", "out.xlsx", "exports/"})
  void anotherAddressGetsTheTargetsAndTheOverview(String address) {
    assertThatThrownBy(() -> TargetChoice.of(address, "shop"))
        .hasMessageContainingAll("postgresql://", FileFormats.OVERVIEW);
  }

  @Test
  void theAdviceDoesNotShowAPassword() {
    assertThat(FileFormats.adviceFor("s3://key:made-up@bucket/out.csv").orElseThrow())
        .doesNotContain("made-up");
  }

  @Test
  void theAddressOfATargetMayEndLikeAFormat() {
    assertThat(TargetChoice.of("iceberg:./lake.parquet", "shop").type().name())
        .isEqualTo("iceberg");
  }
}
