package dev.millrace.config;

import static dev.millrace.targets.TargetTraits.Flag.KEEPS_DROPPED;

import dev.millrace.model.NamePattern;
import dev.millrace.source.Views;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/** Reads the views of a pipeline, and refuses the settings that would make their rows wrong. */
final class ViewsReader {
  private static final String KEY = "views";
  private static final String NAME = "the name of a view in the database, without *";
  private static final String ON = "the name of a collection or a view in the database";
  private static final String PIPELINE = "a list of stages, such as [{$match: {status: open}}]";

  /** Keys of {@code source} that do not go with views, each with what to do instead. */
  private static final Map<String, String> REPLACED =
      new TreeMap<>(
          Map.of(
              "collections", "the collections under views too, or in a second pipeline",
              "exclude", "only the wanted views",
              "databases", "one database",
              "filter", "a $match in the view",
              "per_collection", "a $match or $project in each view",
              "projection", "a $project in the view",
              "operations", "no such key: the target equals the view",
              "full_document", "no such key: each change of a view is a whole row",
              "pre_images", "no such key: views use pre-images wherever MongoDB stores them",
              "secondary_reads", "no such key: views are read from the primary"));

  private final Section source;
  private final Optional<String> database;
  private final List<String> names = new ArrayList<>();
  private final Map<String, Views.Definition> defined = new HashMap<>();

  ViewsReader(Section source, Optional<String> database) {
    this.source = source;
    this.database = database;
  }

  Views read() {
    names.addAll(source.listWithMappings(KEY, this::name, NAME, this::define));
    if (source.hasUnoffered(KEY)) {
      REPLACED.forEach((key, instead) -> {
        if (source.hasUnoffered(key)) {
          source.fault(key, "this key together with views", instead);
        }
      });
    }
    if (Set.copyOf(names).size() < names.size()) {
      source.fault(KEY, "the same name twice", "each view once");
    }
    return new Views(names, defined);
  }

  private Optional<String> name(String text) {
    return Optional.of(CollectionNames.withoutDatabase(text, database))
        .filter(it -> CollectionNames.isValid(it, false) && !NamePattern.isPattern(it));
  }

  private void define(Section view) {
    Optional<String> name = view.required("name", this::name, "a name for the view, without *");
    Optional<String> on = view.required("on", this::name, ON);
    List<BsonDocument> stages = stages(view);
    view.finish();
    if (name.isPresent() && on.isPresent()) {
      names.add(name.get());
      defined.put(name.get(), new Views.Definition(on.get(), stages));
    }
  }

  /** Reads a YAML list, or a string with Extended JSON. */
  private static List<BsonDocument> stages(Section view) {
    String key = "pipeline";
    Optional<String> list = view.jsonList(key);
    Optional<List<BsonDocument>> stages =
        list.isPresent()
            ? list.flatMap(ViewsReader::parse)
            : view.required(key, ViewsReader::parse, PIPELINE);
    if (list.isPresent() && stages.isEmpty()) {
      view.fault(key, "a list that is not valid Extended JSON of stages", PIPELINE);
    }
    return stages.orElse(List.of());
  }

  private static Optional<List<BsonDocument>> parse(String json) {
    return SubsetReader.parse("{stages: " + json + "}")
        .filter(it -> it.size() == 1 && it.isArray("stages"))
        .map(it -> it.getArray("stages").getValues())
        .filter(stages -> stages.stream().allMatch(BsonValue::isDocument))
        .map(stages -> stages.stream().map(BsonValue::asDocument).toList());
  }

  /** Checks the settings that are read after the views. */
  static void refuseConflicts(Section section, PipelineConfig pipeline) {
    if (pipeline.source().views().isNone()) {
      return;
    }

    if (!pipeline.copy().isOn()) {
      section.fault(
          "snapshot", "never together with views", "initial, because views need snapshots");
    }
    if (pipeline.target().traits().has(KEEPS_DROPPED)) {
      section.fault("sink.on_drop", "keep together with views", "drop: the target equals the view");
    }
  }
}
