package dev.millrace.demo.targets;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.mongodb.MongoNamespace;
import dev.millrace.lab.DemoPlace;
import dev.millrace.lab.DemoTarget;
import dev.millrace.lab.DemoTargetType;
import dev.millrace.lab.SearchServer;
import dev.millrace.lab.SinkImage;
import dev.millrace.model.Namespace;
import dev.millrace.table.TableView;
import dev.millrace.targets.opensearch.SearchTarget;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.bson.Document;

/** Provides a temporary OpenSearch as the demo's target. */
public final class SearchDemo implements DemoTargetType {
  private static final int PAGE = 1_000;
  private static final String REQUEST = "POST products/_search";
  private static final String QUERY =
      """
      {"query": {"match": {"name": {"query": "expresso grindr", "fuzziness": "AUTO"}}}}
      """;

  @Override
  public String name() {
    return "opensearch";
  }

  @Override
  public Optional<AddressOption> address() {
    return Optional.empty();
  }

  @Override
  public DemoTarget start(DemoPlace place) {
    return new Node(SearchServer.start(SearchServer.Product.OPENSEARCH, place.binaries()));
  }

  /** Reads the documents of all indexes. */
  public static SinkImage image(SearchTarget target) {
    SinkImage image = new SinkImage();
    try (TableView view = target.parts().tables().orElseThrow().open("demo")) {
      for (Namespace name : view.collections()) {
        MongoNamespace collection = new MongoNamespace(name.database(), name.collection());
        Stream.iterate(
                view.keys(name, null, PAGE),
                keys -> !keys.isEmpty(),
                keys -> view.keys(name, keys.getLast(), PAGE))
            .forEach(keys ->
                view.rows(
                    name,
                    keys,
                    (key, json, version) ->
                        image.putPlain(
                            collection, key, new String(Objects.requireNonNull(json), UTF_8))));
      }
    }
    return image;
  }

  private record Node(SearchServer end) implements DemoTarget {
    @Override
    public String title() {
      return "OpenSearch at " + address();
    }

    @Override
    public String address() {
      return end.url();
    }

    @Override
    public String variable() {
      return "OPENSEARCH_URL";
    }

    @Override
    public boolean isAudited() {
      return true;
    }

    @Override
    public String configured(String address) {
      return "{type: opensearch, url: \"%s\"}".formatted(address);
    }

    @Override
    public String exampleTitle() {
      return "A search with two typing errors";
    }

    @Override
    public Optional<String> example() {
      end.api().call("POST products/_refresh?ignore_unavailable=true");
      List<String> found =
          end
              .api()
              .call(REQUEST + "?ignore_unavailable=true", QUERY)
              .get("hits", Document.class)
              .getList("hits", Document.class)
              .stream()
              .map(hit -> hit.get("_source", Document.class))
              .map(it ->
                  String.format(
                      Locale.ROOT,
                      " %-24s %6.2f",
                      it.get("name"),
                      it.get("price", Number.class).doubleValue()))
              .toList();
      return found.isEmpty()
          ? Optional.empty()
          : Optional.of(REQUEST + "\n" + QUERY + "\n" + String.join("\n", found));
    }

    @Override
    public Optional<DemoTarget> forViews() {
      return Optional.of(this);
    }

    @Override
    public SinkImage read() {
      return image(SearchTarget.of(address(), ""));
    }
  }
}
