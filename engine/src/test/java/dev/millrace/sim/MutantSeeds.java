package dev.millrace.sim;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;

/**
 * For each mutant, the seed that found it last time. A change of the engine can make a seed stale.
 * That only costs time, because the test then tries all others.
 */
final class MutantSeeds {
  static final String HOW_TO_WRITE = "./try SimulatorTest -Dwrite.seeds";

  private static final Path FILE = Path.of("src/test/resources/mutant-seeds.txt");

  private MutantSeeds() {}

  static Map<Mutant, Integer> read() throws IOException {
    Map<Mutant, Integer> seeds = new EnumMap<>(Mutant.class);
    Properties stored = new Properties();
    stored.load(new StringReader(Files.readString(FILE)));
    for (Mutant mutant : Mutant.values()) {
      if (stored.containsKey(mutant.name())) {
        seeds.put(mutant, Integer.valueOf(stored.getProperty(mutant.name())));
      }
    }
    return seeds;
  }

  static void write(Map<Mutant, Integer> seeds) throws IOException {
    Files.writeString(
        FILE,
        seeds.entrySet().stream()
            .map(it -> it.getKey().name() + " " + it.getValue() + "\n")
            .collect(Collectors.joining("", "# Written by " + HOW_TO_WRITE + "\n", "")));
  }
}
