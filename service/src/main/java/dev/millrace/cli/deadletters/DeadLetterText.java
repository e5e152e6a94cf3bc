package dev.millrace.cli.deadletters;

import dev.millrace.api.DeadLetterInfo;
import java.util.ArrayList;
import java.util.List;

/** Formats dead letters for a terminal. */
final class DeadLetterText {
  private static final int WIDEST_ID = 60;

  private DeadLetterText() {}

  static List<List<String>> table(List<DeadLetterInfo> deadLetters) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("COLLECTION", "ID", "AT", "CODE", "REASON"));
    for (DeadLetterInfo it : deadLetters) {
      String id = abbreviated(plain(it.id().orElse("")));
      rows.add(List.of(plain(it.collection()), id, it.at(), it.code(), plain(it.reason())));
    }
    return rows;
  }

  /** Replaces control characters, so that document content cannot control the terminal. */
  static String plain(String text) {
    return text.codePoints()
        .map(c -> Character.isISOControl(c) ? ' ' : c)
        .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
        .toString();
  }

  private static String abbreviated(String id) {
    return id.length() <= WIDEST_ID ? id : id.substring(0, WIDEST_ID - 1) + "…";
  }
}
