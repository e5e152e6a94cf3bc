package dev.millrace.sql.state;

import dev.millrace.table.ColumnType;
import java.time.Instant;
import java.util.Optional;
import org.bson.BsonBoolean;
import org.bson.BsonDateTime;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonString;

/**
 * What Millrace records about a column whose field has had values of another type, or that a user
 * has retyped. Most columns have no note.
 *
 * @param isChosen whether the type is from {@code --retype}, so that Millrace must keep it
 * @param isMixed whether the field had values of other types when the user chose the type
 * @param attempts how many retypes Millrace has begun by itself
 * @param deletes the most documents that one run has seen deleted, up to {@link #MANY_DELETES}
 * @param retype the unfinished change of the type
 * @param last the last change that has completed
 * @param failure why the last retype was abandoned; empty if it was not
 */
public record TypeNote(
    boolean isChosen,
    boolean isMixed,
    int attempts,
    long deletes,
    Optional<Retype> retype,
    Optional<Change> last,
    String failure) {
  /** The note of a column that has just got its first value of another type. */
  public static final TypeNote FIRST =
      new TypeNote(false, false, 0, 0, Optional.empty(), Optional.empty(), "");

  /** More deletes than these make no difference. */
  private static final long MANY_DELETES = 200;

  /** The steps of a retype. Their names are stored. */
  public enum Phase {
    /** The table is unchanged so far. */
    REQUESTED,
    /** The table has a second column of the new type, which gets the values. */
    FILLING,
    /** The retype has failed, and the second column must be dropped. */
    ABANDONED,
    /**
     * The table has one column again, but rows can list its field in {@code _mismatches} wrongly.
     */
    TIDYING
  }

  /** Who wants a new type. The names are stored. */
  public enum Origin {
    EVIDENCE,
    SETTINGS,
    COMMAND
  }

  /**
   * An unfinished change of a column's type.
   *
   * @param pipeline the pipeline that completes it
   * @param sqlType a type of the database that the settings name; otherwise empty
   * @param mayLose whether the user accepts that the column loses values
   */
  public record Retype(
      String pipeline,
      Phase phase,
      ColumnType type,
      String sqlType,
      Origin origin,
      boolean mayLose) {
    public Retype in(Phase next) {
      return new Retype(pipeline, next, type, sqlType, origin, mayLose);
    }

    public Retype of(String otherPipeline) {
      return new Retype(otherPipeline, phase, type, sqlType, origin, mayLose);
    }
  }

  /** A completed change, with the names of both types. */
  public record Change(Instant time, String from, String to) {}

  /** Returns the note for a retype that begins. */
  public TypeNote beginning(Retype next) {
    return new TypeNote(
        isChosen,
        isMixed,
        attempts + (next.origin() == Origin.EVIDENCE ? 1 : 0),
        deletes,
        Optional.of(next),
        last,
        "");
  }

  public TypeNote with(Retype next) {
    return new TypeNote(isChosen, isMixed, attempts, deletes, Optional.of(next), last, failure);
  }

  public TypeNote in(Phase next) {
    return with(retype.orElseThrow().in(next));
  }

  /** Returns the note for the moment in which the column gets its new type. */
  public TypeNote changed(Change change) {
    Retype done = retype.orElseThrow();
    return new TypeNote(
        done.origin() == Origin.COMMAND,
        isMixed,
        attempts,
        deletes,
        Optional.of(done.in(Phase.TIDYING)),
        Optional.of(change),
        "");
  }

  public TypeNote abandoned(String reason) {
    return new TypeNote(
        isChosen,
        isMixed,
        attempts,
        deletes,
        retype.map(it -> it.in(Phase.ABANDONED)),
        last,
        reason);
  }

  public TypeNote ended() {
    return new TypeNote(isChosen, isMixed, attempts, deletes, Optional.empty(), last, failure);
  }

  public TypeNote chosen() {
    return new TypeNote(true, isMixed, attempts, deletes, retype, last, failure);
  }

  public TypeNote withMixedValues(boolean areMixed) {
    return new TypeNote(isChosen, areMixed, attempts, deletes, retype, last, failure);
  }

  /** Whether the user has accepted that queries compare all values as the column's type. */
  public boolean acceptsOtherTypes() {
    return isChosen && isMixed;
  }

  public TypeNote withDeletes(long seen) {
    return new TypeNote(
        isChosen,
        isMixed,
        attempts,
        Math.clamp(seen, deletes, MANY_DELETES),
        retype,
        last,
        failure);
  }

  /** Whether the note records nothing but that the column has had a value of another type. */
  public boolean isOnlyForChecks() {
    return !isChosen && attempts == 0 && retype.isEmpty() && last.isEmpty();
  }

  /** Whether rows can list the field in {@code _mismatches} although its column has the value. */
  public boolean hasUntidyRows() {
    return retype.filter(it -> it.mayLose() || it.phase() == Phase.TIDYING).isPresent();
  }

  String toJson() {
    BsonDocument json =
        new BsonDocument("chosen", BsonBoolean.valueOf(isChosen))
            .append("mixed", BsonBoolean.valueOf(isMixed))
            .append("attempts", new BsonInt32(attempts))
            .append("deletes", new BsonInt64(deletes))
            .append("failure", new BsonString(failure));
    retype.ifPresent(it ->
        json.append(
            "retype",
            new BsonDocument("pipeline", new BsonString(it.pipeline()))
                .append("phase", new BsonString(it.phase().name()))
                .append("type", new BsonString(it.type().word()))
                .append("sql_type", new BsonString(it.sqlType()))
                .append("origin", new BsonString(it.origin().name()))
                .append("may_lose", BsonBoolean.valueOf(it.mayLose()))));
    last.ifPresent(it ->
        json.append(
            "last",
            new BsonDocument("time", new BsonDateTime(it.time().toEpochMilli()))
                .append("from", new BsonString(it.from()))
                .append("to", new BsonString(it.to()))));
    return json.toJson();
  }

  static TypeNote parse(String text) {
    BsonDocument json = BsonDocument.parse(text);
    return new TypeNote(
        json.getBoolean("chosen").getValue(),
        json.getBoolean("mixed").getValue(),
        json.getInt32("attempts").getValue(),
        json.getNumber("deletes").longValue(),
        Optional.ofNullable(json.get("retype")).map(it -> retypeOf(it.asDocument())),
        Optional.ofNullable(json.get("last")).map(it -> changeOf(it.asDocument())),
        json.getString("failure").getValue());
  }

  private static Retype retypeOf(BsonDocument json) {
    return new Retype(
        json.getString("pipeline").getValue(),
        Phase.valueOf(json.getString("phase").getValue()),
        ColumnType.of(json.getString("type").getValue()),
        json.getString("sql_type").getValue(),
        Origin.valueOf(json.getString("origin").getValue()),
        json.getBoolean("may_lose").getValue());
  }

  private static Change changeOf(BsonDocument json) {
    return new Change(
        Instant.ofEpochMilli(json.getDateTime("time").getValue()),
        json.getString("from").getValue(),
        json.getString("to").getValue());
  }
}
