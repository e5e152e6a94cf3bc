package dev.millrace.owners;

import dev.millrace.targets.crate.LiveCrate;
import dev.millrace.targets.crate.NeedsCrate;
import org.junit.jupiter.api.AutoClose;

@NeedsCrate
class CrateRemovalTest extends OwnedRemovalCases {
  @AutoClose private final LiveCrate crate = new LiveCrate();

  @Override
  String sink() {
    return "type: crate, url: '%s', schema: %s".formatted(LiveCrate.node(), crate.schema());
  }

  @Override
  void execute(String command) {
    crate.query(command);
  }

  @Override
  boolean hasCommitPoint() {
    return !crate.query("SELECT pipeline FROM " + crate.quoted("millrace_commits")).isEmpty();
  }
}
