package dev.millrace.internal.advice;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A warning or an error, split into its wording and its values: the names and figures. Notices with
 * the same wording are <em>alike</em>, so a person needs their advice only once.
 *
 * <p>The split needs only the text, because notices also come from plugins and other processes. A
 * value that is not recognized counts as wording, and its notice is then shown separately.
 */
public final class Notice {
  /** The word after one of these is a name. */
  private static final Set<String> NOUNS =
      Set.of(
          "collection", "column", "field", "index", "pipeline", "table", "topic", "type", "view");

  private static final String NUMBER = "\\d++(?:[,.]\\d++)*+";

  /** Codes and scripts for mongosh are wording. A script must stay ready to be pasted. */
  private static final Pattern TOKEN =
      Pattern.compile(
          String.join(
              "|",
              "(?<fixed>MR-[-A-Z\\d]++|db\\.\\w++\\(.*+)",
              "(?<quoted>(?<!\\w)(?:(?:'[^']*+'|\\\\')++|\"[^\"]*+\"))",
              "(?<list>(?<= \\()\\w++(?:, \\w++)*+(?=\\)))",
              "(?<number>" + NUMBER + "(?![-\\w]))",
              "[^\\s`'\"(),;:]*[^\\s`'\"(),;:.]"));

  private static final Pattern SIGN_OF_NAME = Pattern.compile("[._\\d]");
  private static final Pattern PLURAL = Pattern.compile("^( [a-z]+)s\\b");
  private static final String COUNT = "COUNT";

  private final String text;
  private final List<String> words = new ArrayList<>();
  private final List<Value> values = new ArrayList<>();

  /**
   * @param kind what the value is, as the heading of a table, such as {@code FIELD}
   */
  record Value(String kind, String text) {}

  public Notice(String text) {
    this.text = text;
    // Further lines are settings or statements to paste, so such a text has no values.
    Matcher token = TOKEN.matcher(text.contains("\n") ? "" : text);
    int end = 0;
    String previous = "";
    while (token.find()) {
      String kind = kindOf(token, previous);
      previous = kind.isEmpty() && text.startsWith(" ", token.end()) ? token.group() : "";
      if (!kind.isEmpty()) {
        words.add(text.substring(end, token.start()));
        values.add(new Value(kind, token.group()));
        end = token.end();
      }
    }
    words.add(text.substring(end));
  }

  /** Returns an empty text if the token is no value. */
  private String kindOf(Matcher token, String previous) {
    if (token.group("fixed") != null) {
      return "";
    }
    if (NOUNS.contains(previous)) {
      return previous.toUpperCase(Locale.ROOT);
    }
    if (token.start() == 0 && text.startsWith(": ", token.end())) {
      return "COLLECTION";
    }
    if (token.group("number") != null) {
      return previous.isEmpty() ? "NUMBER" : COUNT;
    }
    boolean isName =
        token.group("quoted") != null
            || token.group("list") != null
            || SIGN_OF_NAME.matcher(token.group()).find();
    return isName ? "NAME" : "";
  }

  public String text() {
    return text;
  }

  /** Such a notice is never shortened or delayed. Messages write the word in capitals. */
  public boolean mentionsDeletion() {
    return text.contains("DELETE");
  }

  /** Equal for notices that are alike. "1 value" and "2 values" have the same wording. */
  public List<String> wording() {
    List<String> wording = new ArrayList<>(words);
    for (int i = 0; i < values.size(); i++) {
      if (values.get(i).kind().equals(COUNT)) {
        wording.set(i + 1, PLURAL.matcher(words.get(i + 1)).replaceFirst("$1"));
      }
    }
    return wording;
  }

  /**
   * Returns the text for a reader who has just read an alike notice. It ends with the last sentence
   * that has a new value. A command that only repeats such values is left out.
   */
  public String after(Notice earlier) {
    if (mentionsDeletion()) {
      return text;
    }
    int lastNew = -1;
    List<String> news = new ArrayList<>();
    for (int i = 0; i < values.size(); i++) {
      String value = values.get(i).text();
      if (!value.equals(earlier.values.get(i).text())
          && news.stream().noneMatch(it -> ("." + value + ".").contains("." + it + "."))) {
        news.add(value);
        lastNew = i;
      }
    }
    int start = 0;
    for (int i = 0; i < words.size(); i++) {
      int fullStop = words.get(i).indexOf(". ");
      if (lastNew >= 0 && i > lastNew && fullStop >= 0) {
        return text.substring(0, start + fullStop) + " (advice as above)";
      }
      start += words.get(i).length() + (i < values.size() ? values.get(i).text().length() : 0);
    }
    return text;
  }

  /** The words before each value, and those after the last one. */
  List<String> words() {
    return words;
  }

  List<Value> values() {
    return values;
  }
}
