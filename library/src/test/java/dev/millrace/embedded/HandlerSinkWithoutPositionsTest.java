package dev.millrace.embedded;

import java.util.EnumSet;
import java.util.Set;

/** A program that stores the documents alone: Millrace stores the position. */
class HandlerSinkWithoutPositionsTest extends HandlerSinkTest {
  @Override
  HandlerThread newHandler() {
    return new HandlerThread("test", this::handle, null);
  }

  @Override
  protected Set<Trait> lacks() {
    Set<Trait> lacks = EnumSet.copyOf(super.lacks());
    lacks.add(Trait.KEEPS_POSITION);
    return lacks;
  }
}
