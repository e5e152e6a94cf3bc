package dev.millrace.cli.deadletters;

import dev.millrace.deadletters.DeadLetter;
import java.util.ArrayList;
import java.util.List;

/** Formats dead letters for a terminal. */
final class DeadLetterText {
  private static final int WIDEST_ID = 60;

  private DeadLetterText() {}

  static List<List<String>> table(List<DeadLetter> letters) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("COLLECTION", "ID", "AT", "CODE", "REASON"));
    for (DeadLetter letter : letters) {
      rows.add(
          row(
              letter.namespace().toString(),
              letter.id(),
              letter.at(),
              letter.code(),
              letter.reason()));
    }
    return rows;
  }

  static List<String> row(String collection, String id, String at, String code, String reason) {
    return List.of(plain(collection), abbreviated(plain(id)), at, code, plain(reason));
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
