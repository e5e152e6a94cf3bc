package dev.millrace.connect.changeover;

import com.mongodb.ConnectionString;
import dev.millrace.source.mongo.MongoUri;
import dev.millrace.source.mongo.connection.ConnectionStrings;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.types.Password;

/** Typed access to a parsed configuration. */
public record Values(Map<String, Object> all) {
  /** Returns the trimmed value; empty if the key is not set. */
  public String text(String name) {
    return all.get(name) instanceof String text ? text.strip() : "";
  }

  /** Like {@link #text}, for a key of type password. */
  public String secret(String name) {
    return all.get(name) instanceof Password password ? password.value().strip() : "";
  }

  /**
   * Returns a validated connection string.
   *
   * @throws ConfigException if it is invalid; the message quotes no part of it
   */
  public String uri(String name) {
    String uri = secret(name);
    MongoUri.fault(uri)
        .ifPresent(found -> {
          throw invalidUri(name, found);
        });
    return uri;
  }

  /**
   * Parses {@link #uri} with the driver. Hides the driver's error, which can quote the password.
   */
  public ConnectionString connection(String name) {
    try {
      return ConnectionStrings.parse(uri(name));
    } catch (IllegalArgumentException e) {
      throw invalidUri(name, "an invalid connection string");
    }
  }

  private static ConfigException invalidUri(String name, String found) {
    return new InvalidKeyException(
        name, "`%s` is %s: write %s".formatted(name, found, MongoUri.EXPECTED));
  }

  public boolean is(String name) {
    return Boolean.TRUE.equals(all.get(name));
  }

  public long number(String name) {
    return ((Number) Objects.requireNonNull(all.get(name), name)).longValue();
  }

  /**
   * Parses the value of a string key.
   *
   * @param parse throws {@code IllegalArgumentException} with the problem or the remedy
   * @throws ConfigException if parsing fails
   */
  public <T> T parsed(String name, Function<String, T> parse) {
    try {
      return parse.apply(text(name));
    } catch (IllegalArgumentException e) {
      throw new InvalidKeyException(
          name, "`%s` cannot be used: %s.".formatted(name, e.getMessage()));
    }
  }
}
