package dev.millrace.source.mongo.connection;

import com.mongodb.ClientSessionOptions;
import com.mongodb.ConnectionString;
import com.mongodb.MongoClientSettings;
import com.mongodb.ReadPreference;
import com.mongodb.client.MongoClient;
import com.mongodb.connection.ConnectionPoolSettings;
import com.mongodb.selector.CompositeServerSelector;
import com.mongodb.selector.ServerSelector;
import dev.millrace.internal.log.LogContext;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Creates MongoDB clients with Millrace's timeouts. They read from the primary, unless a command
 * asks for {@link SecondaryMembers}: a secondary may be behind the stream or a saved position.
 */
public final class MongoClients {
  private static final int SELECTION_MILLIS = 5_000;
  private static final Pattern TIMEOUT = Pattern.compile("(?i)([?&;])timeoutMS=(\\d*)[&;]?");

  /**
   * Session options without causal consistency, so that the driver adds no cluster time to a read
   * concern.
   */
  public static final ClientSessionOptions PLAIN_SESSION =
      ClientSessionOptions.builder().causallyConsistent(false).build();

  public static final Duration USUAL_READ_TIMEOUT = Duration.ofSeconds(30);

  /**
   * The longest wait for a client to close. It exceeds one poll of the change stream, which may
   * occupy the client's only connection.
   */
  private static final Duration CLOSE_WITHIN = Duration.ofMillis(1_500);

  private MongoClients() {}

  /**
   * Returns the URI's {@code timeoutMS}, or null if it is missing or 0. Millrace applies it to
   * server selection and to each reply. The driver would add it to commands that already have a
   * limit, which the server rejects (40413).
   */
  private static @Nullable Integer timeoutMillis(String uri) {
    Long millis = ConnectionStrings.parse(uri).getTimeout();
    return millis == null || millis == 0 ? null : (int) Math.min(millis, Integer.MAX_VALUE);
  }

  public static String withoutTimeout(String uri) {
    return TIMEOUT.matcher(uri).replaceAll("$1");
  }

  /**
   * Creates a client, which the caller closes. It connects when first used.
   *
   * @throws IllegalArgumentException if the URI is invalid
   */
  public static MongoClient connect(String uri) {
    return connect(uri, USUAL_READ_TIMEOUT);
  }

  /**
   * Creates a client with a single connection, for one thread that reads cursors. Only the mongos
   * that opened a cursor knows it, and behind a load balancer each connection may lead to another
   * mongos.
   */
  public static MongoClient withOneConnection(String uri) {
    return com.mongodb.client.MongoClients.create(oneConnection(uri).build());
  }

  /**
   * As {@link #withOneConnection}, but the connection never expires, whatever the URI specifies.
   * The read timeout is longer if recent requests were slow.
   */
  public static MongoClient forStreamOfShards(String uri, RequestTimes times) {
    return com.mongodb.client.MongoClients.create(
        withAdaptiveTimeout(oneConnection(uri), times)
            .applyToConnectionPoolSettings(pool ->
                pool.maxConnectionIdleTime(0, TimeUnit.SECONDS)
                    .maxConnectionLifeTime(0, TimeUnit.SECONDS))
            .build());
  }

  private static ServerSelector sticky() {
    return new CompositeServerSelector(
        List.of(new StickyRouterSelector(), new StickySecondarySelector(new SplittableRandom())));
  }

  private static MongoClientSettings.Builder oneConnection(String uri) {
    return settings(uri, USUAL_READ_TIMEOUT)
        .applyToConnectionPoolSettings(pool -> pool.minSize(0).maxSize(1));
  }

  /**
   * As {@link #connect(String)}, for slow commands.
   *
   * @param readTimeout applies unless the URI has one
   */
  public static MongoClient connect(String uri, Duration readTimeout) {
    return com.mongodb.client.MongoClients.create(
        settings(uri, readTimeout)
            .applyToConnectionPoolSettings(pool -> configureForBursts(pool, uri))
            .build());
  }

  /** As {@link #connect(String, Duration)}, with a longer timeout if recent requests were slow. */
  public static MongoClient connect(String uri, Duration readTimeout, RequestTimes times) {
    return com.mongodb.client.MongoClients.create(
        withAdaptiveTimeout(settings(uri, readTimeout), times)
            .applyToConnectionPoolSettings(pool -> configureForBursts(pool, uri))
            .build());
  }

  private static MongoClientSettings.Builder withAdaptiveTimeout(
      MongoClientSettings.Builder settings, RequestTimes times) {
    return settings
        .applyToConnectionPoolSettings(pool -> pool.addConnectionPoolListener(times))
        .applyToSocketSettings(socket -> {
          Duration usual = Duration.ofMillis(socket.build().getReadTimeout(TimeUnit.MILLISECONDS));
          if (!usual.isZero()) {
            socket.readTimeout(times.limit(usual).toMillis(), TimeUnit.MILLISECONDS);
          }
        });
  }

  /** The read timeout that the URI sets, or the usual one; zero for none. */
  public static Duration readTimeout(String uri) {
    Integer socket = ConnectionStrings.parse(uri).getSocketTimeout();
    Integer millis = socket != null ? socket : timeoutMillis(uri);
    return millis == null ? USUAL_READ_TIMEOUT : Duration.ofMillis(millis);
  }

  /**
   * Runs {@code closing} on a new thread, and waits for it at most {@code CLOSE_WITHIN}. If the
   * server is slow, it finishes in the background.
   */
  public static void closePromptly(Runnable closing) {
    try {
      Thread.ofPlatform()
          .daemon()
          .name("millrace-disconnect")
          .start(LogContext.inherited(closing))
          .join(CLOSE_WITHIN);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Configures the pool for {@link ConcurrentRequests}. A new connection takes several round trips,
   * and by default the driver opens only two at a time and keeps all of them for ever.
   */
  private static void configureForBursts(ConnectionPoolSettings.Builder pool, String uri) {
    if (!uri.matches("(?i).*[?&;]maxConnecting=.*")) {
      pool.maxConnecting(32);
    }
    if (!uri.matches("(?i).*[?&;]maxIdleTimeMS=.*")) {
      pool.maxConnectionIdleTime(2, TimeUnit.MINUTES);
    }
  }

  private static MongoClientSettings.Builder settings(String uri, Duration readTimeout) {
    Integer limit = timeoutMillis(uri);
    ConnectionString connection = ConnectionStrings.parse(withoutTimeout(uri));
    MongoClientSettings.Builder settings =
        ConnectionStrings.settings(withoutTimeout(uri))
            .applyToClusterSettings(cluster -> cluster.serverSelector(sticky()))
            .readPreference(ReadPreference.primary());
    if (connection.getApplicationName() == null) {
      settings.applicationName("millrace");
    }
    if (connection.getServerSelectionTimeout() == null) {
      settings.applyToClusterSettings(c ->
          c.serverSelectionTimeout(
              limit == null ? SELECTION_MILLIS : limit, TimeUnit.MILLISECONDS));
    }
    if (Integer.valueOf(1).equals(connection.getMaxConnectionPoolSize())) {
      // The change stream occupies one connection, and lookups need another.
      settings.applyToConnectionPoolSettings(p -> p.maxSize(2));
    }
    if (connection.getHeartbeatFrequency() == null) {
      settings.applyToServerSettings(s -> s.heartbeatFrequency(2, TimeUnit.SECONDS));
    }
    settings.applyToSocketSettings(s -> {
      if (connection.getConnectTimeout() == null) {
        s.connectTimeout(5, TimeUnit.SECONDS);
      }
      // Set a read timeout, because a frozen server neither responds nor closes the connection.
      if (connection.getSocketTimeout() == null) {
        s.readTimeout(limit == null ? readTimeout.toMillis() : limit, TimeUnit.MILLISECONDS);
      }
    });
    return settings;
  }
}
