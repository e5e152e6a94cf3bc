package dev.millrace.health;

import dev.millrace.internal.log.Phrase;
import dev.millrace.internal.log.Remark;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * {@linkplain Phrase Alike} remarks as one text above a table. The table's headings stand in the
 * text for the values that differ, so nothing is lost:
 *
 * <pre>
 * field FIELD lacks COUNT values. Run `millrace tables upgrade --retype shop.users.FIELD`
 *   FIELD  COUNT
 *   age    12
 *   phone  3
 *   zip    40
 * </pre>
 *
 * @param shortText the text without the advice, if the group directly above gives it
 * @param headings empty for a single remark
 * @param rows one for each remark; empty for a single remark
 */
public record RemarkGroup(
    String text, String shortText, List<String> headings, List<List<String>> rows) {
  /** A table would hardly shorten two remarks, and their commands would need editing. */
  private static final int MIN_ROWS = 3;

  /** A group stands where its first remark was. */
  public static List<RemarkGroup> of(List<Remark> remarks) {
    List<Remark> distinct = remarks.stream().distinct().toList();
    Map<List<String>, List<Remark>> byWording =
        distinct.stream().collect(Collectors.groupingBy(it -> it.whole().wording()));
    List<RemarkGroup> groups = new ArrayList<>();
    Remark above = Remark.plain("");
    for (Remark remark : distinct) {
      List<String> wording = remark.whole().wording();
      List<Remark> alike = byWording.getOrDefault(wording, List.of());
      if (alike.size() < MIN_ROWS) {
        Remark shown = wording.equals(above.whole().wording()) ? remark.after(above) : remark;
        groups.add(new RemarkGroup(remark.toString(), shown.toString(), List.of(), List.of()));
      } else if (remark.equals(alike.getFirst())) {
        groups.add(merge(alike.stream().map(it -> it.whole().parts()).toList()));
      }
      above = remark;
    }
    return groups;
  }

  private static RemarkGroup merge(List<List<Phrase.Part>> alike) {
    Map<List<String>, String> headingsByColumn = new LinkedHashMap<>();
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < alike.getFirst().size(); i++) {
      int place = i;
      Phrase.Part part = alike.getFirst().get(place);
      List<String> column = alike.stream().map(it -> it.get(place).text()).toList();
      Optional<String> known = fromHeadings(column, headingsByColumn);
      if (known.isEmpty() && part.isValue()) {
        headingsByColumn.put(column, unused(part.general(), headingsByColumn.values()));
      }
      text.append(known.orElseGet(() -> headingsByColumn.getOrDefault(column, part.general())));
    }
    return new RemarkGroup(
        text.toString(),
        text.toString(),
        List.copyOf(headingsByColumn.values()),
        IntStream.range(0, alike.size())
            .mapToObj(row -> headingsByColumn.keySet().stream().map(it -> it.get(row)).toList())
            .toList());
  }

  /**
   * Tries to describe the values of all rows with the table's existing headings, so that they need
   * no column of their own. With a column TABLE of {@code a} and {@code b}, the values {@code
   * shop.a.zip} and {@code shop.b.zip} become {@code shop.TABLE.zip}.
   */
  private static Optional<String> fromHeadings(
      List<String> values, Map<List<String>, String> headingsByColumn) {
    String first = values.getFirst();
    if (values.stream().allMatch(first::equals)) {
      return Optional.of(first);
    }
    if (headingsByColumn.containsKey(values)) {
      return Optional.of(headingsByColumn.get(values));
    }
    Map<List<String>, String> endings = new LinkedHashMap<>(headingsByColumn);
    String lastStep = first.substring(first.lastIndexOf('.') + 1);
    endings.put(Collections.nCopies(values.size(), lastStep), lastStep);
    return endings.entrySet().stream()
        .flatMap(ending ->
            without(ending.getKey(), values)
                .flatMap(starts -> fromHeadings(starts, headingsByColumn))
                .map(start -> start + "." + ending.getValue())
                .stream())
        .findFirst();
  }

  /**
   * Cuts each row's ending, with the dot before it, from that row's value: {@code shop.a} without
   * {@code a} is {@code shop}. Returns empty if any value does not have its ending.
   */
  private static Optional<List<String>> without(List<String> endings, List<String> values) {
    List<String> starts = new ArrayList<>();
    for (int row = 0; row < values.size(); row++) {
      String value = values.get(row);
      if (!value.endsWith("." + endings.get(row))) {
        return Optional.empty();
      }
      starts.add(value.substring(0, value.length() - endings.get(row).length() - 1));
    }
    return Optional.of(starts);
  }

  private static String unused(String wanted, Collection<String> taken) {
    String heading = wanted;
    for (int n = 2; taken.contains(heading); n++) {
      heading = wanted + n;
    }
    return heading;
  }
}
