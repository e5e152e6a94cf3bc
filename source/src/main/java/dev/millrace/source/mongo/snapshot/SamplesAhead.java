package dev.millrace.source.mongo.snapshot;

import com.mongodb.client.MongoClient;
import com.mongodb.client.model.Filters;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.source.mongo.connection.ConcurrentRequests;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads sample documents for a target that creates many tables, and asks for one collection after
 * the other. If round trips to MongoDB are slow, it also samples the next small collections
 * concurrently, in the order in which snapshots read them, and caches the results. For one thread
 * at a time.
 */
public final class SamplesAhead {
  private static final Logger LOG = LoggerFactory.getLogger(SamplesAhead.class);

  /**
   * After this many collections were requested within {@code PERIOD_SECONDS}, further collections
   * are sampled in advance.
   */
  private static final int SINGLE_REQUESTS = 3;

  private static final int MAX_SAMPLED_TOGETHER = 64;
  private static final long SMALL_BYTES = 512 << 10;
  private static final long MAX_BYTES = 4 << 20;
  private static final long PERIOD_SECONDS = 20;

  /** The time limit is short, because the target waits with an open transaction. */
  private static final long MAX_MILLIS = 1_000;

  private final MongoClient client;
  private final MongoSourceOptions options;
  private final ConcurrentRequests requests;
  private Period period = new Period();

  /**
   * A cache that lasts {@code PERIOD_SECONDS} from its first request, and then releases its
   * samples.
   */
  private static final class Period {
    final Map<Namespace, List<RawValue>> samples = new ConcurrentHashMap<>();
    final Map<String, NavigableSet<Namespace>> byDatabase = new HashMap<>();
    final Set<Namespace> asked = new HashSet<>();

    /**
     * The sizes that were read; -1 if a collection is not to be read ahead again, also after an
     * error.
     */
    final Map<Namespace, Long> bytes = new ConcurrentHashMap<>();

    volatile boolean isOver;

    void end() {
      isOver = true;
      samples.clear();
    }
  }

  public SamplesAhead(MongoClient client, MongoSourceOptions options) {
    this.client = client;
    this.options = options;
    this.requests = new ConcurrentRequests(client, options.uri());
  }

  /** As {@link DocumentSample#read}. */
  public List<RawValue> of(Namespace namespace) {
    if (period.isOver) {
      period = new Period();
    }
    Period now = period;
    if (now.asked.isEmpty()) {
      CompletableFuture.delayedExecutor(PERIOD_SECONDS, TimeUnit.SECONDS).execute(now::end);
    }
    if (now.asked.add(namespace)
        && now.asked.size() > SINGLE_REQUESTS
        && !now.samples.containsKey(namespace)
        && mayBeSmall(now, namespace)
        && ConcurrentRequests.isDistant(client)) {
      try {
        readFrom(now, namespace);
      } catch (RuntimeException e) {
        // Do not log the exception's message: the error of a filter can quote a private value.
        LOG.debug("sampling collections one by one after a {}", e.getClass().getSimpleName());
      }
    }
    List<RawValue> ahead = now.samples.remove(namespace);
    if (now.isOver) {
      now.end();
    }
    return ahead != null ? ahead : DocumentSample.read(client, options, namespace);
  }

  private static boolean mayBeSmall(Period now, Namespace namespace) {
    Long bytes = now.bytes.get(namespace);
    return bytes == null || (bytes > 0 && bytes <= SMALL_BYTES);
  }

  private void readFrom(Period now, Namespace first) {
    NavigableSet<Namespace> all = now.byDatabase.computeIfAbsent(first.database(), this::followed);
    List<Namespace> next =
        Stream.concat(all.tailSet(first).stream(), all.headSet(first).stream())
            .filter(it -> it.equals(first) || (!now.asked.contains(it) && mayBeSmall(now, it)))
            .limit(MAX_SAMPLED_TOGETHER)
            .toList();
    CollectionSizes sizes = new CollectionSizes(client, MAX_MILLIS);
    List<Namespace> unmeasured = next.stream().filter(it -> !now.bytes.containsKey(it)).toList();
    unmeasured.forEach(it -> now.bytes.put(it, -1L));
    requests.forEach(unmeasured, it -> now.bytes.put(it, sizes.of(it).bytes()));
    List<Namespace> small = new ArrayList<>();
    long bytes =
        now.samples.values().stream().flatMap(List::stream).mapToLong(RawValue::length).sum();
    for (Namespace each : next) {
      if (mayBeSmall(now, each) && bytes < MAX_BYTES) {
        bytes += now.bytes.getOrDefault(each, 0L);
        small.add(each);
        now.bytes.put(each, -1L);
      }
    }
    requests.forEach(small, it -> now.samples.put(it, DocumentSample.read(client, options, it)));
  }

  private NavigableSet<Namespace> followed(String database) {
    NavigableSet<Namespace> names =
        client
            .getDatabase(database)
            .listCollectionNames()
            .authorizedCollections(true)
            .filter(Filters.eq("type", "collection"))
            .maxTime(MAX_MILLIS, TimeUnit.MILLISECONDS)
            .map(name -> new Namespace(database, name))
            .into(new TreeSet<>());
    names.removeIf(name -> !options.scope().includes(name));
    return names;
  }
}
