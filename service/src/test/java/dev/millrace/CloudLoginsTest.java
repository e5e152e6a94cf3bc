package dev.millrace;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.AuthenticationMechanism;
import com.mongodb.MongoClientException;
import com.mongodb.MongoCredential;
import com.mongodb.MongoException;
import com.mongodb.MongoSecurityException;
import dev.millrace.source.mongo.MongoUri;
import dev.millrace.source.mongo.connection.ConnectionStrings;
import dev.millrace.source.mongo.connection.MongoFailures;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.internal.WebIdentityCredentialsUtils;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.sts.StsClient;

/** What logins by AWS IAM and OIDC need is there. No test logs in: that needs a cloud account. */
class CloudLoginsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = ' ',
      value = {
        "MONGODB_AWS authMechanism=MONGODB-AWS",
        "MONGODB_OIDC authMechanism=MONGODB-OIDC&authMechanismProperties=ENVIRONMENT:k8s",
        "MONGODB_OIDC authMechanism=MONGODB-OIDC&authMechanismProperties=ENVIRONMENT:azure,TOKEN_RESOURCE:api%3A%2F%2Fdb"
      })
  void theUrisOfTheManualReachTheDriver(AuthenticationMechanism mechanism, String options) {
    String uri = "mongodb://db/shop?authSource=%24external&" + options;
    List<String> problems = new ArrayList<>();
    MongoUri.check(uri, "a URI", (found, expected) -> problems.add(found));

    MongoCredential login = ConnectionStrings.settings(uri).build().getCredential();

    assertThat(problems).isEmpty();
    assertThat(login.getAuthenticationMechanism()).isEqualTo(mechanism);
    assertThat(login.getSource()).isEqualTo("$external");
  }

  @Test
  void missingCredentialsAreNotCalledARejection() {
    MongoException aws =
        new MongoSecurityException(
            MongoCredential.createAwsCredential(null, null), "", SdkClientException.create("none"));
    MongoException oidc =
        new MongoSecurityException(
            MongoCredential.createOidcCredential(null), "", new MongoClientException("no file"));

    assertThat(MongoFailures.of(aws, "testing")).hasMessageContaining("found no AWS credentials");
    assertThat(MongoFailures.of(oidc, "testing")).hasMessageContaining("got no OIDC token");
  }

  /** The SDK looks for these by name. Nothing here sends a request or looks for credentials. */
  @Test
  void theAwsSdkFindsWhatTheRoleOfAPodNeeds() {
    assertThat(WebIdentityCredentialsUtils.factory()).isNotNull();
    try (StsClient client =
        StsClient.builder()
            .region(Region.US_EAST_1)
            .defaultsMode(DefaultsMode.STANDARD)
            .credentialsProvider(AnonymousCredentialsProvider.create())
            .build()) {
      assertThat(client.serviceName()).isEqualTo("sts");
    }
  }
}
