package dev.millrace.writer.internal;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.Namespace;
import dev.millrace.owner.OwnerStore;
import dev.millrace.owner.Writer;
import dev.millrace.writer.batch.WritingThread;
import java.util.List;
import java.util.Optional;

/**
 * Runs a store's requests on the sink's writing thread, because calls of a storage must not
 * overlap.
 */
public record ThreadBoundOwners(OwnerStore store, WritingThread thread) implements OwnerStore {
  @Override
  public String pipeline() {
    return store.pipeline();
  }

  @Override
  public String naming() {
    return store.naming();
  }

  @Override
  public String otherPlace() {
    return store.otherPlace();
  }

  @Override
  public OwnerStore.Records read() {
    return thread.call(store::read);
  }

  @Override
  public boolean hasTable(Namespace collection) {
    return thread.call(() -> store.hasTable(collection));
  }

  @Override
  public String tableOf(Namespace collection) {
    return store.tableOf(collection);
  }

  @Override
  public Optional<Boolean> isConnected(String otherPipeline) {
    return thread.call(() -> store.isConnected(otherPipeline));
  }

  @Override
  public Optional<Checkpoint> checkpointOf(String otherPipeline) {
    return thread.call(() -> store.checkpointOf(otherPipeline));
  }

  @Override
  public void register(Writer self) {
    run(() -> store.register(self));
  }

  @Override
  public void amend(String run, Writer next) {
    run(() -> store.amend(run, next));
  }

  @Override
  public void release(Writer self) {
    run(() -> store.release(self));
  }

  @Override
  public boolean replace(List<Transfer> transfers) {
    return thread.call(() -> store.replace(transfers));
  }

  private void run(Runnable work) {
    thread.call(() -> {
      work.run();
      return true;
    });
  }
}
