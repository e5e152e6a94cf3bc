package dev.millrace.targets.kafka;

import dev.millrace.deadletters.DeadLetter;
import dev.millrace.model.CommitPoint;
import dev.millrace.model.Namespace;
import java.util.List;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/** An item that a batch writes to Kafka. */
sealed interface Outgoing {
  /** What headers and objects take, roughly. */
  int RECORD_BYTES = 200;

  /** Bytes held. */
  long bytes();

  /** What it says of a whole collection. */
  default CollectionChange collection() {
    return CollectionChange.None.NONE;
  }

  /**
   * A record of one document, in the partition that its key leads to.
   *
   * @param value null for a tombstone
   * @param document from which a dead letter is made if Kafka rejects the record
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record OfDocument(
      String topic,
      byte[] key,
      byte @Nullable [] value,
      List<Header> headers,
      DocumentChange document)
      implements Outgoing {
    OfDocument asRetry() {
      DocumentChange retry =
          new DocumentChange(
              document.namespace(), document.id(), document.time(), document.operation(), true);
      return new OfDocument(topic, key, value, headers, retry);
    }

    @Override
    public long bytes() {
      return (long) RECORD_BYTES + key.length + (value == null ? 0 : value.length);
    }
  }

  /** A record about all documents before it, and so in each partition of each topic. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record OfCollection(
      List<String> topics,
      byte[] key,
      byte[] value,
      List<Header> headers,
      CollectionChange collection)
      implements Outgoing {
    @Override
    public long bytes() {
      return (long) RECORD_BYTES + key.length + value.length;
    }
  }

  /** Tombstones for documents that are no longer there, as the topics have them. */
  record Tombstones(CollectionChange collection) implements Outgoing {
    @Override
    public long bytes() {
      return RECORD_BYTES;
    }
  }

  /** News of a collection for which this form has no record. */
  record Unwritten(CollectionChange collection) implements Outgoing {
    @Override
    public long bytes() {
      return RECORD_BYTES;
    }
  }

  /** A document that no record can hold. */
  record Rejected(DeadLetter letter, boolean isRetry) implements Outgoing {
    @Override
    public long bytes() {
      return (long) RECORD_BYTES + letter.reason().length();
    }
  }

  /**
   * Which document changed, and how.
   *
   * @param id as dead letters have it
   * @param time the cluster time, as the server's 64 bits
   * @param operation as {@code insert}
   * @param isRetry whether this is the automatic retry of a dead letter
   */
  record DocumentChange(
      Namespace namespace, String id, long time, String operation, boolean isRetry) {}

  /** What becomes of all documents of a collection. */
  sealed interface CollectionChange {
    /** Nothing. */
    enum None implements CollectionChange {
      NONE,
      /** The pipeline reached a commit point. */
      COMMITTED,
      /** The last commit point no longer holds. */
      WITHDRAWN;

      static None of(CommitPoint point) {
        return point.consistent() ? COMMITTED : WITHDRAWN;
      }
    }

    /**
     * A new snapshot of them begins.
     *
     * @param since as in {@link Swept}
     */
    record Reset(Namespace namespace, long since) implements CollectionChange {}

    /** They are gone. */
    record Dropped(Namespace namespace) implements CollectionChange {}

    /** They have another name, and those that had it before are gone. */
    record Renamed(Namespace from, Namespace to) implements CollectionChange {}

    /**
     * Those that neither a snapshot nor the stream wrote since this cluster time are gone.
     *
     * @param since as the server's 64 bits
     */
    record Swept(Namespace namespace, long since) implements CollectionChange {}
  }
}
