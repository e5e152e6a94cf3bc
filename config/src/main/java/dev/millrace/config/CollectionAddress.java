package dev.millrace.config;

import com.mongodb.MongoNamespace;
import dev.millrace.model.Namespace;
import dev.millrace.settings.Secret;
import dev.millrace.source.mongo.MongoUri;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The collection that the {@code MONGODB_…} environment variables name. */
public record CollectionAddress(Secret url, Namespace namespace) {
  public static final String URL = "MONGODB_URL";
  public static final String DATABASE = "MONGODB_DATABASE";
  public static final String COLLECTION = "MONGODB_COLLECTION";
  public static final String DEFAULT_DATABASE = "testdrive";
  public static final String DEFAULT_COLLECTION = "data";
  private static final String EXAMPLE =
      "a connection string such as mongodb://localhost:27017/?replicaSet=rs0";

  /**
   * The address of cratedb-toolkit, whose path names a collection and not the database of the
   * login.
   */
  private static final Pattern WITH_COLLECTION =
      Pattern.compile(
          "(?<scheme>mongodb(?:\\+srv)?)\\+cdc(?<hosts>://[^/?]*)/?(?<database>[^/?@]*)/?(?<collection>[^/?@]*)/?(?<options>\\?.*)?");

  /**
   * Converts an address of the form {@code mongodb+cdc://host/database/collection}; any other stays
   * as it is.
   */
  public static String connectionString(String url) {
    Matcher parts = WITH_COLLECTION.matcher(url);
    if (!parts.matches()) {
      return url;
    }
    // These two options only tune the toolkit's own client.
    String options =
        Objects.requireNonNullElse(parts.group("options"), "")
            .replaceFirst("(?<=[?&])direct=", "directConnection=")
            .replaceAll("(?<=[?&])(batch-size|timeout)=\\d+&?", "")
            .replaceFirst("[?&]$", "");
    return parts.group("scheme") + parts.group("hosts") + "/" + options;
  }

  private static Optional<String> inUrl(Map<String, String> variables, String part) {
    return new Variables(variables)
        .secret(URL)
        .map(WITH_COLLECTION::matcher)
        .filter(Matcher::matches)
        .map(it -> it.group(part))
        .filter(it -> !it.isEmpty())
        // URLDecoder would turn a plus into a space, and fail on a single percent sign.
        .map(it ->
            URLDecoder.decode(
                it.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B"),
                StandardCharsets.UTF_8));
  }

  /** Validates the variables, and returns all errors. */
  public static List<ConfigProblem> faults(Map<String, String> variables) {
    Problems problems = new Problems();
    Optional<String> url =
        new Variables(variables, problems).secret(URL).map(CollectionAddress::connectionString);
    for (Map.Entry<String, String> part :
        List.of(Map.entry(DATABASE, "database"), Map.entry(COLLECTION, "collection"))) {
      text(variables, part.getKey())
          .filter(it -> !it.equals(inUrl(variables, part.getValue()).orElse(it)))
          .ifPresent(it ->
              problems.add(
                  part.getKey(),
                  Variables.quoted(it),
                  "nothing, because %s names another %s".formatted(URL, part.getValue())));
    }
    if (url.isEmpty()) {
      problems.add(URL, "nothing", EXAMPLE);
    } else {
      MongoUri.check(url.get(), EXAMPLE, (found, expected) -> problems.add(URL, found, expected));
    }
    // Do not use the URI's database: it may be for the login, and a wrong one empties a table.
    if (text(variables, DATABASE).isEmpty() && text(variables, COLLECTION).isPresent()) {
      url.filter(it -> MongoUri.fault(it).isEmpty())
          .flatMap(MongoUri::database)
          .filter(it -> !it.equals("admin") && !it.equals(DEFAULT_DATABASE))
          .ifPresent(it ->
              problems.add(
                  DATABASE,
                  "nothing",
                  "the collection's database: %s as in %s, or the default %s"
                      .formatted(it, URL, DEFAULT_DATABASE)));
    }
    Namespace namespace = namespace(variables);
    try {
      MongoNamespace.checkDatabaseNameValidity(namespace.database());
    } catch (IllegalArgumentException e) {
      problems.add(
          DATABASE,
          '"' + namespace.database() + '"',
          "a database name without spaces, dots, slashes, quotes and $");
    }
    return problems.found();
  }

  /** Reads variables in which {@link #faults} has found no error. */
  public static CollectionAddress of(Map<String, String> variables) {
    return new CollectionAddress(
        new Secret(
            new Variables(variables)
                .secret(URL)
                .map(CollectionAddress::connectionString)
                .orElseThrow()),
        namespace(variables));
  }

  /** Returns the collection's name, without validating the variables. */
  public static Namespace namespace(Map<String, String> variables) {
    return new Namespace(
        text(variables, DATABASE).or(() -> inUrl(variables, "database")).orElse(DEFAULT_DATABASE),
        text(variables, COLLECTION)
            .or(() -> inUrl(variables, "collection"))
            .orElse(DEFAULT_COLLECTION));
  }

  private static Optional<String> text(Map<String, String> variables, String name) {
    return Optional.ofNullable(variables.get(name)).map(String::strip).filter(t -> !t.isEmpty());
  }
}
