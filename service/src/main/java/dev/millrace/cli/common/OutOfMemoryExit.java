package dev.millrace.cli.common;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.internal.memory.OutOfMemory;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;

/**
 * Ends the process when a thread dies of an {@link OutOfMemoryError}, or one is caught or logged.
 * The error can leave any lock or queue in any state, so an orderly stop could hang. To halt is as
 * safe as a crash.
 *
 * <p>The launcher also lets the JVM itself exit on a full heap. That covers errors that a library
 * swallows, but not direct memory or threads.
 */
public final class OutOfMemoryExit {
  // Allocated in advance, because no memory may be left when the error occurs.
  private static final FileOutputStream STDERR = new FileOutputStream(FileDescriptor.err);
  private static final byte[] HEAP =
      sentence("the Java heap is too small. Restart it with more, for example JAVA_OPTS=-Xmx1g");
  private static final byte[] THREADS =
      sentence(
          "the system allows no more threads. Raise the limit (ulimit -u, TasksMax, or the container's limit of processes), or run fewer pipelines in one process");
  private static final byte[] DIRECT =
      sentence(
          "Java has no more direct memory. Restart it with more, for example JAVA_OPTS=-XX:MaxDirectMemorySize=1g");

  private static final String THREADS_KEYWORD = "native thread";
  private static final String DIRECT_KEYWORD = "buffer memory";

  private static volatile int exitCode = ExitCode.FAILED;

  private OutOfMemoryExit() {}

  private static byte[] sentence(String reason) {
    return ("MR-OUT-OF-MEMORY: Millrace ends, because " + reason + "\n").getBytes(UTF_8);
  }

  /** Installs the handlers for the whole JVM. Call it only from a {@code main} method. */
  public static void install() {
    // Load now what the exit needs, because the first use of a class or a string constant allocates
    // memory. Adding a hook loads the JDK class that halt needs.
    sentenceFor(new OutOfMemoryError(""));
    Thread hook = new Thread(() -> {});
    Runtime.getRuntime().addShutdownHook(hook);
    Runtime.getRuntime().removeShutdownHook(hook);
    OutOfMemory.handleWith(OutOfMemoryExit::exit);
    Thread.setDefaultUncaughtExceptionHandler((thread, error) -> {
      OutOfMemory.reportIfCauseOf(error);
      System.err.print("Exception in thread \"" + thread.getName() + "\" ");
      error.printStackTrace(System.err);
    });
  }

  public static void useExitCode(int code) {
    exitCode = code;
  }

  private static byte[] sentenceFor(OutOfMemoryError error) {
    String message = error.getMessage();
    if (message == null) {
      return HEAP;
    }
    return message.contains(THREADS_KEYWORD)
        ? THREADS
        : message.contains(DIRECT_KEYWORD) ? DIRECT : HEAP;
  }

  /** Synchronized, so that only the first thread prints. */
  private static synchronized void exit(OutOfMemoryError error) {
    try {
      STDERR.write(sentenceFor(error));
    } catch (IOException e) {
      // The exit code still reports the failure.
    } finally {
      Runtime.getRuntime().halt(exitCode);
    }
  }
}
