package dev.millrace.internal.advice;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Alike {@link Notice notices} as one text above a table. The table's headings stand in the text
 * for the values that differ, so nothing is lost:
 *
 * <pre>
 * field FIELD lacks COUNT values. Run `millrace tables upgrade --retype shop.users.FIELD`
 *   FIELD  COUNT
 *   age    12
 *   phone  3
 *   zip    40
 * </pre>
 *
 * @param headings empty for a single notice
 * @param rows one for each notice; empty for a single notice
 */
public record NoticeGroup(String text, List<String> headings, List<List<String>> rows) {
  /** A table would hardly shorten two notices, and their commands would need editing. */
  private static final int MIN_ROWS = 3;

  /**
   * Groups the texts, each with its code if it has one. A group stands where its first text was.
   */
  public static List<NoticeGroup> of(List<String> texts) {
    List<Notice> notices = texts.stream().distinct().map(Notice::new).toList();
    Map<List<String>, List<Notice>> byWording = new LinkedHashMap<>();
    notices.forEach(
        it -> byWording.computeIfAbsent(it.wording(), any -> new ArrayList<>()).add(it));
    List<NoticeGroup> groups = new ArrayList<>();
    for (Notice notice : notices) {
      List<Notice> alike = byWording.getOrDefault(notice.wording(), List.of());
      if (alike.size() < MIN_ROWS) {
        groups.add(new NoticeGroup(notice.text(), List.of(), List.of()));
      } else if (notice.equals(alike.getFirst())) {
        groups.add(merge(alike));
      }
    }
    return groups;
  }

  private static NoticeGroup merge(List<Notice> alike) {
    Map<String, List<String>> columns = new LinkedHashMap<>();
    List<Notice.Value> places = alike.getFirst().values();
    StringBuilder text = new StringBuilder(wordsAt(0, alike));
    for (int i = 0; i < places.size(); i++) {
      int place = i;
      List<String> values = alike.stream().map(it -> it.values().get(place).text()).toList();
      text.append(
              express(values, columns)
                  .orElseGet(() -> addColumn(places.get(place).kind(), values, columns)))
          .append(wordsAt(place + 1, alike));
    }
    return new NoticeGroup(
        text.toString(),
        List.copyOf(columns.keySet()),
        IntStream.range(0, alike.size())
            .mapToObj(row -> columns.values().stream().map(it -> it.get(row)).toList())
            .toList());
  }

  /** Prefers the plural. */
  private static String wordsAt(int place, List<Notice> alike) {
    return alike.stream()
        .map(it -> it.words().get(place))
        .max(Comparator.comparingInt(String::length))
        .orElseThrow();
  }

  private static String addColumn(
      String kind, List<String> values, Map<String, List<String>> columns) {
    String heading = kind;
    for (int n = 2; columns.containsKey(heading); n++) {
      heading = kind + n;
    }
    columns.put(heading, values);
    return heading;
  }

  /** Returns one text for all values that needs no new column, such as {@code shop.TABLE.FIELD}. */
  private static Optional<String> express(List<String> values, Map<String, List<String>> columns) {
    if (values.stream().allMatch(values.getFirst()::equals)) {
      return Optional.of(values.getFirst());
    }
    for (var column : columns.entrySet()) {
      if (column.getValue().equals(values)) {
        return Optional.of(column.getKey());
      }
    }
    List<List<String>> endings = new ArrayList<>(columns.values());
    endings.add(values.stream().map(it -> it.substring(it.lastIndexOf('.') + 1)).toList());
    for (List<String> ends : endings) {
      List<String> starts =
          IntStream.range(0, values.size())
              .filter(i -> values.get(i).endsWith("." + ends.get(i)))
              .mapToObj(
                  i -> values.get(i).substring(0, values.get(i).lastIndexOf("." + ends.get(i))))
              .toList();
      if (starts.size() == values.size()) {
        return express(starts, columns)
            .flatMap(start -> express(ends, columns).map(end -> start + "." + end));
      }
    }
    return Optional.empty();
  }
}
