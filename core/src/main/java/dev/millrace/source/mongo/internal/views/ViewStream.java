package dev.millrace.source.mongo.internal.views;

import dev.millrace.internal.PrivateFingerprints;
import dev.millrace.internal.rounds.PollEnd;
import dev.millrace.internal.views.ViewState;
import dev.millrace.model.Batch;
import dev.millrace.model.Failure;
import dev.millrace.model.Landmark;
import dev.millrace.model.Position;
import dev.millrace.source.Source;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.DoubleSupplier;

/**
 * The stream of the collections that views read, under the scope of the views. By itself it serves
 * a pipeline that scans, whose stream has no events. {@link ViewSource} adds the rows of events.
 */
public sealed class ViewStream
    implements Source, PollEnd.Reporting, PrivateFingerprints.Known, ViewState.Known
    permits ViewSource {
  private final Source stream;
  private final String scope;
  private final PrivateFingerprints privateFields;
  private volatile List<ViewState> states = List.of();

  /**
   * @param stream of {@link ResolvedViews#ofInputs}; is closed with this source
   */
  public ViewStream(Source stream, ResolvedViews views) {
    this.stream = stream;
    this.privateFields = views.privateFingerprints();
    this.scope = views.scope();
  }

  /** Sets the result of the latest {@link ViewCheck}. */
  public void checked(List<ViewState> latest) {
    states = latest;
  }

  @Override
  public List<ViewState> viewStates() {
    return states;
  }

  @Override
  public String scope() {
    return scope;
  }

  @Override
  public PrivateFingerprints privateFingerprints() {
    return privateFields;
  }

  @Override
  public Batch poll(long waitMillis) {
    return stream.poll(waitMillis);
  }

  @Override
  public PollEnd lastPollEnd() {
    return PollEnd.of(stream);
  }

  @Override
  public Position opened() {
    return stream.opened();
  }

  @Override
  public String deployment() {
    return stream.deployment();
  }

  @Override
  public Optional<Duration> scanEvery() {
    return stream.scanEvery();
  }

  @Override
  public boolean skipsChanges() {
    return stream.skipsChanges();
  }

  @Override
  public Optional<Landmark> landmark(long floor) {
    return stream.landmark(floor);
  }

  @Override
  public void keepAlive() {
    stream.keepAlive();
  }

  @Override
  public void limitMemory(DoubleSupplier fraction) {
    stream.limitMemory(fraction);
  }

  @Override
  public Duration idleDelay() {
    return stream.idleDelay();
  }

  @Override
  public Optional<Failure> silence() {
    return stream.silence();
  }

  @Override
  public void close() {
    stream.close();
  }
}
