package dev.millrace.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.checkpoint.internal.CheckpointDelta;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.LastingSetting;
import dev.millrace.model.Position;
import dev.millrace.model.Term;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SettingChangesTest {
  private Checkpoint stored =
      Checkpoint.initial(Position.of("8265000000000000012B0429296E1404"), Term.NONE);

  @Test
  void warnsAtEachStartUntilTheFirstValueIsBack() {
    assertThat(start(version(2))).isEmpty();
    assertThat(start(version(3))).contains("is 3, but the pipeline began with 2");
    assertThat(start(version(3))).contains("began with 2");
    assertThat(start(version(2))).isEmpty();
    assertThat(start(version(3).atOnceIf(true))).isEmpty();
  }

  @Test
  void warnsOnceWithoutSnapshots() {
    assertThat(start(LastingSetting.ofDocuments("names", "a b=c@1.2"))).isEmpty();
    assertThat(start(LastingSetting.ofDocuments("names", "a b=d@1.2"))).contains("later changes");
    assertThat(start(LastingSetting.ofDocuments("names", "a b=d@1.2"))).isEmpty();
  }

  private static LastingSetting version(int number) {
    return LastingSetting.ofFirstStart("version", number, "Set it back");
  }

  /** Returns the warning of a start, and stores its checkpoint as a delta. */
  private String start(LastingSetting setting) {
    SettingChanges changes = new SettingChanges(Optional.of(stored), List.of(setting));
    Checkpoint next =
        Checkpoint.initial(stored.position(), Term.NONE).withSettings(changes.toStore());
    stored =
        CheckpointDelta.inJson(CheckpointDelta.between(stored, next).toJson())
            .orElseThrow()
            .applyTo(stored);
    return changes.warnings().isEmpty() ? "" : changes.warnings().getFirst().message();
  }
}
