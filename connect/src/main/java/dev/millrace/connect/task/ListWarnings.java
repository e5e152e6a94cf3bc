package dev.millrace.connect.task;

import dev.millrace.connect.plan.PatternReading;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.CopyState;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.source.CopySource;
import dev.millrace.source.internal.NameExpressions;
import dev.millrace.source.mongo.MongoSourceOpener;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.options.Scope;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compares Debezium's include and exclude lists with the collections that MongoDB has. */
final class ListWarnings {
  private static final int MAX_NAMES = 20;

  private ListWarnings() {}

  /**
   * @param source has the lists as regular expressions
   * @param kept the reading that the connector uses instead, if any
   * @param former the reading that the connector gives up at this start, if any
   * @param isTakeover whether the connector starts at Debezium's offset
   */
  static List<Warning> of(
      MongoSourceOptions source,
      Optional<PatternReading> kept,
      Optional<PatternReading> former,
      boolean isTakeover) {
    List<Warning> warnings = new ArrayList<>();
    if (source.scope().expressions().isAll()) {
      return warnings;
    }
    try {
      Set<Namespace> selected = collections(source);
      warnings.addAll(
          kept.map(it -> ofDifferences(selected, collections(it.source(), it.listed())))
              .orElseGet(() -> ofUnusedExpressions(source.scope().expressions(), selected)));
      former
          .map(it -> collections(it.source(), it.listed()))
          .filter(it -> !it.containsAll(selected))
          .ifPresent(it -> warnings.add(newlyPublished(names(selected, it))));
      if (isTakeover) {
        ofPartialMatches(source).ifPresent(warnings::add);
      }
    } catch (MillraceException e) {
      if (!e.failure().code().equals("MR-SOURCE-PRIVILEGE")) {
        throw e;
      }
      // The comparison also lists databases that the connector does not follow. The user needs no
      // role for these, so a refusal must not stop the task.
      warnings.add(
          Warning.of(
                  "MR-CONNECT-LISTS",
                  "the connector may select other collections than Debezium would: the MongoDB user may not list all databases that Debezium's reading of the lists selects")
              .advice("To let the connector compare them, grant the role `readAnyDatabase`"));
    }
    return warnings;
  }

  /**
   * Debezium's manual and its snapshot match the whole name of a database, but its change stream
   * ({@code ChangeStreamPipelineFactory}) also accepts a part. Consumers may rely on that.
   */
  private static Optional<Warning> ofPartialMatches(MongoSourceOptions source) {
    Scope scope = source.scope();
    NameExpressions lists = scope.expressions();
    if (lists.databases().isEmpty()) {
      return Optional.empty();
    }
    Scope wider =
        scope.selecting(
            new NameExpressions(
                lists.databases().stream().map(it -> ".*(?:" + it.pattern() + ").*").toList(),
                texts(lists.excludedDatabases()),
                texts(lists.collections()),
                texts(lists.excludedCollections())));
    Set<Namespace> ofDebezium = collections(source.with(wider, source.range()));
    Set<Namespace> selected =
        ofDebezium.stream().filter(scope::includes).collect(Collectors.toSet());
    return selected.equals(ofDebezium)
        ? Optional.empty()
        : Optional.of(
            Warning.of(
                    "MR-CONNECT-LISTS",
                    "the connector leaves out {}, because `database.include.list` matches only a part of the database's name. Debezium publishes those changes, unless `filters.match.mode` is literal",
                    names(ofDebezium, selected))
                .advice("If consumers need them, add the database to that list"));
  }

  private static List<String> texts(List<Pattern> expressions) {
    return expressions.stream().map(Pattern::pattern).toList();
  }

  private static Set<Namespace> collections(MongoSourceOptions source) {
    return collections(source, source.scope());
  }

  private static Set<Namespace> collections(MongoSourceOptions source, Scope wanted) {
    try (CopySource reader = new MongoSourceOpener(source).copying(CopyState.Edits.NONE)) {
      return reader.existing().stream().filter(wanted::includes).collect(Collectors.toSet());
    }
  }

  private static List<Warning> ofDifferences(Set<Namespace> ofDebezium, Set<Namespace> kept) {
    List<Warning> warnings = new ArrayList<>();
    if (!ofDebezium.containsAll(kept)) {
      warnings.add(
          difference("publishes " + names(kept, ofDebezium) + ", which Debezium would leave out")
              .risk(Warning.Risk.EXPOSES));
    }
    if (!kept.containsAll(ofDebezium)) {
      warnings.add(
          difference("leaves out " + names(ofDebezium, kept) + ", which Debezium would publish"));
    }
    return warnings;
  }

  /**
   * Release 1.2 would refuse the edited lists, for example for {@code log_[0-9]+}. So there is no
   * former selection to compare, and this warning cannot name the collections.
   */
  static Warning ofEditWithoutReading() {
    return afterEdit("can publish collections that Millrace 1.2 has left out");
  }

  private static Warning newlyPublished(String names) {
    return afterEdit("publishes " + names + ", which Millrace 1.2 would leave out");
  }

  private static Warning afterEdit(String effect) {
    return Warning.of(
            "MR-CONNECT-LISTS",
            "the connector {}, because its edited lists are regular expressions",
            effect)
        .advice(
            "If that is not intended, correct the lists, for example `secret*` to `secret.*`, and delete the topics of these collections")
        .risk(Warning.Risk.EXPOSES);
  }

  private static Warning difference(String effect) {
    return Warning.of(
            "MR-CONNECT-LISTS",
            "the connector {}, because it keeps reading its include and exclude lists as Millrace 1.2 did",
            effect)
        .advice(
            "To read them as regular expressions that ignore case, edit one of them, such as `collection.include.list` or `collection.exclude.list`. Then write `.*` for any text, also in the other lists");
  }

  private static String names(Set<Namespace> all, Set<Namespace> without) {
    List<String> names =
        all.stream().filter(it -> !without.contains(it)).sorted().map(Namespace::toString).toList();
    return names.size() <= MAX_NAMES
        ? String.join(", ", names)
        : String.join(", ", names.subList(0, MAX_NAMES))
            + " and "
            + (names.size() - MAX_NAMES)
            + " more";
  }

  private static List<Warning> ofUnusedExpressions(NameExpressions lists, Set<Namespace> selected) {
    return Stream.concat(
            unused(
                "database.include.list",
                lists.databases(),
                selected.stream().map(Namespace::database).toList()),
            unused(
                "collection.include.list",
                lists.collections(),
                selected.stream().map(Namespace::toString).toList()))
        .toList();
  }

  private static Stream<Warning> unused(String key, List<Pattern> list, List<String> names) {
    return list.stream()
        .filter(it -> names.stream().noneMatch(it.asMatchPredicate()))
        .map(it ->
            Warning.of(
                    "MR-SOURCE-ABSENT",
                    "`{}` in `{setting}` selects no existing collection",
                    it.pattern(),
                    key)
                .advice("Check its spelling, and the other lists"));
  }
}
