package dev.millrace.tls;

import java.net.Socket;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;

/**
 * Remembers which client certificate each socket has presented. After a failed handshake, there is
 * no TLS session that could report it.
 */
final class PresentedCertificates {
  private static final Map<Socket, X509Certificate> BY_SOCKET =
      Collections.synchronizedMap(new WeakHashMap<>());

  private PresentedCertificates() {}

  static void add(Socket socket, X509Certificate certificate) {
    BY_SOCKET.put(socket, certificate);
  }

  static Optional<X509Certificate> of(Socket socket) {
    return Optional.ofNullable(BY_SOCKET.get(socket));
  }
}
