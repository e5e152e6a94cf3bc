package dev.millrace.cli.verify;

import dev.millrace.api.ApiRequest;
import dev.millrace.api.PipelineInfo;
import dev.millrace.cli.common.CommandFailure;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.common.Instances;
import dev.millrace.client.RunningInstance;
import dev.millrace.client.RunningInstance.Response;
import dev.millrace.client.TokenProof;
import dev.millrace.internal.advice.Messages;
import dev.millrace.model.Namespace;
import dev.millrace.settings.Secret;
import dev.millrace.verify.RowId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.bson.json.JsonMode;
import org.bson.json.JsonWriterSettings;

/** Asks the running instance to refresh rows through its pipeline. */
final class RepairRequest {
  private static final int MAX_IDS = 500;

  /** The maximum total length of the ids in one request; well below the instance's size limit. */
  private static final int MAX_CHARACTERS = 256 << 10;

  private static final JsonWriterSettings CANONICAL =
      JsonWriterSettings.builder().outputMode(JsonMode.EXTENDED).build();

  private final RunningInstance instance;
  private final Optional<Secret> token;
  private final String pipeline;

  RepairRequest(RunningInstance instance, Optional<Secret> token, String pipeline) {
    this.instance = instance;
    this.token = token;
    this.pipeline = pipeline;
  }

  /** The rows of one request. */
  record Batch(Namespace namespace, List<BsonValue> ids) {}

  /**
   * Checks that the instance would accept a repair, before a comparison that can take hours.
   *
   * @throws CommandFailure if no instance answers, it refuses the token, or it does not run the
   *     pipeline
   */
  void requirePossible() {
    Instances.accepted(post(TokenProof.PATH, new ApiRequest.Empty()));
    PipelineInfo shown =
        instance.pipelineInfos().orElseThrow(() -> Instances.noAnswer(instance)).stream()
            .filter(it -> it.name().equals(pipeline))
            .findFirst()
            .orElseThrow(() ->
                new CommandFailure(
                    ExitCode.USAGE,
                    "MR-PIPELINE",
                    "the instance at %s has no pipeline %s: run `millrace reload`, or add -f with the file that it was started with"
                        .formatted(instance.address(), pipeline)));
    if (shown.state().equals("stopped")) {
      throw new CommandFailure(
          ExitCode.FAILED, "MR-NOT-RUNNING", Messages.STOPPED_CANNOT_REPAIR.text(pipeline));
    }
  }

  /**
   * Requests a refresh of all these rows.
   *
   * @return false if the instance is still working on it
   * @throws CommandFailure if the instance refuses, or none answers
   */
  boolean ask(Map<RowId, BsonValue> rows) {
    boolean done = true;
    for (Batch batch : batches(rows)) {
      List<String> ids = batch.ids().stream().map(RepairRequest::text).toList();
      ApiRequest renew = new ApiRequest.Renew(batch.namespace().toString(), ids);
      done &= !Instances.accepted(post(Instances.path(pipeline, "renew"), renew)).isPending();
    }
    return done;
  }

  private Response post(String path, ApiRequest request) {
    return instance.ask(path, request, token).orElseThrow(() -> Instances.noAnswer(instance));
  }

  private static String text(BsonValue id) {
    return new BsonDocument("_id", id).toJson(CANONICAL);
  }

  static List<Batch> batches(Map<RowId, BsonValue> rows) {
    List<Batch> batches = new ArrayList<>();
    int characters = 0;
    for (Map.Entry<RowId, BsonValue> row : rows.entrySet()) {
      Namespace namespace = row.getKey().namespace();
      String id = text(row.getValue());
      if (batches.isEmpty()
          || !batches.getLast().namespace().equals(namespace)
          || batches.getLast().ids().size() >= MAX_IDS
          || characters + id.length() > MAX_CHARACTERS) {
        batches.add(new Batch(namespace, new ArrayList<>()));
        characters = 0;
      }
      batches.getLast().ids().add(row.getValue());
      characters += id.length();
    }
    return batches;
  }
}
