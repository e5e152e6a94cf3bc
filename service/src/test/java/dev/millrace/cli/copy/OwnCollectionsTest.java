package dev.millrace.cli.copy;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.MongoNamespace;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import dev.millrace.cli.Ran;
import dev.millrace.lab.Lab;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A MongoDB target has a collection of its own, and the source gets one of that name later. */
@NeedsServers
@SystemTest
class OwnCollectionsTest extends CopyFixture {
  private static final Document OWN = document(1, "own");

  private final MongoDatabase mirror = Lab.mongo().client().getDatabase(database + "_copy");
  private final MongoCollection<Document> notes = mirror.getCollection("notes");

  @BeforeEach
  void fillTheOwnCollection() {
    target = Lab.mongo().uri(mirror.getName());
    notes.insertOne(OWN);
  }

  @AfterEach
  void dropMirror() {
    mirror.drop();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFirstStartWithOverwriteReplacesOnlyTheCollectionsThatTheSourceHas(boolean scans)
      throws IOException {
    mirror.getCollection("users").insertOne(document(7, "own"));
    mirror.getCollection("orders").insertOne(document(7, "own"));
    Path file = folder.resolve("millrace.yaml");
    Files.writeString(
        file,
        """
        http: {port: 0}
        pipelines:
          - name: %s
            source: {uri: '%s'%s}
            snapshot: only
            sink: {type: mongodb, uri: '%s', namespaces: {%s: %s}}
        """
            .formatted(
                database,
                uri,
                scans ? ", scan: always" : "",
                Lab.mongo().uri(),
                database,
                mirror.getName()));
    Ran ran = Ran.of(List.of("run", "--overwrite"), file.toString());
    assertThat(ran.code()).as(ran.toString()).isZero();

    assertThat(mirror.getCollection("users").countDocuments()).isEqualTo(2);
    assertThat(mirror.getCollection("orders").countDocuments()).isEqualTo(2);
    assertThat(notes.find()).containsExactly(OWN);
  }

  @Test
  void keepsItsDocumentsUntilTheUserOverwritesThem() {
    copied();
    source.getCollection("notes").insertOne(document(1, "short-lived"));
    source.getCollection("notes").drop();
    copied();
    assertThat(notes.find()).containsExactly(OWN);

    source.getCollection("carts").renameCollection(new MongoNamespace(database, "notes"));
    copied("--overwrite");
    assertThat(notes.find()).containsExactlyInAnyOrder(document(1, "Ada"), document(2, "Linus"));
  }
}
