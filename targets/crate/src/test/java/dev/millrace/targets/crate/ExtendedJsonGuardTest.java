package dev.millrace.targets.crate;

/** As {@link CrateGuardTest}, with {@code native: false}. */
@NeedsCrate
class ExtendedJsonGuardTest extends CrateGuardTest {
  ExtendedJsonGuardTest() {
    crate.withExtendedJson();
  }
}
