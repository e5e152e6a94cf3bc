package dev.millrace.tls;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.security.KeyManagementException;
import java.security.SecureRandom;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

/**
 * A TLS context that delegates to the current context at each connection. Libraries cache a context
 * or its socket factory, and would otherwise miss renewed certificates.
 */
final class DelegatingContext extends SSLContext {
  /**
   * @param prepare gets each new client socket, and returns the one to use
   */
  DelegatingContext(Supplier<SSLContext> current, UnaryOperator<SSLSocket> prepare) {
    this(current, prepare, UnaryOperator.identity());
  }

  /**
   * @param peerName gets the host of each new client engine, and returns the name for the check of
   *     its certificate
   */
  DelegatingContext(
      Supplier<SSLContext> current,
      UnaryOperator<SSLSocket> prepare,
      UnaryOperator<String> peerName) {
    super(
        new Spi(current, new Sockets(current, prepare), peerName),
        current.get().getProvider(),
        "TLS");
  }

  private static final class Spi extends SSLContextSpi {
    private final Supplier<SSLContext> current;
    private final SSLSocketFactory sockets;
    private final UnaryOperator<String> peerName;

    Spi(Supplier<SSLContext> current, SSLSocketFactory sockets, UnaryOperator<String> peerName) {
      this.current = current;
      this.sockets = sockets;
      this.peerName = peerName;
    }

    @Override
    protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random)
        throws KeyManagementException {
      throw new KeyManagementException("this context is initialized from files");
    }

    @Override
    protected SSLSocketFactory engineGetSocketFactory() {
      return sockets;
    }

    /**
     * A server socket keeps the certificates that are current now. Only servers that use an {@code
     * SSLEngine} get renewed ones.
     */
    @Override
    protected SSLServerSocketFactory engineGetServerSocketFactory() {
      return current.get().getServerSocketFactory();
    }

    @Override
    protected SSLEngine engineCreateSSLEngine() {
      return current.get().createSSLEngine();
    }

    @Override
    protected SSLEngine engineCreateSSLEngine(String host, int port) {
      return current.get().createSSLEngine(peerName.apply(host), port);
    }

    @Override
    protected SSLSessionContext engineGetServerSessionContext() {
      return current.get().getServerSessionContext();
    }

    @Override
    protected SSLSessionContext engineGetClientSessionContext() {
      return current.get().getClientSessionContext();
    }

    @Override
    protected SSLParameters engineGetDefaultSSLParameters() {
      return current.get().getDefaultSSLParameters();
    }

    @Override
    protected SSLParameters engineGetSupportedSSLParameters() {
      return current.get().getSupportedSSLParameters();
    }
  }

  private static final class Sockets extends SSLSocketFactory {
    private final Supplier<SSLContext> current;
    private final UnaryOperator<SSLSocket> prepare;

    Sockets(Supplier<SSLContext> current, UnaryOperator<SSLSocket> prepare) {
      this.current = current;
      this.prepare = prepare;
    }

    private SSLSocketFactory factory() {
      return current.get().getSocketFactory();
    }

    private Socket prepared(Socket socket) {
      return prepare.apply((SSLSocket) socket);
    }

    @Override
    public String[] getDefaultCipherSuites() {
      return factory().getDefaultCipherSuites();
    }

    @Override
    public String[] getSupportedCipherSuites() {
      return factory().getSupportedCipherSuites();
    }

    @Override
    public Socket createSocket() throws IOException {
      return prepared(factory().createSocket());
    }

    @Override
    public Socket createSocket(Socket plain, String host, int port, boolean closesPlain)
        throws IOException {
      return prepared(factory().createSocket(plain, host, port, closesPlain));
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
      return prepared(factory().createSocket(host, port));
    }

    @Override
    public Socket createSocket(InetAddress host, int port) throws IOException {
      return prepared(factory().createSocket(host, port));
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress local, int localPort)
        throws IOException {
      return prepared(factory().createSocket(host, port, local, localPort));
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort)
        throws IOException {
      return prepared(factory().createSocket(host, port, local, localPort));
    }
  }
}
