package dev.millrace.tls;

import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.SocketException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/**
 * Reports a connection that the server closes between the handshake and its first response as a
 * {@link TlsProblem}. MongoDB rejects a client certificate in this way, without an alert. The alert
 * of other servers can be lost, because with TLS 1.3 the client is already writing.
 */
final class RejectionReportingSocket extends ForwardingSocket {
  private final SSLSocket inner;

  /** Null until the handshake is complete. */
  private volatile @Nullable SSLSession session;

  /**
   * True once the server has responded or this side has closed the socket. An error is then no
   * rejection of the certificate.
   */
  private volatile boolean settled;

  RejectionReportingSocket(SSLSocket socket) {
    super(socket);
    this.inner = socket;
  }

  @Override
  public void startHandshake() throws IOException {
    try {
      super.startHandshake();
    } catch (IOException e) {
      // The server can close as soon as it has the certificate, while the client still writes.
      boolean isClosed = e instanceof SocketException || e.getCause() instanceof SocketException;
      Optional<X509Certificate> presented = PresentedCertificates.of(inner);
      throw isClosed && presented.isPresent() && !hasOtherReason(e)
          ? rejectionOf(presented.get(), e)
          : e;
    }
    session = getSession();
  }

  @Override
  public void close() throws IOException {
    settled = true;
    super.close();
  }

  @Override
  public InputStream getInputStream() throws IOException {
    return new FilterInputStream(super.getInputStream()) {
      @Override
      public int read() throws IOException {
        return settled ? in.read() : firstRead(in::read);
      }

      @Override
      public int read(byte[] bytes, int from, int length) throws IOException {
        return settled
            ? in.read(bytes, from, length)
            : firstRead(() -> in.read(bytes, from, length));
      }
    };
  }

  @Override
  public OutputStream getOutputStream() throws IOException {
    return new FilterOutputStream(super.getOutputStream()) {
      @Override
      public void write(byte[] bytes, int from, int length) throws IOException {
        beforeResponse(() -> {
          out.write(bytes, from, length);
          return length;
        });
      }
    };
  }

  private interface Transfer {
    int run() throws IOException;
  }

  private int firstRead(Transfer read) throws IOException {
    int result = beforeResponse(read);
    if (result < 0 && !settled) {
      throw rejection(null);
    }
    settled = true;
    return result;
  }

  private int beforeResponse(Transfer transfer) throws IOException {
    if (session == null) {
      // Run the handshake separately, so that its own errors are not reported as a rejection.
      startHandshake();
    }
    try {
      return transfer.run();
    } catch (IOException e) {
      throw hasOtherReason(e) ? e : rejection(e);
    }
  }

  private boolean hasOtherReason(IOException e) {
    return settled
        || e instanceof InterruptedIOException
        || Thread.currentThread().isInterrupted()
        || TlsProblem.of(e).isPresent();
  }

  private SSLException rejection(@Nullable IOException cause) {
    SSLSession established = session;
    Certificate[] sent = established == null ? null : established.getLocalCertificates();
    if (sent == null) {
      return new SSLException(TlsProblem.CLOSED_WITHOUT_CERTIFICATE.identifyingMessage(), cause);
    }
    return rejectionOf((X509Certificate) sent[0], cause);
  }

  private static SSLException rejectionOf(X509Certificate sent, @Nullable IOException cause) {
    try {
      sent.checkValidity();
      return new SSLException(TlsProblem.CLOSED_AFTER_CERTIFICATE.identifyingMessage(), cause);
    } catch (CertificateException e) {
      return new SSLException(TlsProblem.CLIENT_CERTIFICATE_EXPIRED.identifyingMessage(), cause);
    }
  }
}
