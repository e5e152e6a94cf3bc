package dev.millrace.targets.postgres.connection;

import dev.millrace.settings.AddressParts;
import dev.millrace.settings.IgnoredSetting;
import dev.millrace.settings.Settings;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reports the parts of a URL that have no effect, and the settings that it overrules. */
public final class IgnoredUrlParts {
  static final String SET_SCHEMA =
      "To choose the schema, set `sink.schema`: Millrace then fills new tables there, and leaves existing ones where they are";

  private static final Pattern SEARCH_PATH = Pattern.compile("(?i)search[_-]path=([^\\s+]+)");

  private IgnoredUrlParts() {}

  public static void report(Settings settings, String url, String schema) {
    new UrlOptions(url, System.getenv()).withoutEffect().forEach(it -> settings.ignored("url", it));
    AddressParts address = new AddressParts(url);
    reportSchema(settings, "currentSchema", address.option("currentSchema"), schema);
    reportSchema(
        settings,
        "search_path",
        address
            .option("options")
            .flatMap(it -> SEARCH_PATH.matcher(it).results().findFirst())
            .map(it -> it.group(1)),
        schema);
    // A user or password among the URL's options overrules the setting of that name, because the
    // driver prefers the options of its URL to the properties that it is given.
    for (String key : List.of("user", "password")) {
      if (address.options().contains(key)) {
        settings.ignored(
            key,
            IgnoredSetting.because("the URL has an option of this name", "Remove one of them"));
      }
    }
  }

  /**
   * Reports a schema in the URL as ignored. If Millrace used it, existing pipelines would no longer
   * find their tables and resume position.
   */
  private static void reportSchema(
      Settings settings, String option, Optional<String> searchPath, String schema) {
    if (searchPath.filter(it -> !firstSchema(it).equals(schema)).isPresent()) {
      settings.ignored(
          "url",
          new IgnoredSetting(
              "`%s`".formatted(option),
              "Millrace writes its tables to schema " + schema,
              SET_SCHEMA));
    }
  }

  private static String firstSchema(String searchPath) {
    String first = searchPath.split(",", 2)[0].strip();
    return first.startsWith("\"") ? first.replace("\"", "") : first.toLowerCase(Locale.ROOT);
  }
}
