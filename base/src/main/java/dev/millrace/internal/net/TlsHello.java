package dev.millrace.internal.net;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.ProtocolException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;

/**
 * Tests whether a TLS server responds. Sends only the first message of a handshake, so it needs no
 * certificates, and proves nothing about the server's identity.
 */
public final class TlsHello {
  // The first byte of a TLS record is its type.
  private static final int ALERT_RECORD = 21;
  private static final int HANDSHAKE_RECORD = 22;

  private TlsHello() {}

  /**
   * Sends a {@code ClientHello}, and waits for the answer within the socket's timeout. A rejection
   * counts as an answer.
   *
   * @param host the server's name, by which a proxy may route the connection
   */
  public static void exchange(Socket socket, String host) throws IOException {
    SSLEngine engine = context().createSSLEngine(host, socket.getPort());
    engine.setUseClientMode(true);
    ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
    engine.wrap(ByteBuffer.allocate(0), hello);
    socket.getOutputStream().write(hello.array(), 0, hello.position());
    int type = new DataInputStream(socket.getInputStream()).readUnsignedByte();
    if (type != HANDSHAKE_RECORD && type != ALERT_RECORD) {
      throw new ProtocolException("not an answer of a TLS server");
    }
  }

  private static SSLContext context() throws SSLException {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(new KeyManager[0], new TrustManager[0], null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new SSLException(e);
    }
  }
}
