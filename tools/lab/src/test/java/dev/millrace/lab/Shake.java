package dev.millrace.lab;

import com.sun.jdi.AbsentInformationException;
import com.sun.jdi.Bootstrap;
import com.sun.jdi.Method;
import com.sun.jdi.ObjectCollectedException;
import com.sun.jdi.ThreadReference;
import com.sun.jdi.VMDisconnectedException;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.Connector;
import com.sun.jdi.connect.IllegalConnectorArgumentsException;
import com.sun.jdi.connect.ListeningConnector;
import com.sun.jdi.event.EventSet;
import com.sun.jdi.request.EventRequest;
import com.sun.jdi.request.EventRequestManager;
import com.sun.jdi.request.ThreadStartRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Provokes races for {@code ./try shake}. It is the debugger of each test JVM, and suspends single
 * threads for a moment: a new thread before its first step, its parent just after starting it, and
 * any thread at random. Most threads are waiting then, so they wake up late.
 *
 * <p>Load on a machine slows all threads alike, and so rarely changes their order. Virtual threads
 * and child processes are not delayed. The file runs from its source, so it uses only the JDK.
 */
public final class Shake implements AutoCloseable {
  private static final int DELAYS_ONE_START_IN = 4;
  private static final int RANDOM_THREAD_EVERY_MILLIS = 100;
  private static final int SHORTEST_DELAY_MILLIS = 150;
  private static final int LONGEST_DELAY_MILLIS = 400;

  private final ListeningConnector connector =
      Bootstrap.virtualMachineManager().listeningConnectors().stream()
          .filter(it -> it.transport().name().equals("dt_socket"))
          .findFirst()
          .orElseThrow();
  private final Map<String, Connector.Argument> settings = connector.defaultArguments();
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final AtomicInteger delays = new AtomicInteger();
  private final Random random;
  private final String port;
  private volatile boolean closed;

  Shake(Random random) throws IOException, IllegalConnectorArgumentsException {
    this.random = random;
    settings.get("localAddress").setValue("127.0.0.1");
    port = connector.startListening(settings).replaceFirst(".*:", "");
    Thread.ofPlatform().daemon().start(this::acceptJvms);
  }

  /**
   * {@code Shake ROUNDS COMMAND…} repeats a command that takes Maven's arguments, until it fails.
   */
  public static void main(String[] arguments) throws Exception {
    int rounds = Integer.parseInt(arguments[0]);
    for (int round = 1; round <= rounds; round++) {
      try (Shake shake = new Shake(new Random())) {
        List<String> command = new ArrayList<>(List.of(arguments).subList(1, arguments.length));
        command.add("-Dtest.agent=" + shake.jvmOption());
        command.add("-Dtest.timeouts=enabled");
        int status = new ProcessBuilder(command).inheritIO().start().waitFor();
        String outcome = status != 0 ? "FAILED" : shake.delays() == 0 ? "ran no test" : "passed";
        System.out.printf(
            "shake: round %d of %d %s, with %d delays%n", round, rounds, outcome, shake.delays());
        if (status != 0 || shake.delays() == 0) {
          System.exit(1);
        }
      }
    }
  }

  /** A JVM with this option is shaken. */
  String jvmOption() {
    return "-agentlib:jdwp=transport=dt_socket,suspend=y,address=127.0.0.1:" + port;
  }

  int delays() {
    return delays.get();
  }

  private void acceptJvms() {
    while (!closed) {
      try {
        VirtualMachine jvm = connector.accept(settings);
        Thread.ofPlatform().daemon().start(() -> shake(jvm));
      } catch (IOException | IllegalConnectorArgumentsException e) {
        if (!closed) {
          System.err.println("shake: a JVM could not connect: " + e);
        }
      }
    }
  }

  private void shake(VirtualMachine jvm) {
    try {
      suspendAtThreadStarts(jvm);
      while (true) {
        EventSet suspended = jvm.eventQueue().remove(RANDOM_THREAD_EVERY_MILLIS);
        if (suspended == null) {
          delayAnyThread(jvm);
        } else if (random.nextInt(DELAYS_ONE_START_IN) == 0) {
          resumeLater(suspended::resume);
        } else {
          suspended.resume();
        }
      }
    } catch (VMDisconnectedException ended) {
      // The tests of this JVM are done.
    } catch (InterruptedException | AbsentInformationException | RuntimeException e) {
      if (!closed) {
        // Otherwise the JVM would stay suspended, or pass without being shaken.
        System.err.println("shake: cannot delay threads: " + e);
        jvm.exit(1);
      }
    }
  }

  private static void suspendAtThreadStarts(VirtualMachine jvm) throws AbsentInformationException {
    EventRequestManager requests = jvm.eventRequestManager();
    ThreadStartRequest child = requests.createThreadStartRequest();
    // The simulator starts thousands of virtual threads, and orders them itself.
    child.addPlatformThreadsOnlyFilter();
    List<EventRequest> all = new ArrayList<>(List.of(child));
    // Executors call a second method of this name.
    for (Method start : jvm.classesByName("java.lang.Thread").getFirst().methodsByName("start")) {
      all.add(requests.createBreakpointRequest(start.allLineLocations().getLast()));
    }
    for (EventRequest request : all) {
      request.setSuspendPolicy(EventRequest.SUSPEND_EVENT_THREAD);
      request.enable();
    }
  }

  private void delayAnyThread(VirtualMachine jvm) {
    List<ThreadReference> threads = jvm.allThreads();
    ThreadReference thread = threads.get(random.nextInt(threads.size()));
    try {
      thread.suspend();
      resumeLater(thread::resume);
    } catch (ObjectCollectedException | IllegalThreadStateException ended) {
      // The thread has just ended.
    }
  }

  private void resumeLater(Runnable resume) {
    delays.incrementAndGet();
    timer.schedule(
        resume, random.nextInt(SHORTEST_DELAY_MILLIS, LONGEST_DELAY_MILLIS), TimeUnit.MILLISECONDS);
  }

  @Override
  public void close() throws IOException, IllegalConnectorArgumentsException {
    closed = true;
    timer.shutdown();
    connector.stopListening(settings);
  }
}
