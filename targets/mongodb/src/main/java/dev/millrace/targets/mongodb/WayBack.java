package dev.millrace.targets.mongodb;

import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.settings.Secret;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes the configuration that replicates the target's changes after a cut-over back to the
 * source. Both are equal at the cut-over, so it takes no snapshot.
 */
final class WayBack {
  private static final Pattern PASSWORD = Pattern.compile("^([a-z+]+://[^:/@]*:)[^@/]+@");
  private static final Pattern SECRET_OPTION =
      Pattern.compile("(?i)([?&;])(\\w*password|authMechanismProperties)=[^&;]*");

  private final MongoTarget config;
  private final TargetNames names;
  private final Set<String> variables = new LinkedHashSet<>();
  private final Set<String> collections = new TreeSet<>();
  private final Map<String, String> namespaces = new TreeMap<>();

  WayBack(MongoTarget config) {
    this.config = config;
    this.names = new TargetNames(config.namespaces());
  }

  /**
   * Adds a database of the target. The way back follows its new collections too, if it is the copy
   * of a whole database and nothing else.
   *
   * @param moved the source's names of what the database has got
   * @param present the names that it has
   * @param isWhole whether the pipeline follows all collections of a source database
   */
  void add(
      String database, Set<Namespace> moved, Set<Namespace> present, Predicate<String> isWhole) {
    Set<Namespace> copies = moved.stream().map(names::of).collect(Collectors.toSet());
    List<String> origins =
        moved.stream()
            .map(Namespace::database)
            .distinct()
            .filter(
                it -> config.namespaces().getOrDefault(it, it).equals(database) && isWhole.test(it))
            .toList();
    if (origins.size() == 1
        && present.stream()
            .allMatch(it -> copies.contains(it) || it.collection().startsWith("system."))) {
      collections.add(database + ".*");
      if (!origins.getFirst().equals(database)) {
        namespaces.put(database, origins.getFirst());
      }
    } else {
      copies.forEach(it -> collections.add(it.toString()));
    }
    for (Namespace name : moved) {
      if (!new TargetNames(namespaces).of(names.of(name)).equals(name)) {
        namespaces.put(names.of(name).toString(), name.toString());
      }
    }
  }

  /**
   * @param start the target's position after the last change of the cut-over
   */
  String text(String pipeline, Position start) {
    List<String> lines =
        new ArrayList<>(
            List.of("pipelines:", "  - name: " + quoted(pipeline + "-back"), "    source:"));
    lines.add("      uri: " + withoutSecrets(config.uri(), "NEW"));
    lines.addAll(scope());
    lines.add("      start: {token: %s}".formatted(quoted(start.data())));
    lines.addAll(List.of("    sink:", "      type: " + MongoType.NAME));
    lines.add("      uri: " + withoutSecrets(config.source(), "OLD"));
    lines.add("      database: " + quoted(config.database()));
    lines.add("      definitions: true");
    if (!namespaces.isEmpty()) {
      lines.add("      namespaces:");
      namespaces.forEach(
          (from, to) -> lines.add("        %s: %s".formatted(quoted(from), quoted(to))));
    }
    lines.add("    snapshot: never");
    if (!variables.isEmpty()) {
      lines.addFirst(
          "# Set these variables, percent-encoded as in a URI: " + String.join(", ", variables));
    }
    lines.addFirst(
        "# Replicates the changes after the cut-over from the new MongoDB to the old one.");
    return String.join("\n", lines) + "\n";
  }

  /** Prefers one database, for which the user needs fewer privileges. */
  private List<String> scope() {
    List<Namespace> all = collections.stream().map(Namespace::parse).toList();
    if (all.stream().map(Namespace::database).distinct().count() != 1) {
      return List.of("      databases: all", list(collections.stream()));
    }
    String database = "      database: " + quoted(all.getFirst().database());
    return all.getFirst().collection().equals("*")
        ? List.of(database)
        : List.of(database, list(all.stream().map(Namespace::collection)));
  }

  private static String list(Stream<String> names) {
    return names
        .map(WayBack::quoted)
        .collect(Collectors.joining(", ", "      collections: [", "]"));
  }

  private String withoutSecrets(Secret uri, String side) {
    String text = uri.reveal().replace("${", "$${");
    text =
        PASSWORD
            .matcher(text)
            .replaceFirst(found ->
                Matcher.quoteReplacement(found.group(1) + variable(side, "password") + "@"));
    text =
        SECRET_OPTION
            .matcher(text)
            .replaceAll(found ->
                Matcher.quoteReplacement(
                    found.group(1) + found.group(2) + "=" + variable(side, found.group(2))));
    return quoted(text);
  }

  private String variable(String side, String secret) {
    String name =
        side + "_" + secret.replaceAll("(?<=[a-z])(?=[A-Z])", "_").toUpperCase(Locale.ROOT);
    variables.add(name);
    return "${" + name + "}";
  }

  private static String quoted(String text) {
    StringBuilder quoted = new StringBuilder("\"");
    text.chars()
        .forEach(c ->
            quoted.append(
                c == '"' || c == '\\' || Character.isISOControl(c)
                    ? "\\u%04x".formatted(c)
                    : String.valueOf((char) c)));
    return quoted.append('"').toString();
  }
}
