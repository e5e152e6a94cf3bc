package dev.millrace.targets.mongodb.definitions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Namespace;
import dev.millrace.source.PrivateFields;
import dev.millrace.source.Subset;
import dev.millrace.targets.mongodb.client.DocumentRules;
import dev.millrace.targets.mongodb.client.TargetNames;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;

/** What the target is to get, and the steps towards it; without a server. */
class TranslationTest {
  private static final Namespace USERS = new Namespace("shop", "users");

  private static Definition definition(Definition.Kind kind, String options, String... indexes) {
    return new Definition(
        USERS,
        kind,
        Optional.empty(),
        BsonDocument.parse(options),
        Stream.of(indexes).map(BsonDocument::parse).map(IndexSpec::new).toList(),
        new Definition.ShardKey.None());
  }

  private static Definition collection(String options, String... indexes) {
    return definition(Definition.Kind.COLLECTION, options, indexes);
  }

  private static List<String> steps(DefinitionPlan plan) {
    return plan.steps().stream().map(DefinitionStep::what).toList();
  }

  @Test
  void aViewReadsTheTargetsNamesInAllItsStages() {
    String view =
        """
        {viewOn: '%1$s', pipeline: [
          {$unionWith: '%1$s'},
          {$facet: {all: [{$lookup: {from: '%1$s', as: 'a', pipeline: [{$unionWith: {coll: '%1$s'}}]}}]}},
          {$graphLookup: {from: '%1$s'}},
          {$match: {from: 'orders'}}]}
        """;
    Definition source = definition(Definition.Kind.VIEW, view.formatted("orders"));
    Translation.Wanted wanted =
        Translation.of(
            source,
            new TargetNames(Map.of("shop.orders", "shop.sales")),
            new DocumentRules(PrivateFields.NONE, Subset.ALL, false),
            false);
    assertThat(wanted.definition().orElseThrow().options())
        .isEqualTo(BsonDocument.parse(view.formatted("sales")));
    assertThat(source.options()).isEqualTo(BsonDocument.parse(view.formatted("orders")));

    Translation.Wanted apart =
        Translation.of(
            source,
            new TargetNames(Map.of("shop.orders", "archive.orders")),
            new DocumentRules(PrivateFields.NONE, Subset.ALL, false),
            false);
    assertThat(apart.definition()).isEmpty();
    assertThat(apart.problems()).first().asString().contains("archive.orders");
  }

  @Test
  void aFieldOutsideTheProjectionIsNeitherRequiredNorUnique() {
    DocumentRules projected =
        new DocumentRules(
            PrivateFields.NONE,
            new Subset(new BsonDocument(), BsonDocument.parse("{name: 1}")),
            false);
    Definition source =
        collection(
            "{validator: {$jsonSchema: {required: ['email']}}}",
            "{name: 'email', key: {email: 1}, unique: true}",
            "{name: 'last', key: {'name.last': 1}, unique: true}");
    Definition wanted =
        Translation.of(source, new TargetNames(Map.of()), projected, false)
            .definition()
            .orElseThrow();
    assertThat(wanted.options()).isEmpty();
    assertThat(wanted.indexes())
        .extracting(it -> it.is(IndexSpec.UNIQUE))
        .containsExactly(false, true);
  }

  @Test
  void theSpellingOfAnotherServerVersionIsNoDifference() {
    Definition old =
        collection(
            "{capped: true, size: 1024, max: 2147483647, collation: {locale: 'en', version: '75.1'}}",
            "{v: 1, name: 'a', key: {a: 1.0, b: 0}, background: true, sparse: 1}",
            "{name: 'any', key: {'$**': 1}, wildcardProjection: {a: {b: true}, _id: false}}");
    Definition present =
        collection(
            "{capped: true, size: 1000, collation: {locale: 'en', version: '57.1'}, validationLevel: 'strict'}",
            "{v: 2, name: 'a', key: {a: 1, b: 1}, sparse: true, collation: {locale: 'simple'}}",
            "{name: 'any', key: {'$**': 1}, wildcardProjection: {'a.b': 1}}");
    DefinitionPlan plan =
        new DefinitionPlan(old, present, any -> true, false, DefinitionPlan.Phase.FINAL);
    assertThat(plan.steps()).isEmpty();
    assertThat(plan.needingRebuild()).isEmpty();
  }

  @Test
  void anIndexWithAnotherOrderOfFieldsIsReplacedOnlyIfItIsMillraces() {
    Definition wanted = collection("{}", "{name: 'i', key: {a: 1, b: 1}}");
    Definition present = collection("{}", "{name: 'i', key: {b: 1, a: 1}}");
    assertThat(
            steps(
                new DefinitionPlan(
                    wanted, present, any -> true, false, DefinitionPlan.Phase.REPLICATING)))
        .containsExactly("drop index i", "create index i");
    DefinitionPlan foreign =
        new DefinitionPlan(wanted, present, any -> false, false, DefinitionPlan.Phase.REPLICATING);
    assertThat(foreign.steps()).isEmpty();
    assertThat(foreign.conflicts()).hasSize(1);
  }

  @Test
  void aUniqueIndexThatTheTargetsShardKeyForbidsIsFoundBeforeTheEnd() {
    Definition wanted = collection("{}", "{name: 'email', key: {email: 1}, unique: true}");
    Definition sharded =
        wanted.with(
            new BsonDocument(),
            List.of(),
            new Definition.ShardKey.By(BsonDocument.parse("{_id: 'hashed'}")));
    assertThat(
            new DefinitionPlan(wanted, sharded, any -> true, false, DefinitionPlan.Phase.FINAL)
                .conflicts())
        .singleElement()
        .asString()
        .contains("cannot be unique");
  }
}
