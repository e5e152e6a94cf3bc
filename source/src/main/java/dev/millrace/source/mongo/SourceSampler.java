package dev.millrace.source.mongo;

import static dev.millrace.source.mongo.SourceNames.ifAllowed;

import com.mongodb.MongoExecutionTimeoutException;
import com.mongodb.client.MongoClient;
import com.mongodb.client.model.Filters;
import com.mongodb.connection.ClusterType;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.source.Subset;
import dev.millrace.source.mongo.connection.MongoRefusals;
import dev.millrace.source.mongo.fields.CollectionSample;
import dev.millrace.source.mongo.fields.FieldSample;
import dev.millrace.source.mongo.fields.ScannedView;
import dev.millrace.source.mongo.fields.SourceSamples;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.source.mongo.protocol.DocumentReads;
import dev.millrace.source.mongo.scan.ViewInputs;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.bson.BsonDocument;
import org.bson.RawBsonDocument;

public final class SourceSampler {
  private static final int SAMPLED_ROWS = 100;
  private static final int SAMPLE_SECONDS = 5;

  private final MongoClient client;
  private final SourceNames names;
  private final DocumentReads reads;
  private final Scope scope;
  private final Subset subset;
  private final boolean hasViews;

  private SourceSampler(MongoClient client, MongoSourceOptions options, boolean hasViews) {
    this.client = client;
    this.names = new SourceNames(client, options.scope(), hasViews);
    this.reads = DocumentReads.ofSamples(client, options);
    this.scope = options.scope();
    this.subset = options.subset();
    this.hasViews = hasViews;
  }

  /**
   * @param hasViews whether the pipeline can read views and time series
   */
  public static SourceSamples samplesOf(
      MongoClient client, MongoSourceOptions options, boolean hasViews) {
    return new SourceSampler(client, options, hasViews).samples();
  }

  private SourceSamples samples() {
    Map<Namespace, FieldSample> collections =
        ifAllowed(() -> names.existing().stream().filter(scope::includes)).stream()
            .collect(Collectors.toMap(it -> it, it -> new CollectionSample(reads, it)));
    return new SourceSamples(
        collections,
        Map.of(),
        Set::of,
        () -> ifAllowed(() -> names.all().stream()),
        this::shardKey,
        this::scannedView);
  }

  private Set<String> shardKey(Namespace name) {
    ClusterType type = client.getClusterDescription().getType();
    if (type != ClusterType.SHARDED && type != ClusterType.LOAD_BALANCED) {
      return Set.of();
    }
    return MongoRefusals.preferred(
            "reads of config.collections",
            "it notices a private field in a shard key only at the collection's first change",
            () ->
                client
                    .getDatabase("config")
                    .getCollection("collections", BsonDocument.class)
                    .find(Filters.eq(name.toString()))
                    .first())
        .map(it -> it.getDocument("key", new BsonDocument()).keySet())
        .orElse(Set.of());
  }

  private Optional<ScannedView> scannedView(Namespace name) {
    if (!hasViews || !scope.named().contains(name)) {
      return Optional.empty();
    }
    return MongoRefusals.unlessRefused(
            "listCollections in " + name.database(),
            "a scan leaves out that database",
            () -> ViewInputs.of(client, name, subset).orElse(null))
        .map(inputs -> new ScannedView(inputs, () -> firstRows(name)));
  }

  /**
   * The search visits every path, for which a {@link CollectionSample} would run the view again.
   */
  private List<RawValue> firstRows(Namespace view) {
    try {
      return ifAllowed(() ->
          reads
              .database(view.database())
              .getCollection(view.collection(), RawBsonDocument.class)
              .find()
              .limit(SAMPLED_ROWS)
              .maxTime(SAMPLE_SECONDS, TimeUnit.SECONDS)
              .map(it -> RawValue.of(it))
              .into(new ArrayList<>())
              .stream());
    } catch (MongoExecutionTimeoutException e) {
      return List.of();
    }
  }
}
