package dev.millrace.cli.common;

import dev.millrace.model.NamePattern;
import dev.millrace.targets.Target;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Divides the values of {@code --set} between the pipeline of collections and that of views. A
 * pipeline would report a setting for the other one's table as a mistake.
 */
final class SettingsSplit {
  private final String database;

  /** The name of each view, with and without its database. */
  private final List<String> views;

  /** The settings whose keys name collections. */
  private final Set<String> mappings = new HashSet<>(Set.of("sink.collections"));

  /**
   * @param target has all the settings
   */
  SettingsSplit(Target target, String database, List<String> views) {
    this.database = database;
    this.views = views.stream().flatMap(it -> Stream.of(it, database + "." + it)).toList();
    mappings.addAll(target.traits().namedCollections().keySet());
    mappings.addAll(target.parts().unusedMappings(Set.of()).keySet());
  }

  boolean concernsCollections(String assignment) {
    return subject(assignment).filter(views::contains).isEmpty();
  }

  boolean concernsViews(String assignment) {
    return subject(assignment)
        .map(it ->
            it.equals(database) || views.stream().anyMatch(view -> NamePattern.matches(it, view)))
        .orElse(true);
  }

  /** The name or pattern that a setting is limited to. */
  private Optional<String> subject(String assignment) {
    String[] key = assignment.replaceFirst("^sink\\.", "").split("=", 2)[0].split("\\.", 2);
    return key.length == 2 && mappings.contains("sink." + key[0])
        ? Optional.of(key[1])
        : Optional.empty();
  }
}
