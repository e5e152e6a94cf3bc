package dev.millrace.model;

import dev.millrace.model.internal.Exactness;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * Everything that a pipeline needs to resume, written as one unit. It is stored atomically with the
 * rows if the target can do that, and otherwise after them.
 *
 * @param position the target has durably stored everything up to here
 * @param term the {@link Term} of the leader that wrote it
 * @param deployment the id of the replica set or cluster that the position belongs to; empty if
 *     unknown
 * @param scope a fingerprint of the replicated collections and their rules, such as filters; empty
 *     if unknown. If the scope has changed, the stream is opened at the position's cluster time
 *     instead of its token.
 * @param mark text that the sink stores here for its own use, for example to identify its last
 *     batch. The sink gets it back at the next start; may be empty
 * @param copy the progress of the snapshots
 * @param settings the value that each {@link LastingSetting} had when the target's data was
 *     written; empty if unknown. Changing such a setting does not update existing data
 * @param landmark an event or oplog entry that the next start looks for, because its absence shows
 *     that the source was restored from a backup; null if Millrace has not looked for one
 * @param exactness the time of the newest delivered event or document, and whether all events up to
 *     that time were delivered; null if unknown. A document can be newer than its update event,
 *     because it is looked up afterwards
 */
public record Checkpoint(
    Position position,
    Term term,
    String deployment,
    String scope,
    String mark,
    CopyState copy,
    String settings,
    @Nullable Landmark landmark,
    @Nullable Exactness exactness) {
  /**
   * The version of the stored format. Increase it if the format changes so that older versions of
   * Millrace cannot read it. Skip 3, which is the format number of {@code CheckpointDelta}.
   */
  public static final int FORMAT = 2;

  /**
   * Returns a checkpoint without a mark, snapshots, settings, landmark or exactness. To change an
   * existing checkpoint, use its methods, which keep these.
   */
  public static Checkpoint initial(Position position, Term term, String deployment, String scope) {
    return new Checkpoint(position, term, deployment, scope, "", CopyState.NONE, "", null, null);
  }

  /** As {@link #initial(Position, Term, String, String)}, if deployment and scope are unknown. */
  public static Checkpoint initial(Position position, Term term) {
    return initial(position, term, "", "");
  }

  public Checkpoint at(Position next) {
    return new Checkpoint(next, term, deployment, scope, mark, copy, settings, landmark, exactness);
  }

  public Checkpoint in(Term next) {
    return new Checkpoint(
        position, next, deployment, scope, mark, copy, settings, landmark, exactness);
  }

  /** Returns a copy with another {@link #mark}. */
  public Checkpoint marked(String next) {
    return new Checkpoint(
        position, term, deployment, scope, next, copy, settings, landmark, exactness);
  }

  public Checkpoint with(CopyState next) {
    return new Checkpoint(
        position, term, deployment, scope, mark, next, settings, landmark, exactness);
  }

  public Checkpoint withScope(String next) {
    return new Checkpoint(
        position, term, deployment, next, mark, copy, settings, landmark, exactness);
  }

  public Checkpoint withSettings(String next) {
    return new Checkpoint(position, term, deployment, scope, mark, copy, next, landmark, exactness);
  }

  public Checkpoint withExactness(@Nullable Exactness next) {
    return new Checkpoint(position, term, deployment, scope, mark, copy, settings, landmark, next);
  }

  /**
   * Whether the target, with all changes up to this checkpoint, equals the source as it was at one
   * moment.
   */
  public boolean isExact() {
    return exactness != null && exactness.isExact() && copy.consistent() && !copy.isAnyPending();
  }

  /** Returns a copy whose landmark is the later of the current landmark and {@code next}. */
  public Checkpoint reaching(Landmark next) {
    Landmark later = landmark == null ? next : landmark.orLater(next);
    return new Checkpoint(
        position, term, deployment, scope, mark, copy, settings, later, exactness);
  }

  /**
   * Whether this checkpoint is newer than the other. The term decides first, then the position,
   * then the revision of the snapshot progress.
   */
  public boolean supersedes(Checkpoint other) {
    int order = term.compareTo(other.term);
    if (order == 0) {
      order = position.compareTo(other.position);
    }
    return order == 0 ? copy.revision() > other.copy.revision() : order > 0;
  }

  /** Converts the checkpoint to BSON, which {@link #of} reads. */
  public BsonDocument toDocument() {
    BsonDocument document =
        new BsonDocument("format", new BsonInt32(FORMAT))
            .append("token", position.token())
            .append("term", new BsonInt64(term.number()))
            .append("deployment", new BsonString(deployment))
            .append("scope", new BsonString(scope))
            .append("mark", new BsonString(mark));
    if (!settings.isEmpty()) {
      document.append("settings", new BsonString(settings));
    }
    if (landmark != null) {
      document.append("landmark", landmark.toDocument());
    }
    if (exactness != null) {
      document.append("newest", exactness.toDocument());
    }
    if (copy.active()) {
      document.append("copy", copy.toDocument());
    }
    return document;
  }

  /** Converts the checkpoint to one line of JSON, for message headers and columns. */
  public String toJson() {
    return CheckpointJson.write(this);
  }

  /**
   * Reads what {@link #toDocument} wrote.
   *
   * @throws MillraceException with {@link Failure.Fatal} if the document is not a checkpoint, or
   *     with {@code Failure.Outdated} if a newer version of Millrace wrote it
   */
  public static Checkpoint of(BsonDocument document) {
    try {
      Format.demand("the checkpoint", Format.of(document), FORMAT);
      return new Checkpoint(
          Position.of(document.getDocument("token")),
          new Term(document.getNumber("term").longValue()),
          text(document.get("deployment")),
          text(document.get("scope")),
          text(document.get("mark")),
          document.containsKey("copy")
              ? CopyState.of(document.getDocument("copy"))
              : CopyState.NONE,
          text(document.get("settings")),
          document.get("landmark") instanceof BsonDocument it ? Landmark.in(it) : null,
          document.get("newest") instanceof BsonDocument it ? Exactness.in(it) : null);
    } catch (RuntimeException e) {
      if (e instanceof MillraceException already) {
        throw already;
      }
      throw unreadable(e.getMessage(), e);
    }
  }

  /** Reads what {@link #toJson} wrote. */
  public static Checkpoint ofJson(String json) {
    return CheckpointJson.read(json);
  }

  static MillraceException unreadable(@Nullable String why, RuntimeException cause) {
    return Failure.fatal(
        "MR-STATE-UNREADABLE", "Millrace cannot read the stored checkpoint: " + why, cause);
  }

  private static String text(@Nullable BsonValue value) {
    return value != null && value.isString() ? value.asString().getValue() : "";
  }
}
