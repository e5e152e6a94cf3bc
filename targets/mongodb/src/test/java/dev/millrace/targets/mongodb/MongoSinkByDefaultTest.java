package dev.millrace.targets.mongodb;

import dev.millrace.sink.Sink;
import dev.millrace.testing.NeedsServers;

/** The same contract, for a sink that also follows the source's definitions. */
@NeedsServers
class MongoSinkByDefaultTest extends MongoSinkTest {
  @Override
  protected Sink openSink() {
    return place.byDefault().open(context("test"));
  }
}
