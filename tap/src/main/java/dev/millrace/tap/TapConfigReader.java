package dev.millrace.tap;

import dev.millrace.config.ConfigProblem;
import dev.millrace.settings.Secret;
import dev.millrace.settings.Words;
import dev.millrace.source.Secondaries;
import dev.millrace.source.mongo.MongoUri;
import dev.millrace.source.mongo.connection.ConnectionStrings;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Reads the tap's config file, which may be one of tap-mongodb, and collects all its errors. */
public final class TapConfigReader {
  /** Millrace's key for the connection string, then those of other taps. */
  static final List<String> URIS =
      List.of("connection_string", "connection_uri", "mongodb_connection_string");

  static final String DATABASE_IN_NAMES = "include_schemas_in_destination_stream_name";

  private static final String DESCRIBE = "describe_all_fields";

  private static final Set<String> KNOWN =
      Set.of(
          "connection_string",
          "connection_uri",
          "mongodb_connection_string",
          "host",
          "port",
          "user",
          "password",
          "database",
          "auth_database",
          "replica_set",
          "ssl",
          "verify_mode",
          DATABASE_IN_NAMES,
          DESCRIBE,
          "secondary_reads",
          "secondary_tags");

  private static final String HOST =
      "the host name of a MongoDB server (or several, as host:port), or the key connection_string instead";

  private static final Pattern URI =
      Pattern.compile(
          "(mongodb(?:\\+srv)?://)(?:([^/?]*)@)?([^/?@]*)(?:/([^?]*))?(?:\\?(.*))?",
          Pattern.DOTALL);

  private final JsonNode settings;
  private final List<ConfigProblem> problems = new ArrayList<>();

  public TapConfigReader(JsonNode settings) {
    this.settings = settings;
  }

  /** Returns all errors; empty if the settings are valid. */
  public List<ConfigProblem> problems() {
    read();
    return problems;
  }

  /**
   * Returns the keys that are not settings. They are allowed, because orchestrators add their own.
   */
  public Set<String> unknown() {
    Set<String> unknown = new TreeSet<>(settings.propertyNames());
    unknown.removeAll(KNOWN);
    return unknown;
  }

  /** The result is meaningful only if {@link #problems} is empty. */
  public TapConfig read() {
    problems.clear();
    problems.addAll(OtherTaps.inConfig(settings));
    boolean inNames = booleanOr(DATABASE_IN_NAMES, false);
    // tap-mongodb obeys only the text "true", and neither the boolean nor "True".
    boolean namesDiffer =
        inNames && !"true".equals(settings.path(DATABASE_IN_NAMES).stringValue(""));

    for (String key : URIS) {
      Optional<String> uri = text(key);
      if (uri.isPresent()) {
        Secret secret = new Secret(validated(key, uri.get()));
        return new TapConfig(
            secret,
            text("database"),
            inNames,
            describingOr(Describing.NEW_STREAMS),
            secondaries(secret),
            Optional.empty(),
            namesDiffer);
      }
    }
    Secret secret = new Secret(ofParts());
    Optional<String> login = text("auth_database").or(() -> text("database"));
    return new TapConfig(
        secret,
        login,
        inNames,
        describingOr(Describing.AS_TAP_MONGODB),
        secondaries(secret),
        direct(secret),
        namesDiffer);
  }

  private Describing describingOr(Describing usual) {
    if (text(DESCRIBE).isEmpty()) {
      return usual;
    }
    return booleanOr(DESCRIBE, false) ? Describing.ALWAYS : Describing.NEVER;
  }

  private static Optional<Secret> direct(Secret uri) {
    Matcher parts = URI.matcher(uri.reveal());
    if (!parts.matches() || parts.group(1).contains("+srv") || parts.group(3).contains(",")) {
      return Optional.empty();
    }
    String options = orNothing(parts.group(5)).toLowerCase(Locale.ROOT);
    return options.contains("replicaset=") && !options.contains("directconnection=")
        ? Optional.of(new Secret(uri.reveal() + "&directConnection=true"))
        : Optional.empty();
  }

  /**
   * Builds the URI from {@code host} and related keys. As in other taps, {@code host} may be a
   * whole URI; the other keys then add only what it lacks.
   */
  private String ofParts() {
    String host = host().replaceAll("\\s*,\\s*", ",");
    Matcher whole = URI.matcher(host);
    boolean isUri = whole.matches();
    String scheme = isUri ? whole.group(1) : "mongodb://";
    String hosts = isUri ? whole.group(3) : host;
    if (hosts.isEmpty() || hosts.matches(".*[/@?\\s].*")) {
      problems.add(new ConfigProblem("host", host.isEmpty() ? "nothing" : quoted(host), HOST));
      hosts = "localhost";
    }
    StringBuilder uri = new StringBuilder(scheme);
    StringBuilder options = new StringBuilder(isUri ? orNothing(whole.group(5)) : "");
    Optional<String> user = text("user");
    if (isUri && whole.group(2) != null) {
      uri.append(whole.group(2)).append('@');
    } else if (user.isPresent()) {
      uri.append(encoded(user.get())).append(':').append(password()).append('@');
      add("authSource", text("auth_database").or(() -> text("database")).orElse("admin"), options);
    }
    uri.append(scheme.contains("+srv") ? hosts : withPorts(hosts));
    uri.append('/').append(isUri ? orNothing(whole.group(4)) : "");
    text("replica_set").ifPresent(set -> add("replicaSet", set, options));
    boolean verifies = booleanOr("verify_mode", true);
    if (booleanOr("ssl", false)) {
      add("tls", "true", options);
      if (!verifies) {
        add("tlsInsecure", "true", options);
      }
    }
    uri.append(options.isEmpty() ? "" : "?").append(options);
    return problems.isEmpty() ? validated("host", uri.toString()) : uri.toString();
  }

  /** Reads {@code host}, which is a string or a list of strings. */
  private String host() {
    JsonNode host = settings.path("host");
    if (!host.isArray()) {
      return text("host").orElse("").strip();
    }
    return host.values().stream()
        .map(each -> each.asString("").strip())
        .collect(Collectors.joining(","));
  }

  private static String quoted(String host) {
    // A URI may have a password, before its host or among its options.
    return host.contains("@")
        ? "a text with @"
        : "\"" + host.replaceFirst("(?s)\\?.+", "?…") + "\"";
  }

  private static String orNothing(@Nullable String text) {
    return text == null ? "" : text;
  }

  /** Appends a URI option unless it is already set. */
  private static void add(String option, String value, StringBuilder options) {
    String there = ("&" + options).toLowerCase(Locale.ROOT);
    if (!there.contains("&" + option.toLowerCase(Locale.ROOT) + "=")) {
      options.append(options.isEmpty() ? "" : "&");
      options.append(option).append('=').append(encoded(value));
    }
  }

  private String withPorts(String hosts) {
    int port = port();
    return Stream.of(hosts.split(","))
        .map(host -> {
          boolean isAddress = host.indexOf(':') != host.lastIndexOf(':') && !host.startsWith("[");
          String name = isAddress ? "[" + host + "]" : host;
          return name.matches(".*[^:\\[]+:\\d+|\\[.*]:\\d+") && !isAddress
              ? name
              : name + ":" + port;
        })
        .collect(Collectors.joining(","));
  }

  private String validated(String key, String uri) {
    try {
      ConnectionStrings.parse(uri);
      ConnectionStrings.problems(uri)
          .forEach(it -> problems.add(new ConfigProblem(key, it.found(), it.expected())));
    } catch (IllegalArgumentException e) {
      // The driver's message may quote a part of the password.
      problems.add(
          new ConfigProblem(
              key,
              "an invalid connection string (special characters in user name and password must be percent-encoded)",
              "mongodb://user:password@host:27017/?replicaSet=rs0"));
    }
    return uri;
  }

  private String password() {
    Optional<String> password = text("password");
    if (password.isEmpty()) {
      problems.add(new ConfigProblem("password", "nothing", "the password of the user"));
    }
    return encoded(password.orElse(""));
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }

  private int port() {
    String port = text("port").orElse("27017");
    boolean valid =
        port.matches("\\d{1,5}") && Integer.parseInt(port) >= 1 && Integer.parseInt(port) <= 65_535;
    if (!valid) {
      problems.add(new ConfigProblem("port", "\"" + port + "\"", "a number from 1 to 65535"));
    }
    return valid ? Integer.parseInt(port) : 27_017;
  }

  private Secondaries secondaries(Secret uri) {
    Words<Secondaries.Reads> words = Words.of(Secondaries.Reads.class);
    Optional<Secondaries.Reads> reads = parsed("secondary_reads", words::named, words.expected());
    List<Map<String, String>> tags =
        parsed("secondary_tags", Secondaries::tagSets, Secondaries.TAGS).orElse(List.of());
    Secondaries implied = MongoUri.impliedSecondaries(uri.reveal(), tags);
    if (!tags.isEmpty() && !settings.hasNonNull("secondary_reads") && !implied.serveSnapshots()) {
      problems.add(
          new ConfigProblem(
              "secondary_reads", "nothing, although secondary_tags is set", "snapshots or all"));
    }
    return reads.map(it -> new Secondaries(it, tags)).orElse(implied);
  }

  private <T> Optional<T> parsed(
      String key, Function<String, Optional<T>> parser, String expected) {
    Optional<String> text = text(key);
    Optional<T> value = text.flatMap(parser);
    if (text.isPresent() && value.isEmpty()) {
      problems.add(new ConfigProblem(key, quoted(text.get()), expected));
    }
    return value;
  }

  private boolean booleanOr(String key, boolean usual) {
    String text = text(key).orElse(Boolean.toString(usual)).toLowerCase(Locale.ROOT);
    if (!text.equals("true") && !text.equals("false")) {
      problems.add(new ConfigProblem(key, "\"" + text + "\"", "true or false"));
    }
    return text.equals("true");
  }

  /** Returns a scalar setting as text; empty if it is missing or blank. */
  private Optional<String> text(String key) {
    JsonNode value = settings.path(key);
    if (value.isMissingNode() || value.isNull()) {
      return Optional.empty();
    }
    if (value.isContainer()) {
      problems.add(new ConfigProblem(key, "a list or an object", "a string"));
      return Optional.empty();
    }
    return Optional.of(value.asString()).filter(text -> !text.isBlank());
  }
}
