package dev.millrace.cli.common;

import dev.millrace.config.ConfigDraft;
import dev.millrace.config.ConfigProblem;
import dev.millrace.internal.advice.Shell;
import dev.millrace.model.NamePattern;
import dev.millrace.model.Namespace;
import dev.millrace.source.PrivateFields.Field;
import dev.millrace.source.PrivateFields.Treatment;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options that become {@code source.private} of a pipeline. */
public final class PrivateOptions {
  /** Other users of a machine can read a command line, so no option takes the key. */
  public static final String KEY_VARIABLE = "HASH_KEY";

  @Option(
      names = FieldArgument.MASK,
      paramLabel = "FIELD",
      split = FieldArgument.COMMA,
      splitSynopsisLabel = ",",
      description =
          "Replace the values of these fields with ***. Write email or address.city for all collections, and users:email for one; * in that name matches any text. Repeat the option in every later command. Default: none.")
  private List<String> masked = new ArrayList<>();

  @Option(
      names = FieldArgument.HASH,
      paramLabel = "FIELD",
      split = FieldArgument.COMMA,
      splitSynopsisLabel = ",",
      description =
          "As --mask, but replace the values with keyed hashes, which you can still join. The variable HASH_KEY must have a secret of at least 16 characters. Default: none.")
  private List<String> hashed = new ArrayList<>();

  @Option(
      names = FieldArgument.OMIT,
      paramLabel = "FIELD",
      split = FieldArgument.COMMA,
      splitSynopsisLabel = ",",
      description =
          "As --mask, but remove the fields, also from the column `document`. Default: none.")
  private List<String> omitted = new ArrayList<>();

  @Option(
      names = "--as-written",
      paramLabel = "NAME",
      split = ",",
      description =
          "Deliver a collection that Millrace would hold back, because a name in --mask, --hash, --omit or --exclude seems misspelt, or the collection was renamed. Give the name from the message, also in every later copy. Default: none.")
  private List<String> asWritten = new ArrayList<>();

  private List<String> values(Treatment treatment) {
    return switch (treatment) {
      case MASK -> masked;
      case HASH -> hashed;
      case EXCLUDE -> omitted;
    };
  }

  private List<Field> rules() {
    return Stream.of(Treatment.values())
        .flatMap(
            treatment -> values(treatment).stream().map(it -> FieldArgument.parse(it, treatment)))
        .distinct()
        .toList();
  }

  /** Returns the options with only the rules for the collection names that the test accepts. */
  PrivateOptions only(Predicate<String> collections) {
    PrivateOptions part = new PrivateOptions();
    part.asWritten.addAll(asWritten);
    for (Treatment treatment : Treatment.values()) {
      values(treatment).stream()
          .filter(it -> collections.test(FieldArgument.parse(it, treatment).collections()))
          .forEach(part.values(treatment)::add);
    }
    return part;
  }

  /** Whether a rule needs the hash key, and the environment lacks it. */
  boolean lacksKey(Map<String, String> environment) {
    return !hashed.isEmpty() && environment.getOrDefault(KEY_VARIABLE, "").isEmpty();
  }

  /** The names and patterns of collections in the rules. */
  List<String> collections() {
    return rules().stream().map(Field::collections).toList();
  }

  /**
   * Adds the rules to the draft's last pipeline. The draft gets only the name of the key.
   *
   * @param inFile converts the name of a collection to the form that the file needs
   */
  void writeTo(ConfigDraft draft, Map<String, String> environment, UnaryOperator<String> inFile) {
    Map<List<String>, List<String>> paths = new LinkedHashMap<>();
    for (Field rule : rules()) {
      List<String> key = new ArrayList<>(List.of("source", "private"));
      if (!rule.collections().equals(FieldArgument.ALL)) {
        key.addAll(List.of("collections", inFile.apply(rule.collections())));
      }
      key.add(rule.treatment().name().toLowerCase(Locale.ROOT));
      paths.computeIfAbsent(key, any -> new ArrayList<>()).add(rule.path());
    }
    paths.forEach(draft::set);
    if (!asWritten.isEmpty()) {
      draft.set(List.of("source", "private", "as_written"), asWritten);
    }
    if (lacksKey(environment)) {
      throw CommandFailure.usage(
          "--hash needs a secret key, and the variable %1$s is not set: export %1$s='...' with at least 16 random characters. Keep the key, because every later command needs the same one"
              .formatted(KEY_VARIABLE));
    }
    if (!hashed.isEmpty()) {
      draft.setVariable("source.private.hash_key", KEY_VARIABLE);
    }
  }

  /**
   * Explains the first new rule such as {@code users.email} or {@code shop.users.email} that begins
   * with the name of a collection or database. If the user has meant that, the rule hides nothing.
   *
   * @param earlier the rules of the last run. A collection that was created since then must not
   *     make them ambiguous
   */
  Optional<String> ambiguity(
      Set<Namespace> copied, boolean hasSeveralDatabases, List<Field> earlier) {
    List<Namespace> sorted = copied.stream().sorted().toList();
    for (Treatment treatment : Treatment.values()) {
      for (String value : values(treatment)) {
        Field rule = FieldArgument.parse(value, treatment);
        if (FieldArgument.namesCollection(value) || earlier.contains(rule)) {
          continue;
        }
        String path = rule.path();
        String first = path.split("\\.", 2)[0];
        for (Namespace it : sorted) {
          String qualified = first + "." + it.collection();
          if (path.startsWith(it.collection() + ".")) {
            return Optional.of(
                explain(rule, value, it.collection(), "collection", it.collection()));
          }
          if (path.startsWith(qualified + ".") && NamePattern.matches(first, it.database())) {
            return Optional.of(
                explain(
                    rule,
                    value,
                    qualified,
                    "collection",
                    hasSeveralDatabases ? qualified : it.collection()));
          }
        }
        if (hasSeveralDatabases
            && !first.equals(path)
            && sorted.stream().anyMatch(it -> NamePattern.matches(first, it.database()))) {
          return Optional.of(explain(rule, value, first, "database", first + ".*"));
        }
      }
    }
    return Optional.empty();
  }

  /**
   * @param name the beginning of the rule's path, which is also the name of a {@code kind}
   * @param collections how a rule names that
   */
  private static String explain(
      Field rule, String value, String name, String kind, String collections) {
    return "%s %s is ambiguous, because %s is a %s. For a field of that %s, write %s. For a nested field in all collections, write %s"
        .formatted(
            FieldArgument.optionOf(rule.treatment()),
            rule.path(),
            name,
            kind,
            kind,
            Shell.word(collections + ":" + rule.path().substring(name.length() + 1)),
            Shell.word(FieldArgument.ALL + ":" + value.strip()));
  }

  /** Words an error below {@code source.private} for a user who has given options. */
  static ConfigProblem asArgument(String key, ConfigProblem problem) {
    return new ConfigProblem(
        argumentOf(key),
        problem
            .found()
            .replace("source.collections", "--collections")
            .replaceFirst(" in (mask|hash)$", " in --$1")
            .replaceFirst(" in exclude$", " in --omit"),
        problem.expected().replace(", such as \"${HASH_KEY}\"", ""));
  }

  private static String argumentOf(String key) {
    if (key.endsWith(".as_written")) {
      return "--as-written";
    }
    if (key.endsWith(".hash_key")) {
      return "the variable " + KEY_VARIABLE;
    }
    return Stream.of(Treatment.values())
        .filter(it -> key.endsWith("." + it.name().toLowerCase(Locale.ROOT)))
        .map(FieldArgument::optionOf)
        .findFirst()
        .orElse(
            key.replaceFirst(
                "^source\\.private\\.collections\\.", "--mask, --hash or --omit for "));
  }
}
