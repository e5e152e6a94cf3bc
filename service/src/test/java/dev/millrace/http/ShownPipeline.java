package dev.millrace.http;

import dev.millrace.config.PipelineConfig;
import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.DeadLetterFilter;
import dev.millrace.deadletters.DeadLetterId;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.engine.CopyRequest;
import dev.millrace.engine.CopyView;
import dev.millrace.engine.PipelineState;
import dev.millrace.engine.pipeline.MetricsRecorder;
import dev.millrace.engine.supervisor.PipelineMetrics;
import dev.millrace.health.FailedProbes.FailedProbe;
import dev.millrace.internal.RequestedStop;
import dev.millrace.internal.time.Activity;
import dev.millrace.model.Failure;
import dev.millrace.model.Finding;
import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.sink.parts.TypeNotice;
import dev.millrace.source.internal.views.ViewState;
import dev.millrace.verify.RowId;
import dev.millrace.verify.audit.AuditView;
import dev.millrace.verify.record.VerifyRecord;
import java.lang.reflect.Field;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.bson.BsonInt32;

/** A pipeline whose state a test sets, for the web page to show. */
final class ShownPipeline implements PipelineHandle {
  private final PipelineConfig config;
  private final PipelineMetrics metrics = new PipelineMetrics();
  final List<DeadLetter> letters = new CopyOnWriteArrayList<>();
  volatile PipelineState state = new PipelineState.Running(new Term(1));
  volatile Optional<Failure> silence = Optional.empty();
  volatile CopyView copy = CopyView.NONE;
  volatile Optional<AuditView> audit = Optional.empty();
  volatile Map<Namespace, Map<MissingField, Long>> missingValues = Map.of();
  volatile List<Finding> postponedChanges = List.of();
  volatile List<TypeNotice> typeNotices = List.of();
  final AtomicInteger typeReviews = new AtomicInteger();
  volatile List<ViewState> views = List.of();
  final List<CopyRequest> asked = new CopyOnWriteArrayList<>();
  volatile Predicate<DeadLetter> accepts = any -> true;

  volatile long lagSeconds;
  volatile Optional<FailedProbe> failedProbe = Optional.empty();
  volatile Instant lastDelivery = Instant.EPOCH;
  volatile boolean awaitsRecords;
  volatile VerifyRecord verified = VerifyRecord.NONE;
  volatile long historyLeftSeconds = -1;
  volatile Map<Activity, Double> activityShares = Map.of();
  volatile Map<Namespace, Double> tableShares = Map.of();
  volatile Optional<RequestedStop> stop = Optional.empty();

  /** The list of the pipelines gets no answer until this completes. */
  volatile CompletableFuture<Void> answers = CompletableFuture.completedFuture(null);

  ShownPipeline(String name) {
    config = FakePipeline.config(name, List.of());
  }

  /** Only a running engine has a way to record metrics. */
  MetricsRecorder recorder() throws ReflectiveOperationException {
    Field field = PipelineMetrics.class.getDeclaredField("recorder");
    field.setAccessible(true);
    return (MetricsRecorder) field.get(metrics);
  }

  void stopOnRequest() {
    stop = Optional.of(new RequestedStop(Instant.parse("2020-01-02T07:50:56Z"), Optional.empty()));
    state = new PipelineState.Ended();
  }

  @Override
  public Optional<RequestedStop> requestedStop() {
    return stop;
  }

  @Override
  public long streamLagSeconds() {
    return lagSeconds;
  }

  @Override
  public long historyLeftSeconds() {
    return historyLeftSeconds;
  }

  @Override
  public Map<Activity, Double> activityShares() {
    return activityShares;
  }

  @Override
  public Map<Namespace, Double> tableShares() {
    return tableShares;
  }

  @Override
  public PipelineConfig config() {
    return config;
  }

  @Override
  public PipelineState state() {
    return state;
  }

  @Override
  public Instant since() {
    return Instant.now().minusSeconds(300);
  }

  @Override
  public Optional<Failure> silence() {
    return silence;
  }

  @Override
  public PipelineMetrics metrics() {
    return metrics;
  }

  @Override
  public Optional<FailedProbe> failedProbe() {
    return failedProbe;
  }

  @Override
  public Instant lastDelivery() {
    return lastDelivery;
  }

  @Override
  public boolean awaitsRecords() {
    return awaitsRecords;
  }

  @Override
  public VerifyRecord verified() {
    return verified;
  }

  void verifyFindsARow() {
    verified =
        VerifyRecord.ofRows(
            Map.of(new RowId(new Namespace("shop", "orders"), "7"), new BsonInt32(7)));
  }

  @Override
  public long queueBytes() {
    answers.join();
    return 0;
  }

  @Override
  public Map<Namespace, Map<MissingField, Long>> missingValues() {
    return missingValues;
  }

  @Override
  public List<Finding> postponedChanges() {
    return postponedChanges;
  }

  @Override
  public List<TypeNotice> typeNotices() {
    return typeNotices;
  }

  @Override
  public void reviewTypes() {
    typeReviews.incrementAndGet();
  }

  @Override
  public long deadLetters() {
    return letters.size();
  }

  @Override
  public List<ViewState> views() {
    return views;
  }

  @Override
  public CopyView copy() {
    return copy;
  }

  @Override
  public Optional<AuditView> audit() {
    return audit;
  }

  @Override
  public DeadLetterStore letters() {
    return new Letters(letters);
  }

  /** Any request is a replay. */
  @Override
  public CompletableFuture<Void> request(CopyRequest request) {
    asked.add(request);
    letters.removeIf(accepts);
    return CompletableFuture.completedFuture(null);
  }

  private record Letters(List<DeadLetter> all) implements DeadLetterStore {
    @Override
    public long count(DeadLetterFilter which) {
      return all.stream().filter(it -> which.has(it.address())).count();
    }

    @Override
    public List<DeadLetter> page(DeadLetterFilter which, Optional<DeadLetterId> after, int limit) {
      return after.isPresent()
          ? List.of()
          : all.stream().filter(it -> which.has(it.address())).toList();
    }

    @Override
    public List<DeadLetter> newest(int limit) {
      return all;
    }

    @Override
    public Optional<DeadLetter> find(DeadLetterId address) {
      return all.stream().filter(it -> it.address().equals(address)).findFirst();
    }

    @Override
    public int discard(List<DeadLetter> letters) {
      all.removeAll(letters);
      return letters.size();
    }

    @Override
    public void close() {}
  }
}
