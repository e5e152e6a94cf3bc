package dev.millrace.embedded;

import dev.millrace.sink.Sink;

/** A target whose own code handles the changes keeps to what every target keeps to. */
class TargetHandlerTest extends HandlerSinkWithoutPositionsTest {
  @Override
  protected Sink openSink() {
    return HandlerSink.of("target", this::handle);
  }
}
