package dev.millrace.internal.log;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
      if (column.stream().allMatch(part.text()::equals)) {
        text.append(part.text());
      } else if (part.isValue()) {
        headingsByColumn.putIfAbsent(column, unused(part.general(), headingsByColumn.values()));
        text.append(headingsByColumn.get(column));
      } else {
        text.append(part.general());
      }
    }
    return new RemarkGroup(
        text.toString(),
        text.toString(),
        List.copyOf(headingsByColumn.values()),
        IntStream.range(0, alike.size())
            .mapToObj(row -> headingsByColumn.keySet().stream().map(it -> it.get(row)).toList())
            .toList());
  }

  private static String unused(String wanted, Collection<String> taken) {
    String heading = wanted;
    for (int n = 2; taken.contains(heading); n++) {
      heading = wanted + n;
    }
    return heading;
  }
}
