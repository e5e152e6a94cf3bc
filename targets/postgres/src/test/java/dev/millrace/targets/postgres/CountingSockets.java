package dev.millrace.targets.postgres;

import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.SocketFactory;

/**
 * Counts how often the driver reads after it has written. A proxy's count would depend on timing,
 * because the first answers to a long request can overtake its end.
 */
public final class CountingSockets extends SocketFactory {
  private static final Map<String, AtomicLong> COUNTS = new ConcurrentHashMap<>();

  private final AtomicLong roundTrips;
  private final AtomicLong sent;

  /** The driver calls this. */
  public CountingSockets(String counter) {
    this.roundTrips = counter(counter);
    this.sent = sentBytes(counter);
  }

  static String url(String url, String counter) {
    return "%s%ssocketFactory=%s&socketFactoryArg=%s"
        .formatted(url, url.contains("?") ? "&" : "?", CountingSockets.class.getName(), counter);
  }

  static AtomicLong counter(String name) {
    return COUNTS.computeIfAbsent(name, any -> new AtomicLong());
  }

  static AtomicLong sentBytes(String name) {
    return counter(name + " bytes");
  }

  @Override
  public Socket createSocket() {
    AtomicBoolean hasWritten = new AtomicBoolean();
    return new Socket() {
      @Override
      public InputStream getInputStream() throws IOException {
        return new FilterInputStream(super.getInputStream()) {
          @Override
          public int read(byte[] bytes, int offset, int length) throws IOException {
            if (hasWritten.getAndSet(false)) {
              roundTrips.incrementAndGet();
            }
            return in.read(bytes, offset, length);
          }
        };
      }

      @Override
      public OutputStream getOutputStream() throws IOException {
        return new FilterOutputStream(super.getOutputStream()) {
          @Override
          public void write(byte[] bytes, int offset, int length) throws IOException {
            hasWritten.set(true);
            sent.addAndGet(length);
            out.write(bytes, offset, length);
          }
        };
      }
    };
  }

  @Override
  public Socket createSocket(String host, int port) {
    throw new UnsupportedOperationException("the driver connects its sockets itself");
  }

  @Override
  public Socket createSocket(InetAddress host, int port) {
    return createSocket(host.getHostAddress(), port);
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress from, int fromPort) {
    return createSocket(host, port);
  }

  @Override
  public Socket createSocket(InetAddress host, int port, InetAddress from, int fromPort) {
    return createSocket(host, port);
  }
}
