package dev.millrace.table;

import dev.millrace.model.ClusterTime;
import dev.millrace.model.ExactBson;
import dev.millrace.model.Format;
import dev.millrace.model.RawValue;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonBinary;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonString;
import org.bson.BsonValue;

/**
 * The stored result of comparing one collection with its table, which lets the next comparison skip
 * unchanged documents. The comparison began at {@code mark}, and found all documents and rows
 * equal, except for the ids in {@code open}. So they are still equal, unless they have changed in
 * the source or the target since {@code mark}.
 *
 * @param mark a moment before the comparison read its first document
 * @param scope a fingerprint of the settings that select and alter documents, such as filters
 * @param open the {@code _id}s for which document and row were not found equal. The next comparison
 *     must check them again
 * @param complete false if {@code open} lacks some of those ids. The proof then allows no document
 *     to be skipped, but still replaces older proofs.
 */
public record Proof(Mark mark, String scope, List<BsonValue> open, boolean complete) {
  /**
   * The size limit of the ids in {@code open}, enough for about 20,000 ObjectIds. The list must
   * stay small, because the background comparison stores it again and again as it advances.
   */
  private static final int MAX_OPEN_BYTES = 400_000;

  /**
   * A moment in the change histories of source and target, from which later changes can be listed.
   *
   * @param sourceTime a comparison must read documents as of this cluster time or later
   * @param facts further data about that moment, which only the target's {@link Proofs} interprets;
   *     never modified
   */
  public record Mark(long sourceTime, BsonDocument facts) {}

  public Proof {
    open = List.copyOf(open);
  }

  /** Begins a proof, before the first document is read. */
  public Proof(Mark mark, String scope) {
    this(mark, scope, List.of(), true);
  }

  /**
   * Returns a copy with these ids added to {@code open}. If the list would exceed its size limit,
   * returns an incomplete proof instead.
   */
  public Proof except(Collection<BsonValue> ids) {
    if (ids.isEmpty() || !complete) {
      return this;
    }
    List<BsonValue> all = Stream.concat(open.stream(), ids.stream()).toList();
    return RawValue.of(new BsonArray(all)).length() > MAX_OPEN_BYTES
        ? incomplete()
        : new Proof(mark, scope, all, true);
  }

  public Proof incomplete() {
    return new Proof(mark, scope, List.of(), false);
  }

  /** Returns whichever of the two proofs has the later mark. */
  public Proof orNewer(Proof other) {
    return ClusterTime.isAfter(other.mark.sourceTime(), mark.sourceTime()) ? other : this;
  }

  /**
   * Converts the proof to BSON. The ids are packed into one binary value, because some ids would
   * not survive unchanged if a target stored them as ordinary values or as JSON.
   */
  public BsonDocument toDocument() {
    return new BsonDocument("format", new BsonInt32(Format.FIRST))
        .append("time", new BsonInt64(mark.sourceTime()))
        .append("facts", mark.facts())
        .append("scope", new BsonString(scope))
        .append("open", new BsonBinary(RawValue.of(new BsonArray(open)).copy()))
        .append("complete", BsonBoolean.valueOf(complete));
  }

  /** Reads the result of {@code toDocument}; empty if it is damaged or has a newer format. */
  public static Optional<Proof> of(BsonDocument stored) {
    try {
      if (Format.of(stored) > Format.FIRST) {
        return Optional.empty();
      }
      byte[] open = stored.getBinary("open").getData();
      return Optional.of(
          new Proof(
              new Mark(stored.getInt64("time").getValue(), stored.getDocument("facts")),
              stored.getString("scope").getValue(),
              List.copyOf(ExactBson.document(RawValue.document(open, 0, open.length)).values()),
              stored.getBoolean("complete").getValue()));
    } catch (RuntimeException e) {
      // The driver throws many kinds of exception for a damaged document.
      return Optional.empty();
    }
  }
}
