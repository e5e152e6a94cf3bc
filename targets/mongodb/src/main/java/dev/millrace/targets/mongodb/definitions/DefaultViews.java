package dev.millrace.targets.mongodb.definitions;

import dev.millrace.model.Namespace;
import dev.millrace.targets.mongodb.client.DefinitionScope;
import dev.millrace.targets.mongodb.client.DroppedCollections;
import dev.millrace.targets.mongodb.client.MongoSettings;
import dev.millrace.targets.mongodb.client.TargetClient;
import dev.millrace.targets.mongodb.state.StateDocument;
import java.util.Optional;

/**
 * The views that pipelines have created with {@link DefinitionScope#DEFAULT}. No setting has asked
 * for them, so they give way to a collection, such as the rows of a pipeline with {@code views}.
 * Throws the driver's exceptions.
 */
public record DefaultViews(TargetClient target, String ownDatabase) {
  /** Whether the name belongs to such a view. */
  public boolean has(Namespace targetName) {
    return new Catalog(target.client()).listed(targetName).flatMap(this::creatorOf).isPresent();
  }

  /** Drops such a view, and returns whether there was one. */
  public boolean drop(Namespace targetName, Runnable guard) {
    Optional<Definition> view = new Catalog(target.client()).listed(targetName);
    Optional<OwnDefinitions> creator = view.flatMap(this::creatorOf);
    creator.ifPresent(it -> {
      guard.run();
      DroppedCollections.ignore(
          () -> target.run(targetName.database(), view.orElseThrow().command("drop")));
      it.forget(view.orElseThrow());
    });
    return creator.isPresent();
  }

  /** Gives such a view to a successor, which must replace it when the source does. */
  void pass(Definition view, Namespace source, OwnDefinitions successor) {
    creatorOf(view)
        .ifPresent(it -> {
          successor.add(view, view.viewFingerprint(), source);
          it.forget(view);
        });
  }

  /** Empty after a cut-over, which gives the views to the applications. */
  private Optional<OwnDefinitions> creatorOf(Definition present) {
    if (present.kind() != Definition.Kind.VIEW) {
      return Optional.empty();
    }
    return OwnDefinitions.creatorsOfView(target, ownDatabase, present).stream()
        .filter(it ->
            new StateDocument(target, MongoSettings.statesIn(ownDatabase), it)
                .followsDefinitionsByDefault())
        .findFirst()
        .map(it -> new OwnDefinitions(target, ownDatabase, it));
  }
}
