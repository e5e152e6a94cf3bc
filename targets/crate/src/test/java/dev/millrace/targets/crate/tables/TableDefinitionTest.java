package dev.millrace.targets.crate.tables;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.targets.crate.values.Names;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class TableDefinitionTest {
  private static final List<String> PIECES =
      List.of("a", "\"", "'", "(", ")", ",", " ", "OBJECT(STRICT)", "\\");

  @Test
  void findsThePolicyOfEachObjectWhateverNamesAndTextsContain() {
    for (int seed = 0; seed < 300; seed++) {
      Map<List<String>, String> policies = new HashMap<>();
      String sql =
          "CREATE TABLE \"doc\".\"t\" (%s, PRIMARY KEY (\"a\", \"b\")) WITH (\"x.y\" = 1, z = ')')"
              .formatted(columns(new Random(seed), List.of(), policies));
      assertThat(new TableDefinition(sql).objectPolicies()).as(sql).isEqualTo(policies);
    }
  }

  private static String columns(
      Random random, List<String> parent, Map<List<String>, String> policies) {
    List<String> columns = new ArrayList<>();
    for (int i = random.nextInt(3); i >= 0; i--) {
      List<String> path = new ArrayList<>(parent);
      path.add(piece(random) + i + piece(random));
      String type = "VARCHAR(20) DEFAULT '%s'".formatted(piece(random).replace("'", "''"));
      if (path.size() < 4 && random.nextBoolean()) {
        String policy = List.of("DYNAMIC", "STRICT", "IGNORED").get(random.nextInt(3));
        policies.put(path, policy.toLowerCase(Locale.ROOT));
        type = "OBJECT(%s) AS (%s)".formatted(policy, columns(random, path, policies));
        type = random.nextBoolean() ? type : "ARRAY(%s)".formatted(type);
      }
      columns.add(Names.quoted(path.getLast()) + " " + type);
    }
    return String.join(",\n", columns);
  }

  private static String piece(Random random) {
    return PIECES.get(random.nextInt(PIECES.size()));
  }
}
