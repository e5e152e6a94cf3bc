package dev.millrace.cli.run;

import dev.millrace.lab.QuickJvm;
import dev.millrace.testing.Repository;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The real launcher in a folder, as a package installs it, with the classes of this test run. */
final class Installation implements AutoCloseable {
  private final Path folder;
  private final List<Process> started = new ArrayList<>();

  Installation(Path folder, Class<?> main) throws IOException {
    this.folder = folder;
    Path lib = Files.createDirectories(folder.resolve("lib"));
    Files.copy(Repository.root().resolve("millrace"), folder.resolve("millrace"));
    Files.copy(Repository.root().resolve(".mvn/find-jdk.sh"), lib.resolve("find-jdk.sh"));
    Manifest manifest = manifestOf(main);
    manifest
        .getMainAttributes()
        .put(
            Attributes.Name.CLASS_PATH,
            Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(entry -> Path.of(entry).toUri().toString())
                .collect(Collectors.joining(" ")));
    new JarOutputStream(Files.newOutputStream(lib.resolve("millrace.jar")), manifest).close();
  }

  private static Manifest manifestOf(Class<?> main) {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest.getMainAttributes().put(Attributes.Name.MAIN_CLASS, main.getName());
    return manifest;
  }

  /** Puts the classes into the jar, because a JVM archives no classes from folders. */
  void keepOnly(Class<?> main, Class<?>... used) throws IOException {
    List<Class<?>> classes = new ArrayList<>(List.of(main));
    Stream.of(used).forEach(it -> classes.addAll(List.of(it.getNestMembers())));
    Path file = folder.resolve("lib/millrace.jar");
    try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(file), manifestOf(main))) {
      for (Class<?> each : classes) {
        String name = each.getName().replace('.', '/') + ".class";
        try (InputStream code = each.getResourceAsStream("/" + name)) {
          jar.putNextEntry(new JarEntry(name));
          code.transferTo(jar);
        }
      }
    }
  }

  Process start(String javaOptions, String... arguments) throws IOException {
    return start(Map.of("JAVA_OPTS", String.join(" ", QuickJvm.flags(javaOptions))), arguments);
  }

  Process start(Map<String, String> variables, String... arguments) throws IOException {
    return launch(variables, command(arguments));
  }

  List<String> command(String... arguments) {
    List<String> command = new ArrayList<>(List.of("bash", folder.resolve("millrace").toString()));
    command.addAll(List.of(arguments));
    return command;
  }

  /** Starts any program with the environment and the output files of the launcher. */
  Process launch(Map<String, String> variables, List<String> command) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectOutput(folder.resolve("stdout").toFile())
            .redirectError(folder.resolve("stderr").toFile());
    // Without a home, the launcher writes neither a class archive nor state.
    builder.environment().keySet().retainAll(List.of("PATH"));
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().putAll(variables);
    started.add(builder.start());
    return started.getLast();
  }

  /** Lets the launcher look for its control group in this folder. */
  void useControlGroups(Path groups) throws IOException {
    Path launcher = folder.resolve("millrace");
    Files.writeString(
        launcher, Files.readString(launcher).replace("/sys/fs/cgroup", "'" + groups + "'"));
  }

  String stdout() throws IOException {
    // A running program may have written half a character, which Files.readString rejects.
    return new String(Files.readAllBytes(folder.resolve("stdout")), StandardCharsets.UTF_8);
  }

  String stderr() throws IOException {
    return Files.readString(folder.resolve("stderr"));
  }

  @Override
  public void close() {
    started.forEach(process -> process.destroyForcibly().onExit().join());
  }
}
