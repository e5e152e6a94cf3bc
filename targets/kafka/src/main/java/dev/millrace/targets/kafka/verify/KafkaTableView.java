package dev.millrace.targets.kafka.verify;

import dev.millrace.deadletters.DeadLetter;
import dev.millrace.json.BsonJson;
import dev.millrace.json.CanonicalKey;
import dev.millrace.json.JsonBuffer;
import dev.millrace.json.JsonMode;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.table.TableView;
import dev.millrace.targets.kafka.client.Clients;
import dev.millrace.targets.kafka.client.TopicReader;
import dev.millrace.targets.kafka.client.TopicReaders;
import dev.millrace.targets.kafka.records.DeadLetterRecords;
import dev.millrace.targets.kafka.records.RecordMaker;
import dev.millrace.targets.kafka.settings.KafkaSettings;
import dev.millrace.targets.kafka.topics.OtherPipelines;
import dev.millrace.targets.kafka.topics.RecordOwners;
import dev.millrace.targets.kafka.topics.StateTopic;
import dev.millrace.targets.kafka.topics.TopicAdmin;
import dev.millrace.targets.kafka.topics.TopicCatalog;
import dev.millrace.targets.kafka.topics.TopicFacts;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;

/**
 * Shows topics with {@code value: document} as tables, for {@code millrace verify}. Kafka finds no
 * record by its key, so each topic is read once from its beginning, and each later call reads what
 * was added. Values are compared by their hashes, so that no document is written to disk.
 */
public final class KafkaTableView implements TableView {
  private final KafkaSettings config;
  private final Clients clients;
  private final RecordHashes hashes = new RecordHashes();
  private final Admin admin;
  private final TopicAdmin topics;
  private final TopicReader reader;
  private final OtherPipelines others;
  private final JsonBuffer value = new JsonBuffer();

  /** The content of each topic, by its configured name. */
  private final Map<String, TopicImage> images = new HashMap<>();

  private TopicCatalog catalog = TopicCatalog.EMPTY;
  private RecordOwners owners;

  public KafkaTableView(KafkaSettings config, String pipeline) {
    this.config = config;
    this.clients = new Clients(config, "millrace-%s-verify".formatted(pipeline));
    try {
      this.admin = clients.admin();
    } catch (RuntimeException e) {
      hashes.close();
      throw e;
    }
    this.topics = new TopicAdmin(config, admin);
    this.reader = new TopicReader(clients, admin);
    this.others = new OtherPipelines(config, clients, topics, new TopicReaders(clients, admin));
    this.owners = new RecordOwners(others, catalog, List.of());
  }

  @Override
  public JsonMode json() {
    return config.json();
  }

  @Override
  public void spell(Namespace namespace, RawValue document, JsonBuffer out) {
    value.clear();
    BsonJson.document(document.bytes(), document.offset(), json(), value);
    out.raw(asJson(hashes.hash(value.array(), value.size())));
  }

  private static byte[] asJson(String hash) {
    return RecordMaker.utf8("{\"$hash\":\"" + hash + "\"}");
  }

  @Override
  public String key(RawValue id) {
    return CanonicalKey.of(id);
  }

  @Override
  public Set<Namespace> collections() {
    return clients.translatingErrors(
        "reading documents from",
        () -> {
          readCatalog();
          Set<Namespace> all = new HashSet<>();
          for (String configuredName : catalog.topics().keySet()) {
            if (!config.isInternal(configuredName)
                || configuredName.equals(config.topics().template())) {
              image(configuredName).ifPresent(it -> all.addAll(it.collections()));
            }
          }
          return all;
        });
  }

  @Override
  public List<String> keys(Namespace namespace, @Nullable String after, int limit) {
    return imageOf(namespace).map(it -> it.keys(namespace, after, limit)).orElse(List.of());
  }

  @Override
  public void rows(Namespace namespace, Collection<String> keys, Shown shown) {
    imageOf(namespace)
        .ifPresent(image -> {
          for (String key : keys) {
            image.hash(namespace, key).ifPresent(hash -> shown.row(key, asJson(hash), null));
          }
        });
  }

  private Optional<TopicImage> imageOf(Namespace namespace) {
    return clients.translatingErrors(
        "reading documents from", () -> image(config.topics().of(namespace)));
  }

  /** Returns the present documents of a topic; empty if it does not exist. */
  private Optional<TopicImage> image(String configuredName)
      throws ExecutionException, InterruptedException {
    if (!catalog.topics().containsKey(configuredName)) {
      readCatalog();
    }
    TopicCatalog.Topic known = catalog.topics().get(configuredName);
    TopicFacts topic = topics.describe(known == null ? configuredName : known.name()).orElse(null);
    if (topic == null) {
      return Optional.empty();
    }
    TopicImage image = images.get(configuredName);
    if (image == null || !image.isOf(topic)) {
      image = new TopicImage(config.topics(), configuredName, topic, hashes);
      images.put(configuredName, image);
    }
    image.catchUp(reader, owners);
    return Optional.of(image);
  }

  private void readCatalog() throws ExecutionException, InterruptedException {
    if (topics.exists(config.stateTopic())) {
      StateTopic.State state = new StateTopic(config.stateTopic()).readAfterShortWait(reader);
      catalog = state.catalog();
      owners = new RecordOwners(others, catalog, state.checkpoint().stream().toList());
    }
  }

  @Override
  public Set<String> deadLetters(Namespace namespace, Collection<String> keys) {
    Set<String> rejected = new HashSet<>();
    for (DeadLetter deadLetter :
        clients.translatingErrors("reading dead letters from", this::allDeadLetters)) {
      if (deadLetter.namespace().equals(namespace)) {
        // For a long _id, letter.id() is only a hash, so prefer the key.
        rejected.add(deadLetter.key().map(CanonicalKey::of).orElse(deadLetter.id()));
      }
    }
    rejected.retainAll(Set.copyOf(keys));
    return rejected;
  }

  private Collection<DeadLetter> allDeadLetters() throws ExecutionException, InterruptedException {
    String topic = config.deadLetterTopic();
    return topics.exists(topic) ? DeadLetterRecords.read(reader, topic).values() : List.of();
  }

  @Override
  public void close() {
    try (hashes) {
      reader.close();
      admin.close(Duration.ZERO);
    }
  }
}
