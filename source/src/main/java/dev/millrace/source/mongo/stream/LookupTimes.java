package dev.millrace.source.mongo.stream;

import dev.millrace.model.ClusterTime;
import dev.millrace.source.FullDocument;
import dev.millrace.source.internal.exact.DocumentTimes;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.mongo.connection.ServerFacts;
import dev.millrace.source.mongo.lookup.DocumentLookup;

/**
 * Lets the engine choose and learn the times of a replica set's lookups.
 *
 * @param useImages makes the stream ask for post-images
 */
record LookupTimes(MongoSource.Context context, DocumentLookup lookup, Runnable useImages)
    implements DocumentTimes {
  @Override
  public void begin(long newest) {
    if (newest == ClusterTime.NONE) {
      skipToPresent();
    } else if (ClusterTime.isAfter(newest, context.facts().now().getValue())) {
      // A source that was restored may not have reached that time, and would reject each read.
      long present = present();
      lookup.readPastFrom(ClusterTime.isAfter(newest, present) ? present : newest);
    } else {
      lookup.readPastFrom(newest);
    }
    // A stream that prefers post-images looks for them itself.
    if (context.options().fullDocument() == FullDocument.LOOKUP
        && !context.options().rules().prefersImages()
        && MongoFailures.translating(
            "looking for collections with post-images",
            new StoredImages(context, /* assumed= */ false)::exist)) {
      useImages.run();
    }
  }

  @Override
  public void skipToPresent() {
    lookup.readPastFrom(present());
  }

  @Override
  public long newest() {
    return lookup.newest();
  }

  @Override
  public boolean isNewestNear() {
    return lookup.isNewestNear();
  }

  private long present() {
    return MongoFailures.translating(
            "reading the cluster time", () -> ServerFacts.newest(context.client()))
        .getValue();
  }
}
