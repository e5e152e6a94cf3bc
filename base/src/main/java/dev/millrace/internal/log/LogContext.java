package dev.millrace.internal.log;

import dev.millrace.model.Namespace;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import org.slf4j.MDC;

/**
 * The fields that each line of the log gets from its thread. A new thread has none, so a pipeline
 * passes its own on with {@link #inherited}. Threads that several pipelines share stay without.
 */
public final class LogContext {
  public static final String PIPELINE = "pipeline";
  public static final String CODE = "code";
  public static final String COLLECTION = "collection";

  public interface Work<E extends Exception> {
    void run() throws E;
  }

  private LogContext() {}

  /** The pipeline for which this thread works. */
  public static Optional<String> pipeline() {
    return Optional.ofNullable(MDC.get(PIPELINE));
  }

  public static Runnable ofPipeline(String pipeline, Runnable work) {
    return () -> run(Map.of(PIPELINE, pipeline), work::run);
  }

  /** Lets another thread do the work for the caller's pipeline. */
  public static Runnable inherited(Runnable work) {
    return pipeline().map(it -> ofPipeline(it, work)).orElse(work);
  }

  /** Each thread belongs to the pipeline of the thread that causes its creation. */
  public static ThreadFactory inheriting(Thread.Builder builder) {
    ThreadFactory threads = builder.factory();
    return work -> threads.newThread(inherited(work));
  }

  /** An executor with one daemon thread, which belongs to the pipeline of its first caller. */
  public static ExecutorService singleThread(String name) {
    return Executors.newSingleThreadExecutor(inheriting(Thread.ofPlatform().daemon().name(name)));
  }

  public static <E extends Exception> void runFor(Namespace collection, Work<E> work) throws E {
    run(Map.of(COLLECTION, collection.toString()), work);
  }

  /**
   * Restores the thread's earlier fields afterwards, because they can be those of an application.
   */
  public static <E extends Exception> void run(Map<String, String> fields, Work<E> work) throws E {
    Map<String, String> earlier = Objects.requireNonNullElse(MDC.getCopyOfContextMap(), Map.of());
    fields.forEach(MDC::put);
    try {
      work.run();
    } finally {
      MDC.setContextMap(earlier);
    }
  }
}
