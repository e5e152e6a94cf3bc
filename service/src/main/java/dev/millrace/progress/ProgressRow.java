package dev.millrace.progress;

import java.util.List;
import java.util.OptionalInt;

/**
 * A line that a terminal redraws.
 *
 * @param name any text, also a user's
 * @param percent how full the bar is; empty for a line without a bar
 * @param figures ASCII texts, the most important first; an unknown figure is empty
 */
public record ProgressRow(String name, OptionalInt percent, List<String> figures) {
  public ProgressRow(String name, List<String> figures) {
    this(name, OptionalInt.empty(), figures);
  }

  String figure(int index) {
    return index < figures.size() ? figures.get(index) : "";
  }
}
