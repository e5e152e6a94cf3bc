package dev.millrace.targets.kafka;

import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.json.JsonMode;
import dev.millrace.lab.Lab;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.Finding;
import dev.millrace.model.Generation;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.sink.internal.sweep.SweepCheck;
import dev.millrace.targets.SinkContext;
import dev.millrace.targets.Trial;
import dev.millrace.targets.kafka.settings.Compression;
import dev.millrace.targets.kafka.settings.HeaderForm;
import dev.millrace.targets.kafka.settings.TopicNames;
import dev.millrace.targets.kafka.settings.ValueForm;
import dev.millrace.targets.kafka.write.KafkaSink;
import dev.millrace.testing.Changes;
import dev.millrace.testing.CopyStates;
import dev.millrace.testing.NeedsServers;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.junit.jupiter.api.AfterEach;

/** A sink and its checkpoint store, started as the engine starts them, and an administrator. */
@NeedsServers
abstract class PipelineFixture {
  static final Map<String, String> EXPIRING = Map.of("cleanup.policy", "delete");

  final String database = Lab.freshName("shop");
  final Namespace users = new Namespace(database, "users");
  final Namespace items = new Namespace(database, "items");
  final String topic = users.toString();
  final Changes source = new Changes();

  KafkaTarget config = config(ValueForm.DOCUMENT);
  final Administrator administrator = new Administrator(config);
  CopyState copy = CopyStates.copied(users, items);
  CheckpointStore store;
  KafkaSink sink;
  Term term;
  SweepCheck sweepCheck = SweepCheck.NONE;

  final KafkaTarget config(ValueForm value) {
    return new KafkaTarget(
        List.of(Lab.kafka().address()),
        new TopicNames("{database}.{collection}", false),
        "millrace." + database,
        value,
        JsonMode.RELAXED,
        HeaderForm.PLAIN,
        true,
        Compression.LZ4,
        0,
        0,
        MisfitPolicy.DEAD_LETTER,
        Map.of());
  }

  @AfterEach
  final void closeAll() {
    stop();
    administrator.close();
  }

  final void stop() {
    if (sink != null) {
      sink.close();
      store.close();
      sink = null;
    }
  }

  final Optional<Checkpoint> start() {
    stop();
    store = config.parts().positions().orElseThrow().open("test");
    sink = new KafkaSink(config, SinkContext.of("test").withSweeps(sweepCheck));
    CheckpointStore.Begun begun = store.begin(new CheckpointStore.Owner("test", ""));
    term = begun.term();
    return sink.fence(term, begun.checkpoint());
  }

  /** Starts, and returns the collections that need a snapshot. */
  final List<Namespace> pendingAfterStart() {
    return start().orElseThrow().copy().collections().entrySet().stream()
        .filter(it -> it.getValue().isPending())
        .map(Map.Entry::getKey)
        .toList();
  }

  final Checkpoint deliver(Change... changes) {
    Parcel parcel = sink.newParcel();
    List.of(changes).forEach(parcel::add);
    return parcel.send(source.checkpoint(term).with(copy)).await();
  }

  /** Inserts into {@link #users}, with ids from 0. */
  final Change[] inserts(int count) {
    return IntStream.range(0, count)
        .mapToObj(id -> source.insert(users, document(id, 1)))
        .toArray(Change[]::new);
  }

  /** With random bytes, which no compression makes smaller. */
  static BsonDocument document(int id, int bytes) {
    byte[] photo = new byte[bytes];
    new Random(id).nextBytes(photo);
    return new BsonDocument("_id", new BsonInt32(id)).append("photo", new BsonBinary(photo));
  }

  final List<ConsumerRecord<byte[], byte[]>> records(String name) {
    return new Topics(config).records(name);
  }

  /** The keys that compaction keeps, each once for every partition that has it. */
  final List<String> keys(String name) {
    Map<String, ConsumerRecord<byte[], byte[]>> last = new LinkedHashMap<>();
    records(name).forEach(it -> last.put(it.partition() + "/" + Topics.text(it.key()), it));
    return last.values().stream()
        .filter(it -> it.value() != null)
        .map(it -> Topics.text(it.key()))
        .toList();
  }

  /** The codes of the warnings and errors of {@code check}. */
  final List<String> checked(Namespace collection) {
    Change.Read sample = source.read(collection, document(0, 1), Generation.NONE);
    return config.check(new Trial("test", Optional.empty(), List.of(sample))).stream()
        .map(Finding::code)
        .filter(code -> !code.isEmpty())
        .toList();
  }

  static Failure failure(ThrowingCallable action) {
    return catchThrowableOfType(MillraceException.class, action).failure();
  }
}
