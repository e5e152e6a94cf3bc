package dev.millrace.http;

import dev.millrace.codes.Codes;
import dev.millrace.engine.PipelineMetrics;
import dev.millrace.ha.ClusterView;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Failure;
import dev.millrace.model.Position;
import dev.millrace.verify.MissingValueReport;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What the API shows, as maps that become JSON. */
final class Views {
  private Views() {}

  /**
   * @param collections whether to list the individual collections
   */
  static List<Map<String, @Nullable Object>> pipelines(
      List<PipelineHandle> pipelines, boolean collections) {
    return pipelines.stream().map(one -> pipeline(one, collections)).toList();
  }

  private static Map<String, @Nullable Object> pipeline(
      PipelineHandle pipeline, boolean collections) {
    PipelineMetrics metrics = pipeline.metrics();
    Map<String, @Nullable Object> view = new LinkedHashMap<>();
    view.put("name", pipeline.name());
    view.put("source", pipeline.config().source().summary());
    view.put("sink", pipeline.config().target().type());
    view.put("state", pipeline.state().name());
    view.put("since", pipeline.since().toString());
    Optional<Failure> silence = pipeline.silence();
    view.put("target_silent", silence.isPresent());
    view.put(
        "detail",
        silence.map(it -> it.code() + ": " + it.message()).orElse(pipeline.state().detail()));
    view.put(
        "advice", silence.flatMap(it -> Codes.action(it.code())).orElse(pipeline.state().advice()));
    view.put("events", metrics.events());
    view.put("bytes_in", metrics.bytesIn());
    view.put("bytes_out", metrics.bytesOut());
    view.put("parcels", metrics.parcels());
    view.put("parcels_in_part", metrics.inParts());
    view.put("lag_seconds", known(metrics.lagSeconds()));
    view.put("queue_bytes", pipeline.queueBytes());
    view.put("dead_letters", known(pipeline.ifRunning(pipeline::deadLetters)));
    view.put("missing_values", new MissingValueReport(pipeline.missingValues()).json());
    view.put(
        "postponed_changes",
        pipeline.postponedChanges().stream()
            .map(it -> Map.of("code", it.code(), "message", it.message()))
            .toList());
    view.put("restarts", metrics.restarts());
    view.put("retries", metrics.retries());
    position("position", metrics.deliveredPosition(), view);
    position("saved_position", metrics.savedPosition(), view);
    view.put("saved_age_seconds", known(metrics.savedAgeSeconds()));
    view.put("saves", metrics.saves());
    view.put("copy", CopyViews.of(pipeline, collections));
    view.put(
        "audit",
        pipeline
            .audit()
            .map(it -> new AuditViews(it, Instant.now()).summary(collections))
            .orElse(null));
    return view;
  }

  private static void position(
      String key, @Nullable Position position, Map<String, @Nullable Object> view) {
    view.put(key, position == null ? null : position.data());
    view.put(key + "_time", position == null ? null : ClusterTime.iso(position.clusterTime()));
  }

  /** Converts -1, which means unknown, to null for JSON. */
  static @Nullable Long known(long value) {
    return value < 0 ? null : value;
  }

  /** Describes the cluster. Without one, the size is 1 and there are no members. */
  static Map<String, @Nullable Object> cluster(Instance instance) {
    Map<String, @Nullable Object> view = new LinkedHashMap<>();
    ClusterView cluster = instance.cluster().get().orElse(null);
    if (cluster == null) {
      view.put("size", 1);
      view.put("members", List.of());
      return view;
    }
    view.put("name", cluster.name());
    view.put("size", cluster.size());
    view.put("instance", cluster.self());
    view.put("role", word(cluster.role()));
    view.put("leader", cluster.leader().orElse(null));
    view.put("election", cluster.term());
    view.put("log_position", cluster.logPosition());
    view.put("waiting_for", cluster.waitingFor());
    view.put("members", cluster.members().stream().map(Views::member).toList());
    return view;
  }

  private static Map<String, Object> member(ClusterView.Member member) {
    Map<String, Object> view = new LinkedHashMap<>();
    view.put("id", member.id());
    view.put("role", word(member.role()));
    view.put("address", member.address());
    view.put("http", member.http());
    return view;
  }

  static String word(ClusterView.Role role) {
    return role.name().toLowerCase(Locale.ROOT);
  }

  static Map<String, Object> instance(Instance instance) {
    Map<String, Object> view = new LinkedHashMap<>();
    view.put("millrace", instance.version());
    view.put("instance", instance.id());
    view.put("started", instance.started().toString());
    view.put("address", instance.address());
    return view;
  }
}
