package dev.millrace.targets.crate;

/** As {@link CrateMisfitTest}, with {@code native: false}. */
@NeedsCrate
class ExtendedJsonMisfitTest extends CrateMisfitTest {
  ExtendedJsonMisfitTest() {
    crate.withExtendedJson();
  }
}
