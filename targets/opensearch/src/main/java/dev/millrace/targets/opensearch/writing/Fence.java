package dev.millrace.targets.opensearch.writing;

import dev.millrace.targets.opensearch.client.SearchFailures;
import dev.millrace.targets.opensearch.index.Index;
import dev.millrace.targets.opensearch.index.Indexes;
import dev.millrace.targets.opensearch.index.PrefixMark;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import tools.jackson.databind.node.ObjectNode;

/**
 * Keeps late requests of earlier connections, such as a former leader's, from changing one index.
 * Each connection writes through an alias of its own, and removes the aliases of earlier
 * connections, so that their requests fail.
 *
 * <p>Each new alias has a higher number, its <em>epoch</em>, which is also part of the external
 * version of each write. So if the server has resolved an old alias just before its removal, that
 * request still cannot overwrite a newer document.
 */
final class Fence {
  /**
   * The lowest external version that Millrace writes. It must exceed the versions of existing
   * documents. The tool Monstache, which may have filled the index, uses MongoDB's cluster times as
   * versions, and they stay below this value until the year 2033.
   */
  private static final long FIRST_VERSION = 0x78L << 56;

  /**
   * The number of low bits of a version that count the writes within an epoch. The higher bits hold
   * the epoch.
   */
  private static final int COUNTER_BITS = 27;

  private static final long LAST_EPOCH = (Long.MAX_VALUE - FIRST_VERSION) >> COUNTER_BITS;
  private static final int ATTEMPTS = 3;

  private final Indexes indexes;
  private final String index;
  private final PrefixMark mark;

  /** Throws if this instance is no longer the leader. */
  private final Runnable requireLeader;

  private String alias = "";
  private long epoch;

  /** The number of calls of {@code write} in this epoch. */
  private long writes;

  Fence(Indexes indexes, Index index, PrefixMark mark, Runnable requireLeader) {
    this.mark = mark;
    this.indexes = indexes;
    this.index = index.name();
    this.requireLeader = requireLeader;
    beginEpoch(index, 0);
  }

  /**
   * Replaces the aliases of earlier writers with a new one, and only then checks that this instance
   * is still the leader. If it is, any newer leader will read the aliases after this change, and so
   * will remove this alias.
   *
   * @param aboveEpoch the new epoch is higher than this number, and than the index's current epoch
   */
  private void beginEpoch(Index current, long aboveEpoch) {
    mark.refuseForeign(current);
    long next = Math.max(current.epoch(), aboveEpoch) + 1;
    if (next > LAST_EPOCH) {
      throw Indexes.unsuitable(
          index, "another program has given a document the highest possible _version");
    }
    List<ObjectNode> actions = new ArrayList<>();
    String ownMark = mark.aliasOf(current);
    current.writerAliases().stream()
        .filter(it -> !it.equals(ownMark))
        .forEach(it -> actions.add(Indexes.alias("remove", current, it)));
    actions.add(Indexes.alias("add", current, ownMark));
    actions.add(Indexes.alias("add", current, current.writerAlias(next)));
    indexes.changeAliases(index, actions);
    if (!current.aliases().has(ownMark)) {
      // Of two prefixes that mark the index at once, at least one sees the other.
      mark.refuseForeign(indexes.require(index));
    }
    requireLeader.run();
    alias = current.writerAlias(next);
    epoch = next;
    writes = 0;
  }

  /** Whether the index still has this connection's alias. */
  boolean holds(Index current) {
    return current.aliases().has(alias);
  }

  /**
   * Writes with a version above all earlier ones.
   *
   * @param items adds the writes and deletes to a bulk request; called again for each retry
   * @return the reasons for rejected documents, by key
   */
  Map<String, String> write(Consumer<Bulk> items) {
    // Begin a new epoch when the counter no longer fits its bits.
    if (++writes >> COUNTER_BITS > 0) {
      beginEpoch(indexes.require(index), epoch);
    }
    for (int i = 0; i < ATTEMPTS; i++) {
      try (Bulk bulk =
          new Bulk(
              indexes.client(), index, alias, FIRST_VERSION + (epoch << COUNTER_BITS) + writes)) {
        items.accept(bulk);
        Bulk.Outcome outcome = bulk.finish();
        if (outcome.higherVersion() == 0) {
          return outcome.rejections();
        }
        // A stored document has a higher version: another program has updated it, or the last
        // writer's alias was lost, so that the epochs began again. Retry in a higher epoch.
        requireLeader.run();
        beginEpoch(
            indexes.require(index), (outcome.higherVersion() - FIRST_VERSION) >> COUNTER_BITS);
      }
    }
    throw SearchFailures.changed("another process keeps writing to index " + index);
  }
}
