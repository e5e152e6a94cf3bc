package dev.millrace.examples;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * What users have: Millrace installed in a Maven repository and in a folder. The repository is one
 * of this build; all but Millrace in it are links into the user's, so that nothing is downloaded
 * twice.
 */
final class Installation {
  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  private static final Path REPOSITORY = Path.of("target/repository").toAbsolutePath();
  private static final String VERSION = System.getProperty("version");

  private final Path folder;

  /**
   * @param folder an empty one, outside of the source
   */
  Installation(Path folder) throws IOException {
    this.folder = folder;
    link(Path.of(System.getProperty("maven.repository")), REPOSITORY, "dev", "millrace");
    install("millrace-parent", ROOT.resolve("pom.xml"), ".pom");
    for (String module : List.of("base", "contracts", "source", "engine", "library", "writer")) {
      String artifact = module.equals("library") ? "millrace-core" : "millrace-" + module;
      Path built = ROOT.resolve(module);
      install(artifact, built.resolve("pom.xml"), ".pom");
      install(artifact, built.resolve("target/" + artifact + "-" + VERSION + ".jar"), ".jar");
    }
    copy(ROOT.resolve("millrace"), folder.resolve("millrace"));
    copy(ROOT.resolve(".mvn/find-jdk.sh"), folder.resolve(".mvn/find-jdk.sh"));
    copy(
        ROOT.resolve("service/target/millrace.jar"), folder.resolve("service/target/millrace.jar"));
  }

  private static void link(Path from, Path to, String... except) throws IOException {
    Files.createDirectories(to);
    if (!Files.isDirectory(from)) {
      return;
    }
    try (Stream<Path> entries = Files.list(from)) {
      for (Path entry : entries.toList()) {
        Path link = to.resolve(entry.getFileName());
        if (!entry.endsWith(except[0])) {
          if (Files.notExists(link, LinkOption.NOFOLLOW_LINKS)) {
            Files.createSymbolicLink(link, entry);
          }
        } else if (except.length > 1) {
          link(entry, link, Arrays.copyOfRange(except, 1, except.length));
        }
      }
    }
  }

  private static void install(String artifact, Path file, String ending) throws IOException {
    Path place = REPOSITORY.resolve("dev/millrace").resolve(artifact).resolve(VERSION);
    copy(file, place.resolve(artifact + "-" + VERSION + ending));
  }

  private static void copy(Path from, Path to) throws IOException {
    Files.createDirectories(to.getParent());
    Files.copy(from, to, StandardCopyOption.COPY_ATTRIBUTES, StandardCopyOption.REPLACE_EXISTING);
  }

  /** Copies an example to where it knows nothing of this build. */
  Path project(String example) throws IOException {
    Path source = Path.of(example).toAbsolutePath();
    Path project = folder.resolve("projects").resolve(example);
    try (Stream<Path> files = Files.walk(source)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (!file.startsWith(source.resolve("target"))) {
          copy(file, project.resolve(source.relativize(file)));
        }
      }
    }
    return project;
  }

  /** {@code mvn package}. */
  void build(Path project) throws IOException {
    String maven = Path.of(System.getProperty("maven.home"), "bin", "mvn").toString();
    List<String> command =
        List.of(maven, "-q", "-B", "-Dmaven.repo.local=" + REPOSITORY, "package");
    try (Program building = new Program(project, command)) {
      assertThat(building.awaitExit()).as(building::output).isZero();
    }
  }

  /** {@code ./millrace}. */
  Program millrace(String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of("./millrace"));
    command.addAll(List.of(arguments));
    return new Program(folder, command);
  }
}
