package dev.millrace.targets.opensearch;

import static dev.millrace.targets.TargetTraits.Flag.SHOWS_COLUMN_GAPS;

import dev.millrace.checkpoint.internal.AdoptingStore;
import dev.millrace.internal.log.Warning;
import dev.millrace.json.JsonMode;
import dev.millrace.model.Change;
import dev.millrace.model.Failure;
import dev.millrace.model.Finding;
import dev.millrace.model.LastingSetting;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Probe;
import dev.millrace.owner.OwnedTables;
import dev.millrace.table.TableName;
import dev.millrace.table.TableOptions;
import dev.millrace.table.internal.rules.RowSettings;
import dev.millrace.targets.Rebuild;
import dev.millrace.targets.SinkContext;
import dev.millrace.targets.TargetParts;
import dev.millrace.targets.TargetTraits;
import dev.millrace.targets.Trial;
import dev.millrace.targets.opensearch.client.Cluster;
import dev.millrace.targets.opensearch.client.Login;
import dev.millrace.targets.opensearch.client.SearchHttp;
import dev.millrace.targets.opensearch.index.DerivedVectors;
import dev.millrace.targets.opensearch.index.DocumentIds;
import dev.millrace.targets.opensearch.index.Index;
import dev.millrace.targets.opensearch.index.IndexNames;
import dev.millrace.targets.opensearch.index.IndexRebuild;
import dev.millrace.targets.opensearch.index.Indexes;
import dev.millrace.targets.opensearch.writing.SearchPositions;
import dev.millrace.targets.opensearch.writing.SearchStorage;
import dev.millrace.writer.TableTarget;
import dev.millrace.writer.internal.StoragePositions;
import dev.millrace.writer.storage.Blame;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The indexes with one prefix in a cluster of OpenSearch or Elasticsearch.
 *
 * @param nativeSetting empty if {@link PipelineFormat} chooses the format of new indexes
 */
public record SearchTarget(
    Cluster cluster,
    IndexNames names,
    DocumentIds ids,
    TableOptions tables,
    Optional<Boolean> nativeSetting)
    implements TableTarget {
  public SearchTarget(Cluster cluster, IndexNames names, DocumentIds ids, TableOptions tables) {
    this(cluster, names, ids, tables, Optional.empty());
  }

  /** A target with default settings. */
  public static SearchTarget of(String url, String prefix) {
    SearchUrl address =
        SearchUrl.parse(url)
            .orElseThrow(() -> new IllegalArgumentException("expected " + SearchUrl.EXPECTED));
    Login login = address.login().<Login>map(Login.Basic::new).orElse(new Login.None());
    return new SearchTarget(
        new Cluster(List.of(address.node()), login, Optional.empty()),
        new IndexNames(prefix, Map.of()),
        DocumentIds.MILLRACE,
        new TableOptions(JsonMode.PLAIN, TableName.OF_COLLECTION, false, false));
  }

  @Override
  public String type() {
    return SearchType.NAME;
  }

  @Override
  public SearchStorage openStorage(String pipeline) {
    return openStorage(SinkContext.of(pipeline));
  }

  @Override
  public SearchStorage openStorage(SinkContext context) {
    return new SearchStorage(cluster, names, ids, nativeSetting, context);
  }

  /** Checks the login, and that the existing indexes can hold their collections. */
  @Override
  public List<Finding> check(Trial trial) {
    try (SearchStorage storage = openStorage(trial.pipeline())) {
      storage.indexes().find(names.state());
      String product =
          storage.indexes().client().isElasticsearch() ? "Elasticsearch" : "OpenSearch";
      List<Finding> findings =
          new ArrayList<>(List.of(Finding.ok(product + " at " + cluster.nodes().getFirst())));
      for (Change.Read document : trial.documents()) {
        findings.addAll(check(storage.indexes(), document.namespace()));
      }
      return findings;
    } catch (MillraceException e) {
      return List.of(Finding.fault(e.failure()));
    }
  }

  private List<Finding> check(Indexes indexes, Namespace collection) {
    String name = names.index(names.table(tables.name().of(collection)));
    try {
      Optional<Index> found = indexes.find(name);
      found.ifPresent(names.mark()::refuseForeign);
      // The aliases need the same privileges, which a role for the exact name does not give.
      indexes.findAll(name + Index.NEXT);
      return found
          .flatMap(it -> DerivedVectors.warning(it, collection))
          .map(Warning::finding)
          .stream()
          .toList();
    } catch (MillraceException e) {
      if (!Blame.isAssigned(e)) {
        throw e;
      }
      return List.of(Finding.fault(e.failure()));
    }
  }

  private AdoptingStore positions(String pipeline) {
    return StoragePositions.open(
        this, pipeline, new SearchPositions(openStorage(pipeline).indexes(), names.state()));
  }

  @Override
  public Probe probe() {
    return new SearchHttp(cluster, names.state());
  }

  private OwnedTables openTables(String pipeline) {
    return new SearchView(this, openStorage(pipeline), pipeline);
  }

  private Rebuild rebuild(String pipeline, Namespace collection) {
    try (SearchView view = new SearchView(this, openStorage(pipeline), pipeline)) {
      String name =
          view.indexName(collection)
              .orElseThrow(() ->
                  Failure.fatal(
                      IndexRebuild.FAILED,
                      "%s has no index in %s. Name a collection or view that `millrace status` lists"
                          .formatted(collection, cluster.name())));
      view.refuseForeign(collection);
      boolean isNative = view.createsNativeIndexes(collection::equals);
      return new IndexRebuild(openStorage(pipeline).indexes(), name, isNative);
    }
  }

  /** Several instances meet no obstacle, because the writers' aliases fence a former leader. */
  @Override
  public TargetTraits traits() {
    return TableTarget.super
        .traits()
        .with(SHOWS_COLUMN_GAPS)
        .withObstacle(Optional.empty())
        .withLastingSettings(
            List.of(
                LastingSetting.ofDocuments("sink.monstache", ids.equals(DocumentIds.MONSTACHE))))
        .withRowSettings(
            RowSettings.of(
                tables, Map.of("sink.indexes", new TreeMap<>(names.chosen()).toString())));
  }

  @Override
  public TargetParts parts() {
    return TableTarget.super
        .parts()
        .withPositionKeeper(this::positions)
        .withOwners(this::openTables)
        .withRebuilds(this::rebuild)
        .withNameMapping(this::unusedMappings);
  }

  private Map<String, Set<String>> unusedMappings(Set<Namespace> collections) {
    Set<String> unused = new TreeSet<>(names.chosen().keySet());
    collections.forEach(it -> unused.remove(IndexNames.valid(tables.name().of(it))));
    return unused.isEmpty() ? Map.of() : Map.of("sink.indexes", unused);
  }
}
