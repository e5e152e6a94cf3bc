package dev.millrace.source.mongo.fields;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Finding;
import dev.millrace.model.Namespace;
import dev.millrace.source.internal.fields.NamedField;
import dev.millrace.source.internal.fields.NamedField.Use;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class UnknownFieldsTest {
  private long nanos;

  /** Each request takes a minute, and no search completes. */
  private List<String> inHugeCollection(NamedField... fields) {
    FieldSample sample =
        path -> {
          nanos += Duration.ofMinutes(1).toNanos();
          return Optional.of(Set.of("address"));
        };
    return new UnknownFields(
            List.of(fields), Map.of(new Namespace("shop", "users"), sample), () -> nanos)
        .findings().stream().map(Finding::message).toList();
  }

  private static NamedField field(Use use, String... path) {
    return new NamedField("setting", List.of(path), use, any -> true);
  }

  @Test
  void aFieldThatMayBeRareGetsAWarningOnlyIfItIsHiddenOrHasASimilarName() {
    assertThat(inHugeCollection(field(Use.COLUMN, "rare"), field(Use.INCLUDED, "rare"))).isEmpty();
    assertThat(inHugeCollection(field(Use.COLUMN, "adress"), field(Use.EXCLUDED, "rare")))
        .satisfiesExactly(
            it -> assertThat(it).contains("meant to leave out"),
            it -> assertThat(it).endsWith("did you mean address?"));
  }

  @Test
  void namesTheSettingsForWhichItHadNoTime() {
    assertThat(inHugeCollection(field(Use.EXCLUDED, "address", "city")))
        .containsExactly(
            "Millrace could not read enough samples to check all field names in `setting`");
  }
}
