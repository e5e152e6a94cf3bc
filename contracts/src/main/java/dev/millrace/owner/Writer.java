package dev.millrace.owner;

import dev.millrace.checkpoint.internal.scope.RowRules;
import dev.millrace.checkpoint.internal.scope.StoredScope;
import dev.millrace.model.internal.DeploymentId;
import dev.millrace.source.Origin;
import dev.millrace.source.PrivateFingerprints;
import dev.millrace.source.Source;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonString;

/**
 * A pipeline that writes to the target, as of its last start.
 *
 * @param deployment the source's id, in a form of {@link DeploymentId}; empty if unknown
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
    String run,
    WriterDetails details) {

  /** Creates a record without details. */
  public Writer(
      String pipeline,
      String deployment,
      String hosts,
      RowRules rules,
      boolean keepsRows,
      String run) {
    this(pipeline, deployment, hosts, rules, keepsRows, run, WriterDetails.NONE);
  }

  /**
   * @param rules the result of {@link #rulesText}
   */
  public static Writer ofTexts(
      String pipeline,
      String deployment,
      String hosts,
      String rules,
      boolean keepsRows,
      String run) {
    StoredRules stored = StoredRules.parse(rules);
    return new Writer(
        pipeline, deployment, hosts, stored.rules(), keepsRows, run, stored.details());
  }

  /** The stored form of the rules and the details. */
  public String rulesText() {
    return new StoredRules(rules, details).text();
  }

  /** Returns a pipeline of which the target knows only the name. */
  public static Writer named(String pipeline) {
    return new Writer(pipeline, "", "", RowRules.NONE, false, Run.UNKNOWN);
  }

  /** Describes a pipeline by its opened source. */
  public static Writer starting(
      OwnerStore store, Source source, Origin origin, boolean keepsRows, String run) {
    String deployment = source.deployment();
    if (!DeploymentId.parse(deployment).isUnique()) {
      deployment = DeploymentId.withUser(deployment, origin.userId().get());
    }
    PrivateFingerprints privateFields = source.traits().privateFields();
    boolean hidesFields = !privateFields.paths().isEmpty();
    return new Writer(
        store.pipeline(),
        deployment,
        origin.hosts(),
        RowRules.of(source.scope(), privateFields),
        keepsRows,
        run,
        new WriterDetails(
            hidesFields ? new StoredScope(source.scope()).selection() : "",
            hidesFields ? store.naming() : "",
            /* isRemoved= */ false));
  }

  /** Whether the pipeline's process is visible from here, and still runs it. */
  boolean isKnownToRun() {
    return Run.isOpen(run).orElse(false);
  }

  Writer with(RowRules next) {
    return new Writer(pipeline, deployment, hosts, next, keepsRows, run, details);
  }

  Writer with(WriterDetails next) {
    return new Writer(pipeline, deployment, hosts, rules, keepsRows, run, next);
  }

  Writer removed() {
    return stopped().with(details.removed());
  }

  public Writer stopped() {
    return new Writer(pipeline, deployment, hosts, rules, keepsRows, "", details);
  }

  /**
   * Returns the record of a pipeline that keeps its tables, because an operator will start it
   * again.
   */
  public Writer stoppedOnRequest() {
    return new Writer(
        pipeline, deployment, hosts, rules, keepsRows, Run.STOPPED_ON_REQUEST, details);
  }

  public boolean isStoppedOnRequest() {
    return run.equals(Run.STOPPED_ON_REQUEST);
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
        .append("rules", new BsonString(rulesText()))
        .append("keeps_rows", BsonBoolean.valueOf(keepsRows))
        .append("run", new BsonString(run));
  }

  /** Reads what {@link #toDocument} wrote. */
  public static Writer of(BsonDocument stored) {
    return ofTexts(
        stored.getString("pipeline").getValue(),
        stored.getString("deployment").getValue(),
        stored.getString("hosts").getValue(),
        stored.getString("rules").getValue(),
        stored.getBoolean("keeps_rows").getValue(),
        stored.getString("run").getValue());
  }
}
