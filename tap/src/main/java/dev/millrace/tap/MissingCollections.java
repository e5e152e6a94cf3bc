package dev.millrace.tap;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The selected streams whose collections do not exist. The server may be the wrong one, or may have
 * lost its data, so the target may have the last copy. Therefore only a drop in the change stream
 * empties the table of such a stream. Not thread-safe.
 */
final class MissingCollections {
  private static final String CODE = "MR-TAP-MISSING";

  private final TapContext context;
  private final List<TapStream> selected;
  private final Set<TapStream> missing = new HashSet<>();

  private MissingCollections(TapContext context, List<TapStream> selected) {
    this.context = context;
    this.selected = selected;
  }

  static MissingCollections among(TapContext context, List<TapStream> selected)
      throws InterruptedException {
    MissingCollections found = new MissingCollections(context, selected);
    for (TapStream stream : selected) {
      found.check(stream);
    }
    return found;
  }

  /** Asks MongoDB, and returns whether the collection is missing. */
  boolean check(TapStream stream) throws InterruptedException {
    if (context.retries().answer(() -> context.isMissing(stream))) {
      add(stream);
      return true;
    }
    missing.remove(stream);
    return false;
  }

  void add(TapStream stream) {
    if (!missing.add(stream)) {
      return;
    }
    Warning.of(
            CODE,
            "{collection}: the collection does not exist. The target keeps its rows, unless a change stream reports the drop",
            stream.namespace())
        .advice("Correct the server in the config, or deselect the stream in the catalog")
        .log(MissingCollections.class);
    if (context.state().has(stream)) {
      // The next collection of this name has other documents, so no read can resume in it.
      context.state().forgetIds(stream);
    }
  }

  boolean contains(TapStream stream) {
    return missing.contains(stream);
  }

  /** Whether the run leaves the stream out: it has no collection, and no changes to read. */
  boolean skips(TapStream stream) {
    return missing.contains(stream) && !hasChangesToRead(stream);
  }

  /**
   * A change stream refuses the position of another deployment, and reports a drop. But a position
   * of tap-mongodb names no deployment, so a wrong server would accept it and then replace it.
   */
  private boolean hasChangesToRead(TapStream stream) {
    TapState state = context.state();
    return stream.method() == TapStream.Method.LOG_BASED
        && state.has(stream)
        && state.place(stream).isPresent()
        && !(state.isOfTapMongodb(stream) && missing.containsAll(selected));
  }

  /**
   * Writes a state and fails, if all selected collections are missing, and the target has rows of
   * one that no change stream accounts for.
   *
   * @throws MillraceException in that case
   */
  void requireAny() throws InterruptedException {
    TapState state = context.state();
    String loaded =
        selected.stream()
            .filter(it -> skips(it) && state.has(it) && state.version(it).isPresent())
            .map(it -> it.namespace().toString())
            .collect(Collectors.joining(", "));
    if (loaded.isEmpty() || !missing.containsAll(selected)) {
      return;
    }
    // A following tap may have seen one of them return since.
    for (TapStream stream : selected) {
      if (!skips(stream) && !check(stream)) {
        return;
      }
    }
    context.messages().state(state);
    throw Failure.fatal(
        CODE,
        "none of the selected collections exists, although the state shows that earlier runs have loaded %s. The target keeps these rows"
            .formatted(loaded));
  }
}
