package dev.millrace.conformance;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import tools.jackson.databind.json.JsonMapper;

final class TestFiles {
  /** The bundled files. They are named here, because resources cannot be listed. */
  static final List<String> BUNDLED =
      List.of(
          "insert.yml",
          "update.yml",
          "delete.yml",
          "find-and-modify.yml",
          "bulk-write.yml",
          "command-construction.yml",
          "login.yml");

  private TestFiles() {}

  /** Reads the tests of one file. */
  interface Format {
    /**
     * @throws Fields.NotUnderstood if the test uses an unsupported feature
     */
    Case read(Fields test);
  }

  /** The cases of the bundled files. */
  static List<Trial> bundled() {
    return BUNDLED.stream().flatMap(name -> trials(name, text(name)).stream()).toList();
  }

  private static String text(String resource) {
    try (InputStream in = TestFiles.class.getResourceAsStream(resource)) {
      if (in == null) {
        throw new IllegalStateException("missing resource " + resource);
      }
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The cases of all files below a folder. A file that exists as YAML and as JSON counts once. */
  static List<Trial> in(Path folder) {
    Map<String, Path> files = new TreeMap<>();
    try (Stream<Path> all = Files.walk(folder)) {
      all.sorted()
          .filter(file -> file.toString().matches(".*\\.(json|ya?ml)"))
          .forEach(file -> files.putIfAbsent(file.toString().replaceFirst("\\.\\w+$", ""), file));
      List<Trial> trials = new ArrayList<>();
      for (Path file : files.values()) {
        trials.addAll(trials(folder.relativize(file).toString(), Files.readString(file)));
      }
      return trials;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Reads only the names and requirements of a file's tests. The rest is read when a test runs, so
   * that a test that does not apply is skipped even if it uses an unsupported feature.
   *
   * @param name of the file, whose ending says whether it is JSON
   */
  static List<Trial> trials(String name, String text) {
    Requirements requirements = Requirements.NONE;
    try {
      Fields file =
          new Fields(name, name.endsWith(".json") ? BsonDocument.parse(text) : yaml(text));
      requirements =
          isUnified(file) ? UnifiedFormat.requirements(file) : LegacyFormat.requirements(file);
      List<Trial> trials = new ArrayList<>();
      for (BsonDocument test : file.documents("tests")) {
        trials.add(trial(file, requirements, new Fields("test", test)));
      }
      if (trials.isEmpty()) {
        throw new Fields.NotUnderstood("a file without tests");
      }
      return trials;
    } catch (RuntimeException e) {
      // Each parser has its own exceptions, and all have a useful message.
      return List.of(Trial.unreadable(name, "(the file)", requirements, e));
    }
  }

  private static boolean isUnified(Fields file) {
    return file.has("schemaVersion");
  }

  private static Trial trial(Fields file, Requirements ofFile, Fields test) {
    String name = test.text("description");
    try {
      Requirements all = isUnified(file) ? ofFile.and(UnifiedFormat.requirements(test)) : ofFile;
      return new Trial(
          file.of(), name, all, deployment -> CaseRun.run(read(file, test), deployment));
    } catch (RuntimeException e) {
      return Trial.unreadable(file.of(), name, ofFile, e);
    }
  }

  private static Case read(Fields file, Fields test) {
    Format format = isUnified(file) ? new UnifiedFormat(file) : new LegacyFormat(file);
    Case read = format.read(test);
    test.finish();
    return read;
  }

  /**
   * Parses YAML by way of JSON, so that Extended JSON works. Jackson's YAML parser would not
   * resolve aliases.
   */
  private static BsonDocument yaml(String text) {
    LoadSettings aliases =
        LoadSettings.builder().setMaxAliasesForCollections(Integer.MAX_VALUE).build();
    Object tree = new Load(aliases).loadFromString(text);
    return BsonDocument.parse(JsonMapper.shared().writeValueAsString(tree));
  }
}
