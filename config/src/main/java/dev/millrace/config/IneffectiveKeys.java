package dev.millrace.config;

import static dev.millrace.settings.IgnoredSetting.because;
import static dev.millrace.targets.TargetTraits.Flag.CAN_BE_AUDITED;

import dev.millrace.source.PreImage;
import dev.millrace.source.mongo.IgnoredUriParts;

/** Reports the keys of a pipeline that its other settings leave without effect. */
final class IneffectiveKeys {
  private IneffectiveKeys() {}

  /**
   * @param written the source settings as configured, before they were adapted to the target
   */
  static void report(Section section, SourceConfig written, PipelineConfig pipeline) {
    ofSource(section.section("source"), written, pipeline);
    if (!pipeline.copy().isOn()) {
      section.ignored(
          "copy", because("`snapshot` is never", "Remove it, or set `snapshot: initial`"));
    }
    if (section.isMapping("audit") && pipeline.audit().filter(AuditConfig::repair).isEmpty()) {
      section
          .section("audit")
          .ignored(
              "max_deletes",
              because("the audit repairs nothing", "Remove it, or add `repair: true`"));
    }
  }

  private static void ofSource(Section source, SourceConfig written, PipelineConfig pipeline) {
    if (!source.isPresent()) {
      return;
    }
    IgnoredUriParts.of(
            written.uri().reveal(),
            name -> written.database().filter(name::equals).isPresent(),
            written.database().isPresent() ? "source.database" : "source.databases",
            "source.collections")
        .forEach(part -> source.ignored("uri", part));
    if (written.fullDocument() != pipeline.source().fullDocument()) {
      source.ignored(
          "full_document",
          because("this target needs whole documents, so Millrace looks them up", "Remove it"));
    }
    // Only a target that holds current documents can be audited.
    if (written.preImage() == PreImage.WHEN_AVAILABLE
        && pipeline.target().traits().has(CAN_BE_AUDITED)) {
      source.ignored("pre_images", because("this target stores no pre-images", "Remove it"));
    }
    if (!written.secondaries().serveSnapshots()) {
      source.ignored(
          "secondary_tags",
          because("`secondary_reads` is none", "Remove it, or set `secondary_reads: snapshots`"));
    }
  }
}
