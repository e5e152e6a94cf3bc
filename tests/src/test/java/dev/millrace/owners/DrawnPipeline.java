package dev.millrace.owners;

import static dev.millrace.owners.DrawnSource.COLLECTIONS;
import static dev.millrace.owners.DrawnSource.VIEW;
import static dev.millrace.owners.DrawnSource.VIEWED;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * The settings of a pipeline of {@link MistakesTest}.
 *
 * @param tables the collections that it selects, or the view
 */
record DrawnPipeline(String name, DrawnSource source, List<String> tables) {
  static final List<String> NAMES = List.of("a", "b", "c");

  static DrawnPipeline ofCollections(String name, DrawnSource source, Random random) {
    List<String> all = new ArrayList<>(COLLECTIONS);
    Collections.shuffle(all, random);
    return new DrawnPipeline(name, source, all.subList(0, 1 + random.nextInt(all.size())));
  }

  DrawnPipeline withoutSelection() {
    return new DrawnPipeline(name, source, COLLECTIONS);
  }

  /** A collection that no other pipeline selects. Its table shows how far this one has come. */
  String marker() {
    return markerOf(name);
  }

  static String markerOf(String name) {
    return "marker_" + name;
  }

  String yaml(String sink) {
    return "{name: %s, source: {uri: '%s', %s}, sink: {%s}}"
        .formatted(name, source.uri, selection(), sink);
  }

  private String selection() {
    if (tables.contains(VIEW)) {
      return "views: [%s, {name: %s, on: %s, pipeline: [{$project: {label: 1}}]}]"
          .formatted(marker(), VIEW, VIEWED);
    }
    if (tables.containsAll(COLLECTIONS)) {
      // Without a list, the pipeline also sees views and the temporary collections of $out.
      return "exclude: "
          + NAMES.stream().filter(it -> !it.equals(name)).map(DrawnPipeline::markerOf).toList();
    }
    return "collections: [%s, %s, %s]"
        .formatted(marker(), DrawnSource.OCCUPIED, String.join(", ", tables));
  }

  @Override
  public String toString() {
    return "%s (%s of %s)".formatted(name, String.join(", ", tables), source.name);
  }
}
