package dev.millrace.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.settings.Secret;
import dev.millrace.settings.Setting;
import dev.millrace.settings.Settings;
import dev.millrace.targets.Target;
import dev.millrace.targets.TargetContext;
import dev.millrace.targets.TargetType;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A target that was built for another version of Millrace is an error in the configuration. */
class FailingTargetTest {
  private record Old() implements TargetType {
    @Override
    public String name() {
      return "old";
    }

    @Override
    public List<Setting<?>> settings() {
      return List.of();
    }

    @Override
    public Target configure(Settings settings, TargetContext pipeline) {
      throw new NoSuchMethodError("Settings.former()");
    }
  }

  @Test
  void isReportedWithItsPlaceAndTheOtherErrors() {
    Problems problems = new Problems();
    Section section = new Section("sink", null, problems, new VariableReferences(Map.of()));
    new TargetReader(section, new TargetContext("shop", new Secret(""), false)).read(new Old());
    assertThat(problems.found())
        .singleElement()
        .asString()
        .startsWith("sink.type: found old, which failed: ")
        .contains("Settings.former()");
  }
}
