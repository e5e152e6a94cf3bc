package dev.millrace.source.mongo;

import java.util.concurrent.Executor;

/** Runs each task on a new thread, which keeps no process alive. Needs no closing. */
record ThreadPerTask(String threadName) implements Executor {
  @Override
  public void execute(Runnable task) {
    Thread.ofPlatform().daemon().name(threadName).start(task);
  }
}
