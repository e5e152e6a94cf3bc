package dev.millrace.targets.kafka.records;

import dev.millrace.deadletters.DeadLetter;
import dev.millrace.model.CommitPoint;
import dev.millrace.model.Namespace;
import java.util.List;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/** An item that a batch writes to Kafka. */
public sealed interface Outgoing {
  /** The estimated bytes of a record's headers and Java objects. */
  int RECORD_BYTES = 200;

  /** The approximate memory that this item occupies. */
  long bytes();

  /** The item's effect on a whole collection. */
  default CollectionChange collection() {
    return CollectionChange.None.NONE;
  }

  /**
   * A record of one document. Its key determines the partition.
   *
   * @param value null for a tombstone
   * @param document describes the change, for the dead letter if Kafka rejects the record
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
              document.namespace(),
              document.id(),
              document.time(),
              document.operation(),
              true,
              document.isPatch());
      return new OfDocument(topic, key, value, headers, retry);
    }

    @Override
    public long bytes() {
      return (long) RECORD_BYTES + key.length + (value == null ? 0 : value.length);
    }
  }

  /**
   * A record about a whole collection, a database drop or a commit point. It goes to every
   * partition of its topics, so that it follows all earlier records of the documents.
   */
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

  /**
   * Stands for the tombstones of all documents that a drop, a rename or a completed snapshot
   * removes. The writer finds their keys by reading the topic.
   */
  record Tombstones(CollectionChange collection) implements Outgoing {
    @Override
    public long bytes() {
      return RECORD_BYTES;
    }
  }

  /** A change of a collection for which the configured value format has no record. */
  record Unwritten(CollectionChange collection) implements Outgoing {
    @Override
    public long bytes() {
      return RECORD_BYTES;
    }
  }

  /** The dead letter of a document that cannot be written as a record. */
  record Rejected(DeadLetter letter, boolean isRetry) implements Outgoing {
    @Override
    public long bytes() {
      return (long) RECORD_BYTES + letter.reason().length();
    }
  }

  /**
   * Describes the change behind a record, in case it becomes a dead letter.
   *
   * @param id the document's id, in the format of dead letters
   * @param time the cluster time of the change
   * @param operation such as {@code insert}
   * @param isRetry whether this is the automatic retry of a dead letter
   * @param isPatch whether the record has only changed fields, and so resolves no dead letter
   */
  record DocumentChange(
      Namespace namespace,
      String id,
      long time,
      String operation,
      boolean isRetry,
      boolean isPatch) {}

  /** A change that affects all documents of a collection. */
  sealed interface CollectionChange {
    /** No collection changes as a whole. */
    enum None implements CollectionChange {
      NONE,
      /** The pipeline reached a commit point. */
      COMMITTED,
      /**
       * The pipeline withdrew its last commit point: the target is not consistent until the next
       * one.
       */
      WITHDRAWN;

      static None of(CommitPoint point) {
        return point.consistent() ? COMMITTED : WITHDRAWN;
      }
    }

    /**
     * A new snapshot of the collection begins.
     *
     * @param since the cluster time at which it begins
     */
    record Reset(Namespace namespace, long since) implements CollectionChange {}

    /** The collection was dropped, or the database if the collection's name is empty. */
    record Dropped(Namespace namespace) implements CollectionChange {}

    /** The collection was renamed, and replaces any collection that had the new name. */
    record Renamed(Namespace from, Namespace to) implements CollectionChange {}

    /**
     * A snapshot is complete. Documents that were not written since it began no longer exist in the
     * source.
     *
     * @param since the cluster time at which it began
     */
    record Swept(Namespace namespace, long since) implements CollectionChange {}
  }
}
