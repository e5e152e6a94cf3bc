package dev.millrace.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.conformance.Requirements.Traits;
import dev.millrace.lab.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TestFilesTest {
  private static final String YAML =
      """
      data: [{_id: 1}]
      minServerVersion: "3.6"
      tests:
        - description: one
          operation: &lone {name: deleteOne, arguments: {filter: {_id: 1}}}
          outcome: {result: {deletedCount: 1}, collection: {data: []}}
        - description: another
          operation: *lone
          outcome: {result: {insertedIds: {0: 1}}}
      """;

  @TempDir Path folder;

  @Test
  void readsEachTestOnceIfItExistsInYamlAndJson() throws IOException {
    Files.createDirectory(folder.resolve("deeper"));
    Files.writeString(folder.resolve("deeper/a.yml"), YAML);
    Files.writeString(
        folder.resolve("deeper/a.json"),
        """
        {"tests": [{"description": "one", "operation": {"name": "deleteOne", "arguments": {}}, "outcome": {}}]}
        """);
    Files.writeString(folder.resolve("b.yaml"), YAML);
    Files.writeString(folder.resolve("notes.txt"), "none");

    assertThat(TestFiles.in(folder))
        .extracting(trial -> trial.group() + ": " + trial.name())
        .containsExactly("b.yaml: one", "b.yaml: another", "deeper/a.json: one");
  }

  @Test
  void unsupportedFieldsFailTheCaseOrTheFile() {
    assertNotSupported(
        YAML.replace("outcome: {result: {ins", "retries: 3\n    outcome: {result: {ins"),
        1,
        "retries of test is not supported");
    assertNotSupported(
        YAML.replace("data: [{_id: 1}]", "dta: []"), 0, "dta of a.yml is not supported");
    assertNotSupported("{tests: [], data: []}", 0, "a file without tests is not supported");
    assertNotSupported("schemaVersion: '2.0'\n" + YAML, 0, "schemaVersion 2.0 is not supported");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{schemaVersion: '1.0', runOnRequirements: [NEW], createEntities: [{bucket: {id: a}}], tests: [{description: a}]}",
        "{schemaVersion: '1.0', runOnRequirements: [NEW], createEntities: [{client: {id: a, uriOptions: {colour: red}}}], tests: [{description: a}]}",
        "{schemaVersion: '2.0', runOnRequirements: [NEW], tests: [{description: a}]}",
        "{schemaVersion: '1.0', runOnRequirements: [NEW], tests: []}",
        "{schemaVersion: '1.0', runOnRequirements: [NEW], tests: [{}]}",
        "{schemaVersion: '1.0', runOnRequirements: [{minServerVersion: '8.0', csfle: true}], tests: [{description: a}]}",
        "{schemaVersion: '1.0', colour: red, tests: [{description: a, runOnRequirements: [NEW]}]}",
        "{schemaVersion: '1.0', tests: [{description: a, runOnRequirements: [NEW], colour: red}]}",
        "{schemaVersion: '1.0', tests: [{description: a, runOnRequirements: [{minServerVersion: '8.0', csfle: true}]}]}",
        "{runOn: [NEW], colour: red, tests: [{description: a}]}",
        "{minServerVersion: '8.0', tests: [{description: a, clientOptions: {colour: red}}]}"
      })
  void anUnsupportedFeatureFailsATestOnlyIfItsRequirementsAreMet(String file) {
    Trial trial =
        TestFiles.trials("a.yml", file.replace("NEW", "{minServerVersion: '8.0'}")).getFirst();

    assertThat(trial.requirements().unmet(replicaSet("7.0"))).hasValue("MongoDB 8.0.0 or newer");
    assertThat(trial.requirements().unmet(replicaSet("8.0"))).isEmpty();
    assertThatThrownBy(() -> trial.body().apply(null)).isInstanceOf(Fields.NotUnderstood.class);
  }

  private static Traits replicaSet(String version) {
    return new Traits(Version.in(version), "replicaset", false);
  }

  private static void assertNotSupported(String text, int index, String sentence) {
    List<Trial> trials = TestFiles.trials("a.yml", text);

    assertThatThrownBy(() -> trials.get(index).body().apply(null)).hasMessage(sentence);
  }

  @Test
  void bothFormatsAreReadAsTheSameCase() {
    Fields test =
        new Fields(
            "test",
            BsonDocument.parse(
                """
                {failPoint: {configureFailPoint: 'failCommand'}, clientOptions: {retryWrites: false},
                 operation: {name: 'bulkWrite', arguments: {
                   requests: [{name: 'insertOne', arguments: {document: {_id: 1}}}], options: {ordered: false}}},
                 outcome: {error: true, result: {errorLabelsOmit: ['A']}}}
                """));
    Fields file = new Fields("file", BsonDocument.parse("{data: [{_id: 0}]}"));

    Case read = new LegacyFormat(file).read(test);

    assertThat(read.entities().getFirst())
        .extracting("options")
        .isEqualTo(UriOptions.of("uriOptions", BsonDocument.parse("{retryWrites: false}")));
    assertThat(read.steps()).extracting(Case.Step::name).containsExactly("failPoint", "bulkWrite");
    assertThat(read.steps().getLast().arguments())
        .isEqualTo(
            BsonDocument.parse("{requests: [{insertOne: {document: {_id: 1}}}], ordered: false}"));
    assertThat(read.steps().getLast().expected())
        .isEqualTo(
            new Case.Expected.Failure(
                BsonDocument.parse("{isError: true, errorLabelsOmit: ['A']}")));
    assertThat(read.data().getFirst().documents())
        .containsExactly(new BsonDocument("_id", new BsonInt32(0)));
  }
}
