package dev.millrace.internal.owner;

import dev.millrace.internal.DeploymentIds;
import dev.millrace.internal.DocumentFingerprints;
import dev.millrace.internal.PrivateFingerprints;
import dev.millrace.internal.RowRules;
import dev.millrace.source.Source;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonString;

/**
 * A pipeline that writes to the target, as of its last start.
 *
 * @param deployment the source's id, in a form of {@link DeploymentIds}; empty if unknown
 * @param hosts the hosts in the source's URI; empty if unknown
 * @param rules its filters, projections and private fields
 * @param keepsRows whether its tables keep rows of deleted documents, which no snapshot restores
 * @param run the {@link Run#id} of its last start; empty if the pipeline has recorded its stop
 */
public record Writer(
    String pipeline,
    String deployment,
    String hosts,
    RowRules rules,
    boolean keepsRows,
    String run) {

  /** Returns a pipeline of which the target knows only the name. */
  public static Writer named(String pipeline) {
    return new Writer(pipeline, "", "", RowRules.NONE, false, Run.UNKNOWN);
  }

  /** Returns the part of a checkpoint's scope that identifies its rules. */
  public static String rulesIn(String scope) {
    return DocumentFingerprints.in(scope).text();
  }

  /** Describes a pipeline by its opened source. */
  public static Writer starting(
      String pipeline, Source source, Origin origin, boolean keepsRows, String run) {
    String deployment = source.deployment();
    if (!DeploymentIds.isUnique(deployment)) {
      deployment = DeploymentIds.withUser(deployment, origin.userId().get());
    }
    return new Writer(
        pipeline,
        deployment,
        origin.hosts(),
        RowRules.of(source.scope(), PrivateFingerprints.of(source)),
        keepsRows,
        run);
  }

  /** Whether the pipeline's process is visible from here, and still runs it. */
  boolean isKnownToRun() {
    return Run.isOpen(run).orElse(false);
  }

  Writer with(RowRules next) {
    return new Writer(pipeline, deployment, hosts, next, keepsRows, run);
  }

  public Writer stopped() {
    return new Writer(pipeline, deployment, hosts, rules, keepsRows, "");
  }

  /** Names the pipeline and its source, for messages. */
  public String description() {
    return "pipeline " + pipeline + (hosts.isEmpty() ? "" : " (source " + hosts + ")");
  }

  /** Converts the record for targets that store documents. */
  public BsonDocument toDocument() {
    return new BsonDocument("pipeline", new BsonString(pipeline))
        .append("deployment", new BsonString(deployment))
        .append("hosts", new BsonString(hosts))
        .append("rules", new BsonString(rules.text()))
        .append("keeps_rows", BsonBoolean.valueOf(keepsRows))
        .append("run", new BsonString(run));
  }

  /** Reads what {@link #toDocument} wrote. */
  public static Writer of(BsonDocument stored) {
    return new Writer(
        stored.getString("pipeline").getValue(),
        stored.getString("deployment").getValue(),
        stored.getString("hosts").getValue(),
        RowRules.parse(stored.getString("rules").getValue()),
        stored.getBoolean("keeps_rows").getValue(),
        stored.getString("run").getValue());
  }
}
