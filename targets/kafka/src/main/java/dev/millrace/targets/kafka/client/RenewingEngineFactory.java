package dev.millrace.targets.kafka.client;

import dev.millrace.internal.log.LogContext;
import dev.millrace.internal.log.Warning;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.security.auth.SslEngineFactory;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;

/**
 * Wraps Kafka's TLS factory, and reloads it when the key store or trust store file changes. A Kafka
 * client reads these files only once, but may live as long as the pipeline. The class is public so
 * that Kafka can instantiate it.
 */
public final class RenewingEngineFactory implements SslEngineFactory {
  private static final List<String> STORES =
      List.of(SslConfigs.SSL_KEYSTORE_LOCATION_CONFIG, SslConfigs.SSL_TRUSTSTORE_LOCATION_CONFIG);

  private Map<String, ?> properties = Map.of();
  private List<ByteBuffer> contents = List.of();
  private SslEngineFactory factory = new DefaultSslEngineFactory();

  /** The pipeline's thread creates this factory, but Kafka's own thread uses it. */
  private final Runnable renewal = LogContext.inherited(this::renew);

  @Override
  public synchronized void configure(Map<String, ?> given) {
    properties = new HashMap<>(given);
    contents = read();
    factory.configure(given);
  }

  @Override
  public synchronized SSLEngine createClientSslEngine(
      String host, int port, String endpointIdentification) {
    List<ByteBuffer> present = read();
    if (!present.equals(contents)) {
      contents = present;
      renewal.run();
    }
    return factory.createClientSslEngine(host, port, endpointIdentification);
  }

  private void renew() {
    SslEngineFactory renewed = new DefaultSslEngineFactory();
    try {
      renewed.configure(properties);
      factory = renewed;
    } catch (KafkaException e) {
      Warning.of(
              "MR-TLS-FILE",
              "Millrace uses the TLS files for Kafka that it read earlier, because the present ones are missing or damaged")
          .log(RenewingEngineFactory.class);
    }
  }

  /** A file that cannot be read counts as empty. Kafka's factory reports why. */
  private List<ByteBuffer> read() {
    List<ByteBuffer> files = new ArrayList<>();
    for (String store : STORES) {
      if (properties.get(store) instanceof String path) {
        try {
          files.add(ByteBuffer.wrap(Files.readAllBytes(Path.of(path))));
        } catch (IOException e) {
          files.add(ByteBuffer.allocate(0));
        }
      }
    }
    return files;
  }

  @Override
  public synchronized SSLEngine createServerSslEngine(String host, int port) {
    return factory.createServerSslEngine(host, port);
  }

  @Override
  public synchronized boolean shouldBeRebuilt(Map<String, Object> next) {
    return factory.shouldBeRebuilt(next);
  }

  @Override
  public synchronized Set<String> reconfigurableConfigs() {
    return factory.reconfigurableConfigs();
  }

  @Override
  public synchronized KeyStore keystore() {
    return factory.keystore();
  }

  @Override
  public synchronized KeyStore truststore() {
    return factory.truststore();
  }

  @Override
  public synchronized void close() throws IOException {
    factory.close();
  }
}
