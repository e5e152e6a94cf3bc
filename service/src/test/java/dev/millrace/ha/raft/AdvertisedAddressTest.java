package dev.millrace.ha.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.millrace.testing.GuardsData;
import java.net.BindException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AdvertisedAddressTest {
  @Test
  void listensOnTheLoopbackAddressThatItAdvertises() {
    assertThat(new AdvertisedAddress("127.0.1.1", 0).listenOn()).isEqualTo("127.0.1.1");
  }

  /** RFC 5737 reserves this address for documentation, so no machine has it. */
  @Test
  void listensOnAllInterfacesIfAnotherMachineForwardsTheAddress() {
    assertThat(new AdvertisedAddress("203.0.113.7", 4000).listenOn()).isEqualTo("0.0.0.0");
  }

  @Test
  @GuardsData
  void takesThePortOnlyOnTheLocalAddressThatItAdvertises(@TempDir Path log) throws Exception {
    Optional<InetAddress> own =
        NetworkInterface.networkInterfaces()
            .flatMap(NetworkInterface::inetAddresses)
            .filter(it -> it instanceof Inet4Address && !it.isLoopbackAddress())
            .findFirst();
    assumeTrue(own.isPresent(), "this machine has only loopback addresses");
    String host = new AdvertisedAddress(own.get().getHostAddress(), 0).listenOn();
    assertThat(host).isEqualTo(own.get().getHostAddress());

    try (InstanceFolder folder = InstanceFolder.lockIn(log);
        RaftNode node = RaftNode.start(folder, host, 0, Optional.empty(), lead -> {})) {
      assertThatThrownBy(() -> new ServerSocket(node.port(), 1, own.get()).close())
          .isInstanceOf(BindException.class);
      // This would fail too if the server listened on all interfaces.
      new ServerSocket(node.port(), 1, InetAddress.getByName("127.0.0.77")).close();
    }
  }
}
