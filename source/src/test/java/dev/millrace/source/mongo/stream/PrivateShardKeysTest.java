package dev.millrace.source.mongo.stream;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.millrace.model.Operation;
import dev.millrace.model.Position;
import dev.millrace.model.RawValue;
import dev.millrace.source.FullDocument;
import dev.millrace.source.PrivateFields;
import dev.millrace.source.PrivateFields.Field;
import dev.millrace.source.PrivateFields.Treatment;
import dev.millrace.source.Subset;
import dev.millrace.source.mongo.options.EventRules;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.source.mongo.privacy.PrivateFieldRewriter;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.bson.BsonDocument;
import org.bson.BsonTimestamp;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

class PrivateShardKeysTest {
  private final Logger logger = (Logger) LoggerFactory.getLogger(PrivateShardKeys.class);
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();
  private final Level level = logger.getLevel();

  @BeforeEach
  void listen() {
    logger.setLevel(Level.WARN);
    log.start();
    logger.addAppender(log);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(log);
    logger.setLevel(level);
  }

  @ParameterizedTest
  @EnumSource(Treatment.class)
  void warnsOnceIfTheShardKeyIsPrivate(Treatment treatment) {
    String collection = "users_" + treatment;
    insert(collection, "{email: 'ada@example.com', _id: 1}", treatment);
    insert(collection, "{email: 'ada@example.org', _id: 2}", treatment);

    assertThat(log.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .singleElement()
        .asString()
        .contains("MR-PRIVATE-SHARD-KEY", "shop." + collection)
        .doesNotContain("ada@");
  }

  @Test
  void isSilentIfOnlyOtherFieldsArePrivate() {
    insert("staff", "{_id: 1}", Treatment.MASK);
    insert("orders", "{region: 'north', _id: 1}", Treatment.MASK);

    assertThat(log.list).isEmpty();
  }

  private static void insert(String collection, String key, Treatment ofEmail) {
    PrivateFields rules = new PrivateFields(List.of(new Field("*", "email", ofEmail)), "key");
    ChangeDecoder decoder =
        new ChangeDecoder(
            new Scope("shop", List.of(), Set.of()),
            EnumSet.allOf(Operation.class),
            FullDocument.LOOKUP,
            null,
            null,
            null,
            new PrivateFieldRewriter(rules, false),
            Subset.ALL,
            _ -> {},
            EventRules.NONE);
    BsonDocument event =
        BsonDocument.parse(
                "{operationType: 'insert', ns: {db: 'shop', coll: '%s'}}".formatted(collection))
            .append("_id", Position.of("8200000001000000012B042C0100296E5A1004").token())
            .append("clusterTime", new BsonTimestamp(1, 1))
            .append("fullDocument", BsonDocument.parse("{_id: 1, email: 'ada@example.com'}"))
            .append("documentKey", BsonDocument.parse(key));
    RawValue raw = RawValue.of(event);
    assertThat(decoder.decode(raw.bytes(), raw.offset())).isNotNull();
  }
}
