package dev.millrace.source.mongo;

import static dev.millrace.source.mongo.Reading.doc;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoCredential;
import com.mongodb.MongoIncompatibleDriverException;
import com.mongodb.MongoSecurityException;
import com.mongodb.ServerAddress;
import com.mongodb.connection.ClusterConnectionMode;
import com.mongodb.connection.ClusterDescription;
import com.mongodb.connection.ClusterType;
import com.mongodb.connection.ServerConnectionState;
import com.mongodb.connection.ServerDescription;
import dev.millrace.lab.MongoServers;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.source.FullDocument;
import dev.millrace.source.PreImage;
import dev.millrace.source.Source;
import dev.millrace.source.StartFrom;
import dev.millrace.source.Subset;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which errors of a server pass, and which need a person. */
class MongoFailuresTest {
  private static MongoCommandException refusal(int code) {
    BsonDocument reply = doc("{ok: 0, errmsg: 'no', codeName: 'It'}");
    reply.append("code", new BsonInt32(code));
    return new MongoCommandException(reply, new ServerAddress());
  }

  private static Failure ofCode(int code) {
    return MongoFailures.of(refusal(code), "trying").failure();
  }

  @ParameterizedTest
  @ValueSource(ints = {91, 94, 134, 203, 210, 211, 262, 365, 402, 462, 11600, 13436})
  void retriesWhatTheServerCallsTransient(int code) {
    assertThat(ofCode(code)).isInstanceOf(Failure.Transient.class);
    assertThat(ofCode(code).code()).isEqualTo("MR-SOURCE-UNAVAILABLE");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{code: 463, errorLabels: ['SystemOverloadedError']}",
        "{code: 8000, errorLabels: ['SystemOverloadedError']}",
        "{code: 16500}",
        "{code: 2, errmsg: 'Cannot open a new cursor since too many cursors are already opened'}"
      })
  void waitsForAServerThatThrottles(String reply) {
    MongoCommandException answer = new MongoCommandException(doc(reply), new ServerAddress());
    MongoCredential user = MongoCredential.createCredential("u", "admin", new char[] {'p'});

    assertThat(
            List.of(
                answer,
                MongoFailures.withoutText(answer),
                new MongoSecurityException(user, "login", answer)))
        .allSatisfy(it -> {
          assertThat(MongoFailures.isTransient(it)).isTrue();
          assertThat(MongoFailures.of(it, "trying").failure().code()).isEqualTo("MR-SOURCE-BUSY");
        });
  }

  @Test
  void stopsAtAServerThatIsTooOldForTheDriver() {
    ServerDescription old =
        ServerDescription.builder()
            .address(new ServerAddress())
            .state(ServerConnectionState.CONNECTED)
            .ok(true)
            .maxWireVersion(7)
            .build();
    ClusterDescription cluster =
        new ClusterDescription(ClusterConnectionMode.SINGLE, ClusterType.STANDALONE, List.of(old));

    Failure failure =
        MongoFailures.of(new MongoIncompatibleDriverException("no", cluster), "trying").failure();

    assertThat(failure).isInstanceOf(Failure.Fatal.class);
    assertThat(failure.message())
        .contains("MongoDB " + ServerDescription.MIN_DRIVER_SERVER_VERSION);
  }

  @Test
  void namesTheRoleForAStreamOfSeveralDatabases() {
    BsonDocument reply =
        doc("{code: 13, errmsg: 'not authorized on admin to execute command { aggregate: 1 }'}");
    MongoCommandException refusal = new MongoCommandException(reply, new ServerAddress());

    assertThat(MongoFailures.of(refusal, "opening the change stream").failure().message())
        .contains("`readAnyDatabase`", "one pipeline for each database");
    assertThat(ofCode(13).message()).contains("`read` on the source database");
  }

  @Test
  void advisesWritingOnlyIfAWriteWasRefused() {
    assertThat(refusalOf("find: \"orders\", filter: { secret: 1 }"))
        .contains("`find` on shop.orders")
        .doesNotContain("readWrite", "secret");
    assertThat(refusalOf("aggregate: 1")).endsWith("the role `read` on database shop");
    assertThat(refusalOf("findAndModify: \"positions\"")).contains("shop.positions", "readWrite");
  }

  private static String refusalOf(String command) {
    String text = "not authorized on shop to execute command { %s }".formatted(command);
    BsonDocument reply = doc("{code: 13}").append("errmsg", new BsonString(text));
    return MongoFailures.of(new MongoCommandException(reply, new ServerAddress()), "reading")
        .failure()
        .message();
  }

  @Test
  void namesWhatIsWrongWithAConnectionToASecondary() {
    assertThat(ofCode(10107)).isInstanceOf(Failure.Transient.class);
    assertThat(ofCode(10107).message())
        .contains("needs the primary", "remove directConnection=true");
  }

  @Test
  void retriesAnErrorThatItDoesNotKnow() {
    assertThat(ofCode(987_654)).isInstanceOf(Failure.Transient.class);
    assertThat(ofCode(987_654).message()).contains("987654", "It, no");
  }

  @Test
  void stopsWithTheReasonIfNoTimeMendsIt() {
    assertThat(ofCode(59)).isInstanceOf(Failure.Fatal.class);
    assertThat(ofCode(59).message()).contains("error 59", "the server has no such command");
  }

  /** Atlas has one code for a wrong password and for all else that it refuses. */
  @Test
  void tellsAWrongPasswordOfAtlasFromWhatElseItRefuses() {
    BsonDocument reply = doc("{ok: 0, code: 8000, errmsg: 'bad auth : Authentication failed.'}");
    MongoCommandException refused = new MongoCommandException(reply, new ServerAddress());
    MongoCredential user = MongoCredential.createCredential("u", "admin", new char[] {'p'});
    assertThat(
            MongoFailures.of(new MongoSecurityException(user, "login", refused), "trying")
                .failure()
                .code())
        .isEqualTo("MR-SOURCE-CREDENTIALS");
    assertThat(ofCode(8000)).isInstanceOf(Failure.Fatal.class);
    assertThat(ofCode(8000).message()).contains("It, no", "lacks a privilege", "M10");
  }

  @ParameterizedTest
  @ValueSource(strings = {"you are over your space quota", "internal atlas error", "i/o timeout"})
  void retriesAnErrorOfAtlasThatCanPass(String words) {
    BsonDocument reply = doc("{ok: 0, code: 8000, errmsg: '%s'}".formatted(words));
    assertThat(
            MongoFailures.of(new MongoCommandException(reply, new ServerAddress()), "trying")
                .failure())
        .isInstanceOf(Failure.Transient.class);
  }

  @Test
  void doesNotTakeARefusedOptionOfAtlasForATimeout() {
    BsonDocument reply = doc("{ok: 0, code: 8000, errmsg: 'noTimeout cursors are disallowed'}");
    assertThat(
            MongoFailures.of(new MongoCommandException(reply, new ServerAddress()), "trying")
                .failure())
        .isInstanceOf(Failure.Fatal.class);
  }

  private static Failure ofLogin(int code) {
    MongoCredential user = MongoCredential.createCredential("u", "admin", new char[] {'p'});
    return MongoFailures.of(new MongoSecurityException(user, "login", refusal(code)), "trying")
        .failure();
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 11, 13, 17, 18, 73, 214, 334, 8000})
  void blamesTheCredentialsIfTheServerRejectsThem(int code) {
    assertThat(ofLogin(code).code()).isEqualTo("MR-SOURCE-CREDENTIALS");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 91, 94, 203, 211, 987_654})
  void retriesALoginThatFailsForAnotherReason(int code) {
    assertThat(ofLogin(code)).isInstanceOf(Failure.Transient.class);
    assertThat(ofLogin(code).message()).contains("error " + code, "It, no");
  }

  /**
   * A login that breaks off, one at a server without its signing keys, then a password that is no
   * longer right.
   */
  @Test
  @NeedsServers
  @SystemTest
  void tellsABrokenLoginFromAWrongPassword() {
    try (MongoServers servers = MongoServers.builder().auth().start()) {
      MongoSourceOpener opener =
          new MongoSourceOpener(
              new MongoSourceOptions(
                  servers.uri(),
                  new Scope("shop", List.of(), Set.of()),
                  Subset.ALL,
                  EnumSet.allOf(dev.millrace.model.Operation.class),
                  FullDocument.LOOKUP,
                  PreImage.OFF,
                  0));
      open(opener).close();
      servers.client(); // its connections are there already
      servers.failPoint(
          "failCommand",
          doc("{times: 2}"),
          doc("{failCommands: ['saslStart', 'saslContinue'], closeConnection: true}"));
      Failure broken = failureOf(opener);
      servers.failPointOff("failCommand");
      assertThat(broken).isInstanceOf(Failure.Transient.class);
      assertThat(broken.code()).isEqualTo("MR-SOURCE-UNAVAILABLE");
      servers.failPoint(
          "failCommand",
          new BsonString("alwaysOn"),
          doc("{failCommands: ['saslStart', 'saslContinue'], errorCode: 211}"));
      Failure tooEarly = failureOf(opener);
      servers.failPointOff("failCommand");
      assertThat(tooEarly.code()).isEqualTo("MR-SOURCE-UNAVAILABLE");
      servers.runOnPrimary(
          new BsonDocument("updateUser", new BsonString(MongoServers.ROOT_USER))
              .append("pwd", new BsonString("another")));
      assertThat(failureOf(opener).code()).isEqualTo("MR-SOURCE-CREDENTIALS");
    }
  }

  private static Source open(MongoSourceOpener opener) {
    return opener.open(Optional.empty(), new StartFrom.Now(), CopyState.Edits.NONE);
  }

  private static Failure failureOf(MongoSourceOpener opener) {
    return catchThrowableOfType(MillraceException.class, () -> open(opener)).failure();
  }
}
