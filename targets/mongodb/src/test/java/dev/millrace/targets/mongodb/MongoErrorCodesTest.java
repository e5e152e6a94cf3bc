package dev.millrace.targets.mongodb;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoCredential;
import com.mongodb.MongoSecurityException;
import com.mongodb.ServerAddress;
import dev.millrace.model.Failure;
import dev.millrace.targets.mongodb.client.TargetClient;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The codes that the server's errors get; no server is needed. */
class MongoErrorCodesTest {
  @ParameterizedTest
  @CsvSource({
    "'you are over your space quota, using 513 MB of 512 MB', MR-MONGODB-FULL",
    "user is not allowed to do action [insert] on [shop.orders], MR-MONGODB-REFUSED"
  })
  void tellsAFullAtlasClusterFromOneThatRefusesACommand(String words, String code) {
    BsonDocument reply =
        BsonDocument.parse("{ok: 0, code: 8000, codeName: 'AtlasError'}")
            .append("errmsg", new BsonString(words));
    Failure failure =
        TargetClient.failure(new MongoCommandException(reply, new ServerAddress()), "writing")
            .failure();
    assertThat(failure.code()).isEqualTo(code);
    assertThat(failure.message()).contains(words);
  }

  @ParameterizedTest
  @CsvSource({
    "18, MR-MONGODB-CREDENTIALS, rejected the user name or the password",
    "211, MR-MONGODB-UNAVAILABLE, error 211",
    "987654, MR-MONGODB-REFUSED, error code 987654 (no)"
  })
  void saysWhyALoginFailed(int serverCode, String code, String words) {
    BsonDocument reply = BsonDocument.parse("{ok: 0, errmsg: 'no', code: " + serverCode + "}");
    MongoSecurityException login =
        new MongoSecurityException(
            MongoCredential.createCredential("u", "admin", new char[] {'p'}),
            "login",
            new MongoCommandException(reply, new ServerAddress()));
    Failure failure = TargetClient.failure(login, "writing").failure();
    assertThat(failure.code()).isEqualTo(code);
    assertThat(failure.message()).contains(words);
  }
}
