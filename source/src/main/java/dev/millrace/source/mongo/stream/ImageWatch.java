package dev.millrace.source.mongo.stream;

import dev.millrace.source.mongo.protocol.RawReply;

/**
 * Tells a stream when to begin asking for post-images: at its start, or before the event that gives
 * the first collection some. It answers true at most once. One thread uses it.
 */
final class ImageWatch {
  private final StoredImages images;
  private State state;

  private enum State {
    NEW,
    WATCHING,
    ENDED
  }

  /**
   * @param isWanted false for a stream that does not choose post-images by itself
   */
  ImageWatch(MongoSource.Context context, boolean isWanted) {
    this.images = new StoredImages(context, /* assumed= */ true);
    this.state = isWanted ? State.NEW : State.ENDED;
  }

  /** Call it when the stream is open, so that images that are enabled later have an event. */
  boolean findsImagesAtStart() {
    return state == State.NEW && endIf(images.exist());
  }

  boolean findsImagesIn(RawReply reply) {
    return state == State.WATCHING && endIf(images.beginIn(reply));
  }

  private boolean endIf(boolean isFound) {
    state = isFound ? State.ENDED : State.WATCHING;
    return isFound;
  }
}
