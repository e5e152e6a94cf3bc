package dev.millrace.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.settings.Secret;
import dev.millrace.settings.Setting;
import dev.millrace.settings.Settings;
import dev.millrace.sink.Sink;
import dev.millrace.targets.Target;
import dev.millrace.targets.TargetContext;
import dev.millrace.targets.TargetTraits;
import dev.millrace.targets.TargetType;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

  /** Returns a target that cannot compute its traits, and may report the setting that it lacks. */
  private record Incomplete(boolean reportsError) implements TargetType, Target {
    @Override
    public String name() {
      return "incomplete";
    }

    @Override
    public List<Setting<?>> settings() {
      return List.of();
    }

    @Override
    public Target configure(Settings settings, TargetContext pipeline) {
      if (reportsError) {
        settings.fault("uri", "nothing", "an address");
      }
      return this;
    }

    @Override
    public String type() {
      return name();
    }

    @Override
    public Sink open(String pipeline) {
      throw new UnsupportedOperationException();
    }

    @Override
    public TargetTraits traits() {
      throw new NoSuchElementException("no uri");
    }
  }

  @ParameterizedTest
  @CsvSource({"true, sink.uri", "false, sink.type"})
  void aTargetWithoutTraitsCausesOneErrorAndNoException(boolean reportsError, String key) {
    Problems problems = new Problems();
    Section section = new Section("sink", null, problems, new VariableReferences(Map.of()));

    Target target =
        new TargetReader(section, new TargetContext("shop", new Secret(""), false))
            .read(new Incomplete(reportsError));

    assertThat(target.traits().exclusive()).isEmpty();
    assertThat(problems.found()).extracting(ConfigProblem::key).containsExactly(key);
  }
}
