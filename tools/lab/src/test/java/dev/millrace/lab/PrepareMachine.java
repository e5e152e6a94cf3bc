package dev.millrace.lab;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The build runs this before all tests. It stops the build if the machine lacks something, and
 * fetches the servers, so that their downloads do not count against the time limit of a test.
 */
class PrepareMachine {
  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void hasWhatTheTestsNeed() {
    Prerequisites needs =
        new Prerequisites(
            new Host(System.getenv(), Host.thisPlatform(), it -> System.out.println("lab: " + it)));
    stopAt(needs.missingTools(!Lab.serversSkipped()));
    if (Lab.serversSkipped()) {
      return;
    }
    stopAt(needs.fetchServersOfQuickTests());
    if (!"quick".equals(System.getProperty("test.tier"))) {
      // The modules of this build may not need them.
      needs
          .fetchOtherServers()
          .forEach(it -> System.out.println("lab: the tests of one server will fail. " + it));
    }
  }

  private static void stopAt(List<String> problems) {
    if (problems.isEmpty()) {
      return;
    }
    String advice =
        Lab.serversSkipped()
            ? ""
            : "\nTo run only the tests without servers: mvn verify -Dservers=skip";
    AssertionError error =
        new AssertionError(
            "The tests cannot run on this machine:\n- " + String.join("\n- ", problems) + advice);
    error.setStackTrace(new StackTraceElement[0]);
    throw error;
  }
}
