package dev.millrace.source.mongo;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.ReadPreference;
import com.mongodb.client.MongoClient;
import dev.millrace.lab.Lab;
import dev.millrace.model.CopyState;
import dev.millrace.model.Operation;
import dev.millrace.source.FullDocument;
import dev.millrace.source.PreImage;
import dev.millrace.source.Source;
import dev.millrace.source.StartFrom;
import dev.millrace.source.Subset;
import dev.millrace.source.mongo.connection.MongoClients;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MongoClientsTest {
  @Test
  void readsFromThePrimaryWhateverTheUriPrefers() {
    try (MongoClient client =
        MongoClients.connect("mongodb://localhost:1/?readPreference=secondary")) {
      assertThat(client.getDatabase("shop").getReadPreference())
          .isEqualTo(ReadPreference.primary());
    }
  }

  /** As Atlas' manual suggests them, with a limit that the driver would add to our commands. */
  @ParameterizedTest
  @ValueSource(strings = {"zstd", "snappy", "zlib"})
  @NeedsServers
  @SystemTest
  void readsWithCompressorsAndATimeout(String compressor) {
    String uri = Lab.mongo().uri() + "&timeoutMS=20000&compressors=" + compressor;
    MongoSourceOptions options =
        new MongoSourceOptions(
            uri,
            new Scope(Lab.freshName("zip"), List.of(), Set.of()),
            Subset.ALL,
            EnumSet.allOf(Operation.class),
            FullDocument.LOOKUP,
            PreImage.OFF,
            0);
    long before = compressed(compressor);
    try (Source source =
        new MongoSourceOpener(options)
            .open(Optional.empty(), new StartFrom.Now(), CopyState.Edits.NONE)) {
      source.poll(1);
    }
    assertThat(compressed(compressor)).isGreaterThan(before);
  }

  private static long compressed(String compressor) {
    return Lab.mongo()
        .runOnPrimary(BsonDocument.parse("{serverStatus: 1}"))
        .getDocument("network")
        .getDocument("compression")
        .getDocument(compressor)
        .getDocument("decompressor")
        .getNumber("bytesIn")
        .longValue();
  }

  @Test
  void findsTheTimeoutBetweenSemicolons() {
    String uri = "mongodb://h/?w=1;timeoutMS=5;tls=true";
    assertThat(MongoClients.readTimeout(uri)).hasMillis(5);
    assertThat(MongoClients.withoutTimeout(uri)).isEqualTo("mongodb://h/?w=1;tls=true");
  }

  @Test
  void appliesTheTimeoutOfTheUriByItself() {
    assertThat(MongoClients.withoutTimeout("mongodb://h/?timeoutMS=5&tls=true"))
        .isEqualTo("mongodb://h/?tls=true");
    try (MongoClient client =
        MongoClients.connect("mongodb://localhost:1/?tls=true&timeoutms=50")) {
      assertThat(client.getTimeout(TimeUnit.MILLISECONDS)).isNull();
      assertThat(client.getClusterDescription().getClusterSettings())
          .extracting(it -> it.getServerSelectionTimeout(TimeUnit.MILLISECONDS))
          .isEqualTo(50L);
    }
  }
}
