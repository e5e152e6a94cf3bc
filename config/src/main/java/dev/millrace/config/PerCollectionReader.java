package dev.millrace.config;

import dev.millrace.model.NamePattern;
import dev.millrace.source.Subset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Reads the filters and projections of a pipeline and of its single collections. A collection gets
 * each setting from the narrowest name or pattern that has it, or else from the pipeline.
 */
final class PerCollectionReader {
  private static final String FILTER = "filter";
  private static final String PROJECTION = "projection";

  private final Section source;
  private final Section section;
  private final List<String> followed;
  private final Optional<String> database;
  private final List<Entry> entries = new ArrayList<>();

  /**
   * @param key the name as it is written
   * @param pattern the same without the pipeline's database
   */
  private record Entry(String key, String pattern, Section settings, Subset subset) {
    boolean covers(Entry other) {
      return NamePattern.matches(pattern, other.pattern);
    }
  }

  /**
   * @param followed names and patterns of the pipeline's collections; empty for all
   * @param database empty if the pipeline follows several databases
   */
  PerCollectionReader(Section source, List<String> followed, Optional<String> database) {
    this.source = source;
    this.section = source.section("per_collection");
    this.followed = CollectionNames.withAndWithoutDatabase(followed, database);
    this.database = database;
  }

  Subset read() {
    Subset common = new SubsetReader(source).read();
    section.keys().forEach(this::readEntry);
    // Sort the rules, so that reordering them in the file does not change the stored fingerprint.
    List<Entry> narrowestFirst =
        entries.stream()
            .sorted(
                Comparator.comparingLong(this::timesCovered)
                    .reversed()
                    .thenComparing(Entry::pattern))
            .toList();
    List<Subset.Rule> rules = new ArrayList<>();
    for (Entry entry : narrowestFirst) {
      List<Entry> covering = narrowestFirst.stream().filter(it -> it.covers(entry)).toList();
      Subset subset =
          new Subset(
              first(covering, FILTER).orElse(common).filter(),
              first(covering, PROJECTION).orElse(common).projection());
      CollectionNames.meanings(entry.key(), database)
          .forEach(name ->
              rules.add(new Subset.Rule(database.map(it -> it + "." + name).orElse(name), subset)));
    }
    return new Subset(common.filter(), common.projection(), rules);
  }

  private long timesCovered(Entry entry) {
    return entries.stream().filter(it -> it.covers(entry)).count();
  }

  private static Optional<Subset> first(List<Entry> entries, String setting) {
    return entries.stream().filter(it -> it.settings().has(setting)).map(Entry::subset).findFirst();
  }

  private void readEntry(String key) {
    Section settings = section.section(key);
    Entry entry =
        new Entry(
            key,
            CollectionNames.withoutDatabase(key, database),
            settings,
            new SubsetReader(settings).read());
    settings.finish();
    if (!CollectionNames.isValid(key, database.isEmpty())) {
      section.fault(key, "an invalid name", CollectionNames.expected(database.isEmpty()));
    } else if (section.isBlank(key)) {
      section.fault(key, "nothing", "a mapping with filter, projection or both");
    } else if (!followed.isEmpty()
        && followed.stream()
            .noneMatch(it -> NamePattern.meet(it, key) || NamePattern.meet(it, entry.pattern()))) {
      section.fault(
          key, "a collection that source.collections does not contain", "one that it contains");
    }
    entries.stream()
        .filter(it ->
            NamePattern.meet(it.pattern(), entry.pattern()) && it.covers(entry) == entry.covers(it))
        .findFirst()
        .ifPresent(other ->
            section.fault(
                key,
                "a name that can match the same collection as " + other.key(),
                "names that do not overlap, or of which one is narrower, as orders_eu_* is than orders_*"));
    entries.add(entry);
  }
}
