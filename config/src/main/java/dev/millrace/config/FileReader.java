package dev.millrace.config;

import dev.millrace.model.Nearest;
import dev.millrace.settings.Secret;
import dev.millrace.settings.Values;
import dev.millrace.settings.Words;
import dev.millrace.targets.Target.Exclusive;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Reads a configuration file. */
final class FileReader {
  private final Problems problems = new Problems();
  private final VariableReferences references;
  private final Variables variables;

  /**
   * The HTTP token from the environment. It applies even with a configuration file, so that the
   * file need not contain the secret.
   */
  private final Optional<Secret> tokenFromEnvironment;

  FileReader(Map<String, String> environment) {
    this.references = new VariableReferences(environment);
    this.variables = new Variables(environment, problems);
    this.tokenFromEnvironment = variables.token();
  }

  ConfigResult read(Path file) {
    return read(file, text(file), Optional.of(file));
  }

  /**
   * @param file what messages call the text
   */
  ConfigResult read(Path file, Optional<String> text) {
    return read(file, text, Optional.empty());
  }

  private ConfigResult read(Path file, Optional<String> text, Optional<Path> origin) {
    Section root =
        new Section("", text.map(it -> tree(file, it)).orElse(null), problems, references);
    if (!root.isPresent()) {
      text.ifPresent(it -> reportLookAlikes(file, it));
      return problems.reading(none());
    }
    MillraceConfig config = read(root, origin);
    text.ifPresent(it -> reportLookAlikes(file, it));
    return problems.reading(config);
  }

  MillraceConfig read(Section root) {
    return read(root, Optional.empty());
  }

  private MillraceConfig read(Section root, Optional<Path> origin) {
    HttpConfig http = http(root.section("http"));
    LogConfig log = log(root.section("log"));
    List<PipelineConfig> pipelines = new ArrayList<>();
    List<PipelineDigest> digests = new ArrayList<>();
    for (Section section : root.sections("pipelines")) {
      pipelines.add(problems.ofPipeline(new PipelineReader(section)::read));
      if (problems.found().isEmpty()) {
        digests.add(PipelineDigester.of(pipelines.getLast(), section.scalars()));
      }
    }
    if (!root.has("pipelines") || root.sections("pipelines").isEmpty()) {
      root.fault("pipelines", "nothing", "a list with at least one pipeline");
    }
    reportDuplicates(pipelines);
    Optional<ClusterConfig> cluster =
        ClusterReader.read(root.section("cluster"), variables, pipelines);
    root.finish();
    return new MillraceConfig(
        pipelines, cluster, http, log, List.of(), List.of(), new ConfigOrigin(origin, digests));
  }

  private Optional<String> text(Path file) {
    byte[] bytes;
    try {
      bytes = SavedText.bytesOf(file, SavedText.MAX_CONFIG_MIB);
    } catch (SavedText.TooLargeException e) {
      problems.add(
          file.toString(),
          "a file larger than " + SavedText.MAX_CONFIG_MIB + " MiB",
          "a configuration file of at most this size");
      return Optional.empty();
    } catch (IOException e) {
      problems.add(
          file.toString(),
          Files.isDirectory(file)
              ? "a directory"
              : Files.exists(file) ? "a file that Millrace may not read" : "no such file",
          "a configuration file" + similar(file));
      return Optional.empty();
    }
    try {
      return Optional.of(SavedText.of(bytes));
    } catch (IOException e) {
      problems.add(
          file.toString(),
          "text that is %s, first in line %d"
              .formatted(SavedText.UNREADABLE, SavedText.firstUnreadableLine(bytes)),
          "a file saved as UTF-8");
      return Optional.empty();
    }
  }

  /**
   * Finds an existing file that the user may have meant, such as {@code .yml} for {@code .yaml}.
   */
  private static String similar(Path file) {
    Path folder = Optional.ofNullable(file.toAbsolutePath().getParent()).orElse(file);
    Path name = file.getFileName();
    if (name == null || Files.exists(file)) {
      return "";
    }
    try (Stream<Path> all = Files.list(folder)) {
      List<String> names =
          all.map(it -> String.valueOf(it.getFileName()))
              .filter(it -> it.endsWith(".yaml") || it.endsWith(".yml"))
              .toList();
      return Nearest.to(name.toString(), names)
          .map(near -> "; did you mean " + file.resolveSibling(near) + "?")
          .orElse("");
    } catch (IOException | UncheckedIOException e) {
      return "";
    }
  }

  /**
   * If the file has errors, also reports characters that only look like YAML syntax, because they
   * may be the cause.
   */
  private void reportLookAlikes(Path file, String text) {
    if (!problems.found().isEmpty()) {
      SavedText.lookAlikes(text)
          .forEach(it -> problems.add(file + ", line " + it.line(), it.found(), it.expected()));
    }
  }

  private @Nullable JsonNode tree(Path file, String text) {
    try {
      return YamlTree.read(text);
    } catch (YamlException e) {
      e.report(file.toString(), problems);
      return null;
    }
  }

  private static MillraceConfig none() {
    return new MillraceConfig(
        List.of(),
        Optional.empty(),
        new HttpConfig(HttpConfig.LOOPBACK, HttpConfig.DEFAULT_PORT),
        LogConfig.DEFAULT,
        List.of());
  }

  private HttpConfig http(Section section) {
    HttpConfig http =
        new HttpConfig(
            section
                .text("host", "an address of this machine, such as 127.0.0.1 or 0.0.0.0")
                .orElse(HttpConfig.LOOPBACK),
            section.value("port", Values.ports(), Values.PORT).orElse(HttpConfig.DEFAULT_PORT),
            section.secret("token", Values::token, Values.TOKEN).or(() -> tokenFromEnvironment),
            HttpsConfig.read(section),
            section.has("token")
                ? section.fileOf("token")
                : variables.fileOf(HttpConfig.TOKEN_VARIABLE));
    section.finish();
    return http;
  }

  private static LogConfig log(Section section) {
    LogConfig log =
        new LogConfig(
            Words.of(LogConfig.Format.class).in(section, "format").orElse(LogConfig.Format.TEXT),
            Words.of(LogConfig.Level.class).in(section, "level").orElse(LogConfig.Level.INFO));
    section.finish();
    return log;
  }

  /**
   * Reports pipelines that have the same name, or the same exclusive destination, such as a stream.
   */
  private void reportDuplicates(List<PipelineConfig> pipelines) {
    Set<String> names = new HashSet<>();
    Set<String> targets = new HashSet<>();
    for (int i = 0; i < pipelines.size(); i++) {
      PipelineConfig pipeline = pipelines.get(i);
      String at = "pipelines[" + i + "].";
      if (!pipeline.name().isEmpty() && !names.add(pipeline.name())) {
        problems.add(
            at + "name",
            Section.quoted(pipeline.name()) + ", which another pipeline already has",
            "a unique name");
      }
      Optional<Exclusive> exclusive = pipeline.target().traits().exclusive();
      if (exclusive.isPresent()
          && !targets.add(pipeline.target().type() + exclusive.get().place())) {
        problems.add(
            at + "sink." + exclusive.get().setting(),
            "a %s to which another pipeline already writes".formatted(exclusive.get().kind()),
            "a separate %s for each pipeline".formatted(exclusive.get().kind()));
      }
    }
  }
}
