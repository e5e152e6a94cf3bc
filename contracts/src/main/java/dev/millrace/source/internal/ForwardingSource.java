package dev.millrace.source.internal;

import dev.millrace.checkpoint.internal.scope.PrivateFingerprints;
import dev.millrace.model.Batch;
import dev.millrace.model.Failure;
import dev.millrace.model.Landmark;
import dev.millrace.model.Position;
import dev.millrace.source.Source;
import dev.millrace.source.internal.rounds.PollEnd;
import dev.millrace.source.internal.views.ViewState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.DoubleSupplier;

/**
 * Passes every call to another source, so that a subclass overrides only what it changes.
 *
 * <p>It is not a {@code TimedSource}, because the times of the wrapped source may be wrong for the
 * documents that a subclass delivers.
 */
public abstract class ForwardingSource
    implements Source, PollEnd.Reporting, PrivateFingerprints.Known, ViewState.Known {
  private final Source source;

  /**
   * @param source is closed with this source
   */
  protected ForwardingSource(Source source) {
    this.source = source;
  }

  @Override
  public Position opened() {
    return source.opened();
  }

  @Override
  public String deployment() {
    return source.deployment();
  }

  @Override
  public String scope() {
    return source.scope();
  }

  @Override
  public Optional<Duration> scanEvery() {
    return source.scanEvery();
  }

  @Override
  public boolean isOfViews() {
    return source.isOfViews();
  }

  @Override
  public boolean skipsChanges() {
    return source.skipsChanges();
  }

  @Override
  public Optional<Landmark> landmark(long floor) {
    return source.landmark(floor);
  }

  @Override
  public Batch poll(long waitMillis) {
    return source.poll(waitMillis);
  }

  @Override
  public void keepAlive() {
    source.keepAlive();
  }

  @Override
  public void limitMemory(DoubleSupplier fraction) {
    source.limitMemory(fraction);
  }

  @Override
  public void beforeLargeDocument(Runnable awaitRoom) {
    source.beforeLargeDocument(awaitRoom);
  }

  @Override
  public Duration idleDelay() {
    return source.idleDelay();
  }

  @Override
  public Optional<Failure> silence() {
    return source.silence();
  }

  @Override
  public PollEnd lastPollEnd() {
    return PollEnd.of(source);
  }

  @Override
  public PrivateFingerprints privateFingerprints() {
    return PrivateFingerprints.of(source);
  }

  @Override
  public List<ViewState> viewStates() {
    return ViewState.of(source);
  }

  @Override
  public void close() {
    source.close();
  }
}
