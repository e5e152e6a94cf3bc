package dev.millrace.tap;

import dev.millrace.internal.log.Warning;
import java.util.List;

/**
 * Chooses the kind of each stream's schema if the config does not. Full schemas have other types
 * and names, so a stream that a target may already have keeps the kind that it had.
 */
final class SchemaChoice {
  private SchemaChoice() {}

  static List<TapStream> of(Describing describing, TapState state, List<TapStream> streams) {
    if (describing == Describing.ALWAYS || describing == Describing.NEVER) {
      return streams;
    }
    List<TapStream> chosen =
        streams.stream().map(it -> keepsPartialSchema(state, it) ? it.undescribed() : it).toList();
    // A target that has confirmed a state of the stream can load it without a described key.
    warnOfKeys(chosen.stream().filter(it -> lacksKey(it) && !state.wasEmitted(it)).toList());
    return chosen;
  }

  /** The state has priority over the catalog, because Meltano discovers again at each run. */
  private static boolean keepsPartialSchema(TapState state, TapStream stream) {
    return !state.hasColumns(stream) && (state.wasEmitted(stream) || DeclaredSchema.exists(stream));
  }

  private static boolean lacksKey(TapStream stream) {
    return !stream.fields().described() && DeclaredSchema.lacksType(stream, "_id");
  }

  private static void warnOfKeys(List<TapStream> streams) {
    if (!streams.isEmpty()) {
      Warning.of(
              "MR-TAP-FIELDS",
              "{stream}{}: a target that creates tables will fail or lack columns, because the schema describes only some fields, and not the key _id",
              streams.getFirst().id(),
              streams.size() > 1 ? " and " + (streams.size() - 1) + " more" : "")
          .advice(
              "For such a target, set describe_all_fields: true in the config. For others, false ends this warning")
          .log(SchemaChoice.class);
    }
  }
}
