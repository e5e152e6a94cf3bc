package dev.millrace.targets.postgres.connection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.settings.IgnoredSetting;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.PGProperty;

class UrlOptionsTest {
  private static UrlOptions of(String options) {
    return new UrlOptions("postgresql://h/db?" + options);
  }

  @ParameterizedTest
  @CsvSource({
    "'', verify-full, ca.pem, verify-full, ca.pem",
    "'', require, ca.pem, verify-ca, ca.pem",
    "'', '', system, verify-full, system",
    "'', '', '', , ",
    "sslmode=disable, verify-full, system, disable, ",
    "sslmode=verify-full, disable, ca.pem, verify-full, ca.pem",
    "ssl=true, disable, ca.pem, , ca.pem",
    "sslrootcert=system, require, ca.pem, verify-full, system",
    "sslrootcert=own.pem, verify-full, ca.pem, verify-full, own.pem"
  })
  void variablesCountWhereTheUrlIsSilent(
      String query, String mode, String authorities, String usedMode, String usedAuthorities) {
    UrlOptions options =
        new UrlOptions(
            "postgresql://h/db?" + query, Map.of("PGSSLMODE", mode, "PGSSLROOTCERT", authorities));
    assertThat(options.problems()).isEmpty();
    assertThat(options.withoutEffect()).isEmpty();
    assertThat(options.tls().getProperty("sslmode")).isEqualTo(usedMode);
    assertThat(options.tls().getProperty("sslrootcert")).isEqualTo(usedAuthorities);
  }

  @ParameterizedTest
  @CsvSource({
    "sslMode=verify-full, `sslmode`",
    "ssl-mode=REQUIRED, `sslmode`",
    "slmode=require, `sslmode`",
    "mode=verify_full, `sslmode`",
    "sslmode=verify_full, verify-full",
    "sslmode, verify-full",
    "ssl=1, true",
    "sslRootCert=hunter2, `sslrootcert`",
    "sslPassword=hunter2, `sslpassword`",
    "channel_bindng=require, `channel_binding`",
    "application_name=a;sslmode=verify-full, & between options",
    "sslrootcert=system&sslmode=require, sslmode=verify-full",
    "sslcertmode=require, allow",
    "sslcrldir=hunter2, `sslcrl`",
    "sslfactory=org.postgresql.ssl.LibPQFactory&sslcrl=hunter2, `sslcrl` with `sslfactory`",
    "sslkey=hunter2.p12&ssl_min_protocol_version=TLSv1.3, PKCS#12",
    "sslkey=hunter2.p12&sslrootcert=system, PKCS#12",
    "sslpasswordcallback=a.B&sslcertmode=disable, `sslpasswordcallback`",
    "requiressl=1, `"
  })
  void refusesWhatCouldWeakenTheConnection(String options, String expected) {
    assertThat(of(options).problems())
        .singleElement()
        .satisfies(problem -> assertThat(problem.toString()).contains(expected))
        .satisfies(problem -> assertThat(problem.toString()).doesNotContain("hunter2"));
  }

  @ParameterizedTest
  @CsvSource({
    "sslmode=verify-full&sslrootcert=ca.pem&sslkey=me.p12",
    "sslrootcert=system&sslfactory=org.postgresql.ssl.DefaultJavaSSLFactory"
  })
  void takesWhatAFactoryOfTheDriverHonors(String options) {
    assertThat(of(options).problems()).isEmpty();
  }

  @Test
  void everyTypingErrorInSslmodeIsRefused() {
    String name = "sslmode";
    for (int at = 0; at < name.length(); at++) {
      for (String typed : new String[] {"", "x", "_", "xx"}) {
        String wrong = name.substring(0, at) + typed + name.substring(at + 1);
        assertThat(of(wrong + "=verify-full").problems()).as(wrong).isNotEmpty();
        assertThat(of(wrong + "=require").problems()).as(wrong).isNotEmpty();
      }
    }
  }

  @Test
  void translatesLibpqsNamesAndOnlyWarnsOfOptionsForOtherPrograms() {
    UrlOptions options =
        of(
            "channel_binding=require&application_name=a+b&prepareThreshold=0&sslcompression=0"
                + "&target_session_attrs=read-write&pool_mode=session&schema=s&password=a&hunter2");

    assertThat(options.problems()).isEmpty();
    assertThat(options.forDriver())
        .isEqualTo(
            "?channelBinding=require&ApplicationName=a%2Bb&prepareThreshold=0"
                + "&targetServerType=primary&password=a");
    assertThat(options.withoutEffect())
        .extracting(IgnoredSetting::part)
        .containsExactly(
            "the option `pool_mode`", "the option `schema`", "an option without a value");
  }

  @Test
  void theDriverKnowsEachTranslation() {
    assertThat(UrlOptions.RENAMED.values()).allMatch(name -> PGProperty.forName(name) != null);
  }
}
