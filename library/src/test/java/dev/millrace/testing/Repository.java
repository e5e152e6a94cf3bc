package dev.millrace.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The files of this checkout, for tests that read them. */
public final class Repository {
  private static final Pattern MODULE = Pattern.compile("<module>([^<]+)</module>");

  private Repository() {}

  /** The folder with the README. Maven runs tests in their module's folder. */
  public static Path root() {
    return Path.of("..").toAbsolutePath().normalize();
  }

  /** The folders of all Maven modules. */
  public static List<String> modules() {
    return MODULE
        .matcher(read(root().resolve("pom.xml")))
        .results()
        .map(module -> module.group(1))
        .toList();
  }

  public static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The program's Java sources, without tests. */
  public static List<Path> sources() {
    return modules().stream()
        .filter(module -> !module.equals("bench"))
        .flatMap(module -> files(root().resolve(module).resolve("src/main/java"), ".java").stream())
        .toList();
  }

  /** The manual: the README, all pages under docs, and the page and design of each module. */
  public static List<Path> manual() {
    return Stream.of(
            Stream.of("README.md", "CHANGELOG.md", "CONTRIBUTING.md", "SECURITY.md")
                .map(root()::resolve),
            files(root().resolve("docs"), ".md").stream(),
            files(root().resolve("connect/docs"), ".md").stream(),
            modules().stream()
                .map(root()::resolve)
                .flatMap(module -> Stream.of("README.md", "DESIGN.md").map(module::resolve))
                .filter(Files::exists))
        .flatMap(pages -> pages)
        .toList();
  }

  public static List<Path> files(Path folder, String ending) {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> all = Files.walk(folder)) {
      return all.filter(file -> file.toString().endsWith(ending)).sorted().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
