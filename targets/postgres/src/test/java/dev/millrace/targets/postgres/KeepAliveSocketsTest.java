package dev.millrace.targets.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.millrace.lab.Lab;
import dev.millrace.settings.Secret;
import dev.millrace.table.TableOptions;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.ResultSet;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

@NeedsServers
@SystemTest
class KeepAliveSocketsTest {
  private static final Path SOCKETS = Path.of("/proc/net/tcp");
  private static final Path DUAL_SOCKETS = Path.of("/proc/net/tcp6");

  /** In the units of these files, which are hundredths of a second. */
  private static final int MINUTE = 6_000;

  @Test
  void systemChecksAQuietConnectionWithinAMinute() throws Exception {
    assumeTrue(Files.exists(SOCKETS), "only Linux shows the timers of connections");
    PostgresTarget target =
        new PostgresTarget(
            new Secret(Lab.postgres().uri()), Optional.empty(), "public", TableOptions.USUAL);
    try (PostgresDatabase database = PostgresDatabase.open(target, "orders")) {
      int port =
          database.read(
              "asking",
              connection -> {
                try (ResultSet row =
                    connection.createStatement().executeQuery("SELECT inet_client_port()")) {
                  row.next();
                  return row.getInt(1);
                }
              });
      assertThat(nextCheck(port)).isBetween(1, MINUTE);
    }
  }

  /** When the system checks the connection from this port; proc(5) describes the columns. */
  private static int nextCheck(int port) throws IOException {
    String all = Files.readString(SOCKETS);
    if (Files.exists(DUAL_SOCKETS)) {
      all += Files.readString(DUAL_SOCKETS);
    }
    Matcher line =
        Pattern.compile(":%04X [0-9A-F]+:[0-9A-F]+ 01 \\S+ 02:([0-9A-F]+) ".formatted(port))
            .matcher(all);
    assertThat(line.find()).as("a timer of port %d in\n%s", port, all).isTrue();
    return Integer.parseInt(line.group(1), 16);
  }
}
