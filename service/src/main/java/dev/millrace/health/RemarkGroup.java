package dev.millrace.health;

import dev.millrace.internal.log.Phrase;
import dev.millrace.internal.log.Remark;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * {@linkplain Phrase Alike} remarks as the first one's text above a table. The table has the values
 * in which the remarks differ, so nothing is lost:
 *
 * <pre>
 * field age lacks 12 values. Run `millrace tables upgrade --retype shop.users.age`
 *   FIELD  COUNT
 *   age    12
 *   phone  3
 *   zip    40
 * </pre>
 *
 * @param shortText the text without the advice, if the group directly above gives it
 * @param headings empty for a single remark
 * @param rows one for each remark, including the first; empty for a single remark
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
        groups.add(merge(alike));
      }
      above = remark;
    }
    return groups;
  }

  private static RemarkGroup merge(List<Remark> alike) {
    List<List<Phrase.Part>> parts = alike.stream().map(it -> it.whole().parts()).toList();
    List<String> headings = new ArrayList<>();
    List<List<String>> columns = new ArrayList<>();
    for (int i = 0; i < parts.getFirst().size(); i++) {
      int place = i;
      Phrase.Part part = parts.getFirst().get(place);
      List<String> column = parts.stream().map(it -> it.get(place).text()).toList();
      if (part.isValue() && !followFrom(columns, column)) {
        headings.add(unused(part.general(), headings));
        columns.add(column);
      }
    }
    String text = alike.getFirst().toString();
    return new RemarkGroup(
        text,
        text,
        List.copyOf(headings),
        IntStream.range(0, alike.size())
            .mapToObj(row -> columns.stream().map(it -> it.get(row)).toList())
            .toList());
  }

  /**
   * Whether a reader can derive the values from the table's columns, so that they need no column of
   * their own. The values {@code shop.a.zip} and {@code shop.b.zip} follow from a column with
   * {@code a} and {@code b}.
   */
  private static boolean followFrom(List<List<String>> columns, List<String> values) {
    String first = values.getFirst();
    if (values.stream().allMatch(first::equals) || columns.contains(values)) {
      return true;
    }
    List<List<String>> endings = new ArrayList<>(columns);
    endings.add(Collections.nCopies(values.size(), first.substring(first.lastIndexOf('.') + 1)));
    return endings.stream()
        .flatMap(ending -> without(ending, values).stream())
        .anyMatch(starts -> followFrom(columns, starts));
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
