package dev.millrace.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.lab.Lab;
import dev.millrace.lab.Ports;
import dev.millrace.settings.Setting;
import dev.millrace.sink.Sink;
import dev.millrace.targets.Target;
import dev.millrace.targets.TargetTraits;
import dev.millrace.targets.TargetType;
import dev.millrace.targets.TargetTypes;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Repository;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The architecture page shows the traits and parts of each target and of its sink. A part that a
 * target no longer hands out would end a protection without an error, so this guards data.
 */
@NeedsServers
@GuardsData
class AbilitiesTableTest {
  private static final Path PAGE = Repository.root().resolve("docs/development/architecture.md");
  private static final String HEADER = "| Trait or part |";
  private static final Pattern ABILITY = Pattern.compile("`(\\w+)`");

  /** The settings that change an ability, each with a value that does. */
  private static final Map<String, String> VARIANTS =
      Map.of(
          "soft_deletes", "soft_deletes: true",
          "on_drop", "on_drop: keep",
          "table", "table: everything",
          "collections", "collections: {orders: {history: true}}",
          "catalog", "catalog: {type: rest, uri: 'http://127.0.0.1:%d'}".formatted(Ports.free()),
          "value", "value: document",
          "topic", "topic: everything",
          "definitions", "definitions: true");

  @TempDir Path folder;

  /** Write the cells again after a change: {@code ./try AbilitiesTableTest -Dwrite.docs}. */
  @Test
  void theTableHasWhatEachTargetDeclares() throws IOException {
    List<String> lines = new ArrayList<>(Repository.read(PAGE).lines().toList());
    int header =
        lines.indexOf(lines.stream().filter(it -> it.startsWith(HEADER)).findFirst().orElseThrow());
    List<String> titles = cells(lines.get(header)).stream().skip(2).toList();
    assertThat(titles)
        .containsExactlyInAnyOrderElementsOf(
            TargetTypes.all().stream().map(TargetType::name).toList());
    List<Map<String, String>> columns =
        titles.stream().map(it -> column(TargetTypes.named(it).orElseThrow())).toList();

    Set<String> shown = new TreeSet<>();
    for (int at = header + 2; lines.get(at).startsWith("|"); at++) {
      List<String> row = new ArrayList<>(cells(lines.get(at)).subList(0, 2));
      Matcher ability = ABILITY.matcher(row.getFirst());
      if (ability.matches()) {
        shown.add(ability.group(1));
        columns.forEach(it -> row.add(it.getOrDefault(ability.group(1), "")));
        lines.set(at, ("| " + String.join(" | ", row) + " |").replace("  ", " "));
      }
    }
    if (System.getProperty("write.docs") != null) {
      Files.write(PAGE, lines);
    }

    assertThat(shown)
        .as("the rows of the table")
        .containsExactlyInAnyOrderElementsOf(
            columns.stream().flatMap(it -> it.keySet().stream()).distinct().toList());
    assertThat(Repository.read(PAGE).lines())
        .as("`./try AbilitiesTableTest -Dwrite.docs` writes the cells again")
        .containsExactlyElementsOf(lines);
  }

  private static List<String> cells(String row) {
    return Stream.of(row.substring(1).split("\\|")).map(String::strip).toList();
  }

  /** Returns the cell of each ability that the target has with any of the settings. */
  private Map<String, String> column(TargetType type) {
    Set<String> usual = abilities(type, "");
    Map<String, String> cells = new HashMap<>();
    usual.forEach(it -> cells.put(it, "yes"));
    for (Setting<?> setting : type.settings()) {
      String key = setting.key();
      // Iceberg has the key, but no histories.
      if (VARIANTS.containsKey(key)
          && !(type.name().equals("iceberg") && key.equals("collections"))) {
        Set<String> changed = abilities(type, ", " + VARIANTS.get(key));
        changed.stream()
            .filter(it -> !usual.contains(it))
            .forEach(it -> cells.put(it, "`" + key + "`"));
        usual.stream()
            .filter(it -> !changed.contains(it))
            .forEach(it -> cells.put(it, "unless `" + key + "`"));
      }
    }
    return cells;
  }

  private Set<String> abilities(TargetType type, String settings) {
    Target target = configured("type: " + type.name() + address(type.name()) + settings);
    TargetTraits traits = target.traits();
    Set<String> all = new HashSet<>();
    traits.flags().forEach(it -> all.add(it.name()));
    traits.histories().ifPresent(_ -> all.add("histories"));
    traits.exclusive().ifPresent(_ -> all.add("exclusive"));
    traits.againstSeveralInstances().ifPresent(_ -> all.add("againstSeveralInstances"));
    if (traits.commitDelay().isPositive()) {
      all.add("commitDelay");
    }
    target.parts().types().forEach(it -> all.add(it.getSimpleName()));
    try (Sink sink = target.open("shop")) {
      sink.traits().flags().forEach(it -> all.add(it.name()));
      if (sink.traits().batchInterval().isPositive()) {
        all.add("batchInterval");
      }
      sink.parts().types().forEach(it -> all.add(it.getSimpleName()));
    }
    return all;
  }

  /** Only the sinks of PostgreSQL, Kafka and NATS need a server to be opened. */
  private String address(String type) {
    int port = Ports.free();
    return switch (type) {
      case "postgres" -> ", url: '%s'".formatted(Lab.postgres().uri());
      case "nats" -> ", urls: '%s'".formatted(Lab.nats().url());
      case "sqlite" -> ", file: '%s'".formatted(folder.resolve("shop.db"));
      case "iceberg" -> ", warehouse: '%s'".formatted(folder.resolve("lake"));
      case "kafka" -> ", servers: '%s'".formatted(Lab.kafka().address());
      case "mongodb" -> ", uri: 'mongodb://127.0.0.1:%d'".formatted(port);
      case "crate", "opensearch" -> ", url: '%s://127.0.0.1:%d'".formatted(type, port);
      default -> "";
    };
  }

  private Target configured(String sink) {
    String yaml =
        "pipelines: [{name: shop, source: {uri: 'mongodb://127.0.0.1:%d/shop', collections: [orders]}, sink: {%s}}]"
            .formatted(Ports.free(), sink);
    try {
      Path file = Files.writeString(folder.resolve("millrace.yaml"), yaml);
      return switch (new ConfigReader(Map.of()).file(file)) {
        case ConfigResult.Valid valid -> valid.config().pipelines().getFirst().target();
        case ConfigResult.Faulty faulty -> throw new AssertionError(faulty.problems().toString());
      };
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
