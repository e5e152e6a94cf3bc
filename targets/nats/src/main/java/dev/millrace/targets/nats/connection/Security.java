package dev.millrace.targets.nats.connection;

import io.nats.client.Options;

/** Makes the client's options for the login and TLS. */
public interface Security {
  /**
   * @param isTlsRequired whether the server has refused a connection without TLS
   */
  Options.Builder options(ServerAddress server, boolean isTlsRequired);
}
