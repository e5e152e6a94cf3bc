package dev.millrace.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mongodb.ConnectionString;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UriOptionsTest {
  private static final String HOSTS = "mongodb://ann:secret@127.0.0.1:1,127.0.0.1:2";

  private static UriOptions options(String json) {
    return UriOptions.of("uriOptions", BsonDocument.parse(json));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          ""                       | {appName: 'a b&w=0;c+d'}                       | /?appName=a%20b%26w%3D0%3Bc%2Bd
          /shop                    | {maxPoolSize: 1, timeoutMS: 9.0}               | /shop?maxPoolSize=1&timeoutMS=9
          /?replicaSet=a;W=2       | {w: 'majority', retryReads: false}             | /?replicaSet=a&w=majority&retryReads=false
          /?                       | {compressors: ['zlib'], zlibCompressionLevel: 3} | /?compressors=zlib&zlibCompressionLevel=3
          /                        | {authSource: 'staff', tls: false}              | /?authSource=staff&tls=false
          /?directConnection=false | {directConnection: true}                       | /
          /?readPreference=nearest&readPreferenceTags=x:y | {readPreferenceTags: ['a:1,b:2', {c: 3}]} | /?readPreference=nearest&readPreferenceTags=a:1,b:2&readPreferenceTags=c:3
          """)
  void optionsOfAFileReplaceOnlyThoseWithTheSameNames(String uri, String json, String expected) {
    assertThat(options(json).addTo(new ConnectionString(HOSTS + uri)))
        .isEqualTo(new ConnectionString(HOSTS + expected));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          {appName: 'a', colour: 'red'}  | colour of uriOptions, which the driver does not know,
          {tlsCAFile: 'ca.pem'}          | tlsCAFile of uriOptions, which the driver does not know,
          {'w=1&colour': 'red'}          | w=1&colour of uriOptions, which the driver does not know,
          {retryWrites: 'never'}         | the value of retryWrites of uriOptions
          {loadBalanced: 'always'}       | the value of loadBalanced of uriOptions
          {maxPoolSize: 1.5}             | the value of maxPoolSize of uriOptions
          {appName: null}                | the value of appName of uriOptions
          {appName: {$$placeholder: 1}}  | the value of appName of uriOptions
          """)
  void refusesWhatTheDriverWouldIgnore(String json, String what) {
    assertThatThrownBy(() -> options(json)).hasMessage(what + " is not supported");
  }

  @Test
  void theDriverRejectsAWrongValueWithoutShowingThePassword() {
    UriOptions options = options("{maxPoolSize: 'many'}");

    assertThatThrownBy(() -> options.addTo(new ConnectionString(HOSTS)))
        .hasMessageContaining("maxpoolsize")
        .hasMessageNotContaining("secret");
  }
}
