package dev.millrace.targets.nats.connection;

import dev.millrace.settings.Secret;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.URL;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One NATS server. {@link URI} cannot take its place, because that rejects a host name with an
 * underscore, as Docker Compose gives them.
 *
 * @param url may contain a login
 * @param name the host in the settings, for which the server's certificate may be issued
 * @param isAnnounced whether the cluster has announced this server, and the settings lack it
 */
public record ServerAddress(Secret url, String name, boolean isAnnounced) {
  private static final int DEFAULT_PORT = 4222;
  private static final Pattern URL =
      Pattern.compile(
          "(?:(?<scheme>\\w+)://)?(?:[^/?#]*@)?(?<place>(?<host>\\[[^\\]]*]|[^:/?#]*)(?::(?<port>\\d{1,5}))?)");

  static ServerAddress of(Secret url) {
    return new ServerAddress(url, parts(url).group("host"), false);
  }

  /** Returns another server of the cluster, with the scheme and the login of this one. */
  ServerAddress announced(String hostAndPort) {
    return new ServerAddress(new Secret(replacing("place", hostAndPort)), name, true);
  }

  String scheme() {
    return Objects.requireNonNullElse(parts(url).group("scheme"), "nats");
  }

  String host() {
    return parts(url).group("host");
  }

  int port() {
    String port = parts(url).group("port");
    return port == null ? DEFAULT_PORT : Integer.parseInt(port);
  }

  /** Whether this is a WebSocket without TLS, which the server cannot turn on later. */
  public boolean isPlainWebSocket() {
    return scheme().equalsIgnoreCase("ws");
  }

  /**
   * Returns a URL for each address of the host, to try in turn. Given a name, the NATS library
   * would spend its whole time limit on the first address, and accept a certificate only for that
   * name. A WebSocket keeps its name, which a proxy needs, unless the library would reject it.
   */
  List<String> libraryUrls() throws UnknownHostException {
    if (host().contains("_")) {
      return urlsOfAddresses();
    }
    try {
      boolean isWebSocket = scheme().toLowerCase(Locale.ROOT).startsWith("ws");
      return isWebSocket ? List.of(url.reveal()) : urlsOfAddresses();
    } catch (UnknownHostException e) {
      // The library tells an invalid URL from an unknown name.
      return List.of(url.reveal());
    }
  }

  private List<String> urlsOfAddresses() throws UnknownHostException {
    List<InetAddress> all = List.of(InetAddress.getAllByName(host()));
    // Many machines have no route for IPv6, and that error would hide the real one.
    List<InetAddress> ipv4 = all.stream().filter(Inet4Address.class::isInstance).toList();
    return (ipv4.isEmpty() ? all : ipv4)
        .stream()
            .map(InetAddress::getHostAddress)
            .map(it -> replacing("host", it.contains(":") ? "[" + it + "]" : it))
            .toList();
  }

  private String replacing(String part, String text) {
    Matcher parts = parts(url);
    return url.reveal().substring(0, parts.start(part))
        + text
        + url.reveal().substring(parts.end(part));
  }

  private static Matcher parts(Secret url) {
    Matcher parts = URL.matcher(url.reveal());
    if (!parts.lookingAt()) {
      throw new IllegalStateException("the pattern matches the start of every text");
    }
    return parts;
  }
}
