package dev.millrace.settings;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.Finding;

/**
 * A valid setting, or a part of one, that has no effect. None of the texts contains a secret.
 *
 * @param part the ignored part, such as one option of a URI; empty for the whole setting
 * @param reason the clause that follows "because" in the warning
 * @param remedy what to type, as a sentence without its period
 */
public record IgnoredSetting(String part, String reason, String remedy) {
  public static final String CODE = "MR-SETTING-IGNORED";

  /** Describes a setting that is ignored as a whole. */
  public static IgnoredSetting because(String reason, String remedy) {
    return new IgnoredSetting("", reason, remedy);
  }

  /** The warning for the key or variable that has this setting. */
  public Finding at(String key) {
    return Warning.of(
            CODE,
            "{}`{setting}` has no effect, because {}",
            part.isEmpty() ? "" : part + " in ",
            key,
            reason)
        .advice("{}", remedy)
        .finding();
  }
}
