package dev.millrace.testing;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * How long a test waits for something that must happen. Only a failing test waits that long, so the
 * limit suits an overloaded machine. JUnit detects this extension, which makes it the limit of
 * every {@code await()}.
 */
public final class Patience implements BeforeAllCallback {
  /** Less than the timeout of a whole test, so that a failure names the condition. */
  public static final long SECONDS = 240;

  public static final Duration LIMIT = Duration.ofSeconds(SECONDS);

  /** The limit as a setting or an option takes it. */
  public static final String TEXT = SECONDS + "s";

  /** The entry of a pipeline in YAML that gives its stop this much time. */
  public static final String YAML = "limits: {stop_within: " + TEXT + "}";

  /** For a loop that polls by itself: true until the limit has passed. */
  public static BooleanSupplier begin() {
    long began = System.nanoTime();
    return () -> System.nanoTime() - began < LIMIT.toNanos();
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    Awaitility.setDefaultTimeout(LIMIT);
  }
}
