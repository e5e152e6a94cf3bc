package dev.millrace.source.mongo.connection;

import com.mongodb.ConnectionString;
import com.mongodb.MongoClientSettings;
import com.mongodb.spi.dns.DnsClient;
import dev.millrace.model.Failure;
import dev.millrace.source.mongo.connection.UriOptions.Option;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;

/**
 * Converts a URI that mongosh accepts into settings for the Java driver. Every client starts from
 * {@link #settings}, so that all of them connect in the same way.
 */
public final class ConnectionStrings {
  /** A TLS option that Millrace cannot honor. Neither text has a value of the URI. */
  public record Problem(String found, String expected) {
    /** Returns a phrase that can follow "the URI has" or "a connection string with". */
    public String sentence() {
      return "%s (expected: %s)".formatted(found, expected);
    }
  }

  private ConnectionStrings() {}

  /** Returns the problems of the URI's TLS options, without reading files or querying DNS. */
  public static List<Problem> problems(String uri) {
    return new TlsOptions(UriOptions.of(uri)).problems();
  }

  /** Whether {@link #problems} is responsible for an option of this name. */
  public static boolean isAboutTls(String option) {
    return TlsOptions.covers(option);
  }

  /**
   * Parses hosts, database, login and limits. It drops all TLS options except whether TLS is on. It
   * does not query DNS, so an SRV URI lacks the options of its TXT record.
   *
   * @throws IllegalArgumentException if the URI is invalid; the message may quote a password
   */
  public static ConnectionString parse(String uri) {
    return parse(uri, (name, type) -> List.of());
  }

  private static ConnectionString parse(String uri, DnsClient dns) {
    UriOptions options = UriOptions.of(uri);
    StringJoiner rest = new StringJoiner("&", "?", "").setEmptyValue("");
    for (Option option : options.all()) {
      if (option.key().equals("authmechanism")) {
        rest.add("authMechanism=" + option.encodedValue().toUpperCase(Locale.ROOT));
      } else if (!TlsOptions.covers(option.name())) {
        rest.add(option.text());
      }
    }
    new TlsOptions(options).enabled().ifPresent(on -> rest.add("tls=" + on));
    return new ConnectionString(options.start() + rest, dns);
  }

  /**
   * Returns all client settings of the URI, with those that DNS has for an SRV URI. The client
   * reads the TLS files again for each connection.
   *
   * @throws IllegalArgumentException as {@link #parse}
   * @throws dev.millrace.model.MillraceException if a TLS option or file cannot be used
   */
  public static MongoClientSettings.Builder settings(String uri) {
    return settings(uri, TxtRecord.SYSTEM_DNS);
  }

  static MongoClientSettings.Builder settings(String uri, DnsClient dns) {
    TxtRecord options = new TxtRecord(dns);
    ConnectionString parsed = parse(uri, options);
    TlsOptions tls = new TlsOptions(UriOptions.of(uri));
    if (!tls.problems().isEmpty()) {
      throw Failure.fatal(
          "MR-CONFIG", "the MongoDB URI has " + tls.problems().getFirst().sentence());
    }
    MongoClientSettings.Builder settings =
        MongoClientSettings.builder().applyConnectionString(parsed);
    if (parsed.getCredential() != null
        && UriOptions.of(uri).all().stream().noneMatch(it -> it.key().equals("authsource"))) {
      settings.credential(options.marked(parsed.getCredential()));
    }
    if (Boolean.TRUE.equals(parsed.getSslEnabled())) {
      settings.applyToSslSettings(tls::applyTo);
    }
    if (!parsed.getCompressorList().isEmpty()) {
      settings.compressorList(Compressors.available(parsed.getCompressorList()));
    }
    return settings;
  }
}
