package dev.millrace.config;

import static dev.millrace.targets.TargetTraits.Flag.CAN_BE_AUDITED;
import static dev.millrace.targets.TargetTraits.Flag.MIRRORS_DOCUMENTS;
import static dev.millrace.targets.TargetTraits.Flag.NEEDS_DOCUMENTS;

import dev.millrace.internal.log.Warning;
import dev.millrace.settings.InvalidSettingException;
import dev.millrace.settings.Setting;
import dev.millrace.sink.Sink;
import dev.millrace.targets.Target;
import dev.millrace.targets.TargetContext;
import dev.millrace.targets.TargetParts;
import dev.millrace.targets.TargetTraits;
import dev.millrace.targets.TargetType;
import dev.millrace.targets.TargetTypes;
import java.util.List;
import java.util.Optional;

/** Reads the target of one pipeline, by the settings that its type declares. */
final class TargetReader {
  private static final String CURRENT_PLUGIN =
      "a target for this version of Millrace. To update a plugin, see docs/guides/upgrade.md#plugins";

  private final Section section;
  private final TargetContext pipeline;

  TargetReader(Section section, TargetContext pipeline) {
    this.section = section;
    this.pipeline = pipeline;
  }

  /** Stands in for a target whose configuration has errors, so that the rest is checked too. */
  private record Unreadable() implements Target {
    @Override
    public String type() {
      return "";
    }

    @Override
    public Sink open(String pipeline) {
      throw inUse();
    }

    @Override
    public TargetParts parts() {
      return TargetParts.NONE.withPositions(_ -> {
        throw inUse();
      });
    }

    private static IllegalStateException inUse() {
      return new IllegalStateException("a configuration with errors is in use");
    }

    @Override
    public TargetTraits traits() {
      return TargetTraits.USUAL.without(NEEDS_DOCUMENTS).with(MIRRORS_DOCUMENTS, CAN_BE_AUDITED);
    }
  }

  Target read() {
    Optional<TargetType> type =
        section.isPresent()
            ? section.required("type", TargetTypes::named, TargetTypes.expected())
            : Optional.empty();
    if (type.isEmpty()) {
      return new Unreadable();
    }
    Target target = read(type.get());
    // Distinguish a key of another target type from a misspelt one.
    section.finish(
        TargetTypes.all().stream()
            .flatMap(each -> each.settings().stream())
            .map(Setting::key)
            .toList());
    return target;
  }

  Target read(TargetType type) {
    try {
      Target target = type.configure(section, pipeline);
      List<String> removed = RemovedMethods.neededBy(target);
      if (removed.isEmpty()) {
        return withTraits(target);
      }
      section.fault(
          "type",
          "%s, whose plugin needs what this version of Millrace no longer has: %s"
              .formatted(type.name(), String.join("; ", removed)),
          CURRENT_PLUGIN);
      return new Unreadable();
    } catch (InvalidSettingException reported) {
      return new Unreadable();
    } catch (RuntimeException | LinkageError e) {
      Warning.of("MR-PLUGIN", "the target {} cannot be configured", type.name())
          .log(TargetReader.class, e);
      section.fault("type", "%s, which failed: %s".formatted(type.name(), e), CURRENT_PLUGIN);
      return new Unreadable();
    } finally {
      // Read every setting, even after an invalid one, so that the user sees all errors at once.
      List<Setting<?>> all = type.settings();
      all.forEach(section::find);
    }
  }

  /**
   * The traits depend on all settings, so a target whose settings have errors may fail to compute
   * them.
   */
  private Target withTraits(Target target) {
    try {
      target.traits();
      return target;
    } catch (RuntimeException e) {
      if (section.hasErrorsInFile()) {
        return new Unreadable();
      }
      throw e;
    }
  }
}
