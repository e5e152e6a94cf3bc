package dev.millrace.owners;

import dev.millrace.targets.crate.LiveCrate;
import dev.millrace.targets.crate.NeedsCrate;
import java.util.List;
import org.junit.jupiter.api.AutoClose;

@NeedsCrate
class CrateOccupiedTableTest extends OccupiedTableCases {
  @AutoClose private final LiveCrate crate = new LiveCrate();

  @Override
  String sink() {
    return "type: crate, url: '%s', schema: %s".formatted(LiveCrate.node(), crate.schema());
  }

  @Override
  void plant(String table) {
    crate.query(
        "CREATE TABLE %s (oid TEXT PRIMARY KEY, data OBJECT)".formatted(crate.quoted(table)));
    crate.query(
        "INSERT INTO %s VALUES ('1', {note = 'only here'}), ('100', {note = 'only here'})"
            .formatted(crate.quoted(table)));
  }

  @Override
  List<String> planted(String table) {
    crate.query("REFRESH TABLE " + crate.quoted(table));
    return crate.query("SELECT * FROM %s ORDER BY oid".formatted(crate.quoted(table))).stream()
        .map(Object::toString)
        .toList();
  }
}
