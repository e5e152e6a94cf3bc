package dev.millrace.connect.offsets;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What a connector with a replaced connector's configuration remembers besides its positions. These
 * are further fields of the catch-all task's {@link Pointer}, so the worker stores both or neither.
 * A pointer without them is therefore one of release 1.2 or earlier.
 *
 * @param firstName the name whose offsets have the plain source partitions; see {@link
 *     NamedOffsets}
 * @param textHeartbeatTopic the topic in which such a release has written heartbeats as text; may
 *     be empty
 * @param patternLists the fingerprint of the lists that such a release has read as patterns; empty
 *     if there are none, or the user has edited them
 * @param startTime the configured cluster time to start at; may be empty
 */
public record KeptSettings(
    OffsetName firstName, String textHeartbeatTopic, String patternLists, String startTime) {
  private static final String NAME = "name";
  private static final String IS_DERIVED = "name_is_derived";
  private static final String TEXT_HEARTBEATS = "text_heartbeats";
  private static final String PATTERN_LISTS = "pattern_lists";
  private static final String START_TIME = "start_time";

  /** Reads the fields of a pointer's offset; empty if it lacks them. */
  public static Optional<KeptSettings> in(@Nullable Map<String, ?> offset) {
    if (offset == null || !(offset.get(NAME) instanceof String name)) {
      return Optional.empty();
    }
    return Optional.of(
        new KeptSettings(
            new OffsetName(name, "true".equals(offset.get(IS_DERIVED))),
            Objects.toString(offset.get(TEXT_HEARTBEATS), ""),
            Objects.toString(offset.get(PATTERN_LISTS), ""),
            Objects.toString(offset.get(START_TIME), "")));
  }

  /** Returns the offset of a pointer with these settings. */
  public Map<String, String> addedTo(Map<String, String> pointer) {
    Map<String, String> offset = new HashMap<>(pointer);
    offset.put(NAME, firstName.text());
    offset.put(IS_DERIVED, Boolean.toString(firstName.isDerived()));
    offset.put(TEXT_HEARTBEATS, textHeartbeatTopic);
    offset.put(PATTERN_LISTS, patternLists);
    offset.put(START_TIME, startTime);
    return offset;
  }
}
