package dev.millrace.source.mongo.connection;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * A connection string, split at its options as the driver splits it.
 *
 * @param start the text before the question mark, with the password
 */
record UriOptions(String start, List<Option> all) {
  /**
   * @param text as written, with name and value; not decoded
   */
  record Option(String text) {
    String name() {
      return text.split("=", 2)[0];
    }

    /** The name in lower case, because letter case does not matter. */
    String key() {
      return name().toLowerCase(Locale.ROOT);
    }

    String encodedValue() {
      return text.substring(Math.min(text.length(), name().length() + 1));
    }

    @Override
    public String toString() {
      return name();
    }
  }

  static UriOptions of(String uri) {
    String[] parts = uri.split("\\?", 2);
    List<Option> options = new ArrayList<>();
    for (String text : parts.length == 1 ? new String[0] : parts[1].split("[&;]")) {
      if (!text.isEmpty()) {
        options.add(new Option(text));
      }
    }
    return new UriOptions(parts[0], options);
  }

  /** Of a repeated option, the last one counts. */
  Optional<Option> find(String name) {
    return all.reversed().stream().filter(it -> it.name().equalsIgnoreCase(name)).findFirst();
  }

  /** Lists only the names of the options, so that no secret is logged. */
  @Override
  public String toString() {
    return all.toString();
  }
}
