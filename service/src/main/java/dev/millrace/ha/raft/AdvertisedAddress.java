package dev.millrace.ha.raft;

import com.mongodb.ServerAddress;
import dev.millrace.config.ClusterConfig;
import dev.millrace.ha.roster.Roster;
import dev.millrace.source.mongo.connection.ConnectionStrings;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The address at which other instances reach this one. Unless it is configured, it is the local
 * address from which this machine reaches the checkpoint database.
 *
 * @param port 0 for the port that this instance listens on
 */
record AdvertisedAddress(String host, int port) {
  private static final Logger LOG = LoggerFactory.getLogger(AdvertisedAddress.class);
  private static final Pattern ADDRESS = Pattern.compile("(.+?)(?::(\\d{1,5}))?");
  private static final int ANY_PORT = 9;
  private static final String ALL_INTERFACES = "0.0.0.0";

  static AdvertisedAddress of(ClusterConfig config) {
    if (config.address().isEmpty()) {
      return new AdvertisedAddress(localAddressTowards(config.registry().uri().reveal()), 0);
    }
    // The configuration reader has validated the address. An IPv6 address is in brackets.
    Matcher address = ADDRESS.matcher(config.address().get());
    return address.matches() && address.group(2) != null
        ? new AdvertisedAddress(address.group(1), Integer.parseInt(address.group(2)))
        : new AdvertisedAddress(config.address().get(), 0);
  }

  private static String localAddressTowards(String uri) {
    try (DatagramSocket socket = new DatagramSocket()) {
      ServerAddress server = new ServerAddress(ConnectionStrings.parse(uri).getHosts().getFirst());
      // Connecting a UDP socket sends nothing; it only selects the route and the local address.
      socket.connect(new InetSocketAddress(InetAddress.getByName(server.getHost()), ANY_PORT));
      return bracketed(socket.getLocalAddress());
    } catch (IOException | RuntimeException e) {
      LOG.debug("no route to the host of the checkpoint database", e);
      return bracketed(InetAddress.getLoopbackAddress());
    }
  }

  private static String bracketed(InetAddress address) {
    String text = address.getHostAddress();
    return text.contains(":") ? "[" + text + "]" : text;
  }

  /**
   * Returns the address to bind: the advertised one if this machine has it. Otherwise a router or a
   * container's host forwards it to an unknown interface, so the port listens on all of them.
   */
  String listenOn() {
    try {
      InetAddress address = InetAddress.getByName(host);
      // No interface lists 127.0.1.1, although it is local.
      boolean isLocal =
          address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
      return isLocal ? address.getHostAddress() : ALL_INTERFACES;
    } catch (IOException e) {
      LOG.debug("cannot tell whether {} is an address of this machine", host, e);
      return ALL_INTERFACES;
    }
  }

  /** Returns this instance's previous port from the roster, or 0 if there is none to reuse. */
  int portBefore(Optional<Roster> roster, String id) {
    return roster
        .flatMap(Roster::group)
        .map(group -> group.members().get(id))
        .filter(known -> port == 0 && known.startsWith(host + ":"))
        .map(known -> Integer.parseInt(known.substring(host.length() + 1)))
        .orElse(0);
  }

  String hostAndPort(int listening) {
    return host + ":" + (port == 0 ? listening : port);
  }
}
