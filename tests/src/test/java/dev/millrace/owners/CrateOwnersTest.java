package dev.millrace.owners;

import dev.millrace.targets.crate.LiveCrate;
import dev.millrace.targets.crate.NeedsCrate;
import org.junit.jupiter.api.AutoClose;

/** The owners of tables in CrateDB. */
@NeedsCrate
class CrateOwnersTest extends StorageOwnerCases {
  @AutoClose private final LiveCrate crate = new LiveCrate();

  @Override
  String sink() {
    return "type: crate, url: '%s', schema: %s".formatted(LiveCrate.node(), crate.schema());
  }

  @Override
  void forgetOwners() {
    crate.query("DROP TABLE " + crate.quoted("millrace_owners"));
  }
}
