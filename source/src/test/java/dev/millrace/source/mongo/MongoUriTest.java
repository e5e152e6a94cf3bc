package dev.millrace.source.mongo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mongodb.ConnectionString;
import dev.millrace.source.mongo.connection.ConnectionStrings;
import java.lang.reflect.Field;
import java.util.Locale;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MongoUriTest {
  private static String optionFaults(String options) {
    StringBuilder told = new StringBuilder();
    MongoUri.check(
        "mongodb://u:hunter2@h/shop?" + options,
        "a URI",
        (found, expected) -> told.append(found).append("; ").append(expected).append('\n'));
    return told.toString();
  }

  @Test
  void namesUriOptionsThatTheDriverWouldIgnore() {
    assertThat(optionFaults("replicaSet=rs0&w=majority&TLS=true&timeoutMS=5")).isEmpty();
    assertThat(optionFaults("readPreferance=secondary"))
        .contains("`readPreferance`", "`readPreference`");
    assertThat(optionFaults("ssl_ca_certs=/etc/ca.pem&zzzzzz=1"))
        .contains("`ssl_ca_certs`", "`tlsCAFile`", "`zzzzzz`", "remove it")
        .doesNotContain("/etc", "hunter2");
    // A password that is not encoded as it should be.
    StringBuilder told = new StringBuilder();
    MongoUriOptions.check("mongodb://u:hun?ter=2@h", (found, expected) -> told.append(found));
    assertThat(told).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "tls=ture, neither true nor false",
    "tls=true&ssl=false, different values",
    "tls=false&tlsCAFile=ca.pem, TLS is turned off",
    "tlsCAFile=, without the name of a file",
    "tlsCaFiel=ca.pem, `tlsCAFile`",
    "tlsCertificateKeyFilePassword=hunter2, without `tlsCertificateKeyFile`",
    "tlsCertificateKeyFile=a&tlsCertificateKeyFilePassword=hunter2%, %25",
    "tlsCertificateKeyFile=a@b&tlsCRLFile=c, without `tlsCAFile`",
    "tlsDisableOCSPEndpointCheck=false, asks no authority"
  })
  void noReaderOfAUriIgnoresATlsOptionThatCannotBeHonored(String options, String reason) {
    String uri = "mongodb://h/shop?" + options;

    assertThat(optionFaults(options)).hasLineCount(1).contains(reason).doesNotContain("hunter2");
    assertThat(MongoUri.fault(uri).orElseThrow()).contains(reason);
    assertThat(MongoUri.fault(uri.replace("://", "+srv://")).orElseThrow()).contains(reason);

    assertThatThrownBy(() -> ConnectionStrings.settings(uri)).hasMessageContaining(reason);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "mongodb+srv://|without a host",
        "mongodb+srv://u:hunter2@/shop|without a host",
        "mongodb+srv://u:hunter2@cluster.db.test:27017/shop|a port or several hosts",
        "mongodb+srv://a.db.test,b.db.test|a port or several hosts",
        "mongodb+srv://u@cluster.db.test/shop|no password"
      })
  void namesTheMistakeInAnSrvUri(String uri, String reason) {
    assertThat(MongoUri.fault(uri).orElseThrow()).contains(reason).doesNotContain("hunter2");
  }

  /** Of the driver that is in use: another version may know others. */
  @Test
  void knowsTheUriOptionsOfTheDriver() throws Exception {
    Field keys = ConnectionString.class.getDeclaredField("ALL_KEYS");
    keys.setAccessible(true);
    assertThat(MongoUriOptions.KNOWN)
        .extracting(name -> name.toLowerCase(Locale.ROOT))
        .containsExactlyInAnyOrderElementsOf(
            ((Set<?>) keys.get(null)).stream().map(String::valueOf).toList());
  }

  @Test
  void showsNoPartOfAKeysPasswordAsTheHost() {
    assertThat(MongoUri.hosts("mongodb://u:hunter2@h:1/shop?tls=true")).isEqualTo("h:1");
    assertThat(MongoUri.hosts("mongodb://h/shop?tlsCertificateKeyFilePassword=p@hunter2"))
        .doesNotContain("hunter2");
  }

  @Test
  void readsTheDatabaseFromTheUri() {
    assertThat(MongoUri.database("mongodb://h1,h2:27018/shop")).contains("shop");
    assertThat(MongoUri.database("mongodb+srv://u:p%40@h/my%20db?x=/y")).contains("my db");
    assertThat(MongoUri.database("mongodb://h")).isEmpty();
    assertThat(MongoUri.database("mongodb://h/?a=b")).isEmpty();
  }
}
