package dev.millrace.targets.crate;

/** As {@link CrateSinkTest}, with {@code native: false}. */
@NeedsCrate
class ExtendedJsonSinkTest extends CrateSinkTest {
  ExtendedJsonSinkTest() {
    crate.withExtendedJson();
  }
}
