package dev.millrace.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
class ShakeTest {
  /** Has the mistake of many tests: it expects that a new thread is done after a moment. */
  public static final class Impatient {
    private Impatient() {}

    public static void main(String[] arguments) throws InterruptedException {
      for (int i = 0; i < 200; i++) {
        if (!Thread.ofPlatform().start(() -> {}).join(Duration.ofMillis(100))) {
          System.out.println("too late");
          return;
        }
      }
    }
  }

  @Test
  void provokesARaceInEachJvmAndLetsItEnd() throws Exception {
    try (Shake shake = new Shake(new Random(1))) {
      String classes = System.getProperty("java.class.path");
      List<String> command =
          QuickJvm.command(shake.jvmOption(), "-cp", classes, Impatient.class.getName());
      for (int jvm = 0; jvm < 2; jvm++) {
        Processes.Result result = Processes.run(command, Duration.ofMinutes(4));

        assertThat(result.output()).contains("too late");
        assertThat(result.status()).isZero();
      }
    }
  }
}
