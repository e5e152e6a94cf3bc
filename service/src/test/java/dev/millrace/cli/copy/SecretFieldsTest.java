package dev.millrace.cli.copy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import java.util.List;
import java.util.Optional;
import org.bson.BsonDocument;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SecretFieldsTest {
  private static Optional<String> warning(String json) {
    SecretFields fields = new SecretFields(List.of());
    fields.add(new Namespace("shop", "users"), RawValue.of(BsonDocument.parse(json)));
    return fields.warning();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          {_hashed_password: 'VALUE', _session_token: 'VALUE', _password_history: ['VALUE']} | users:_hashed_password,users:_password_history,users:_session_token
          {_auth_data_facebook: {id: '1', access_token: 'VALUE'}} | users:_auth_data_facebook.access_token
          {hash: 'VALUE', salt: 'VALUE', apiKey: 'VALUE', resetPasswordToken: 'VALUE'} | users:apiKey,users:hash,users:resetPasswordToken,users:salt
          {local: {email: 'a', password: 'VALUE'}, pw: '$2b$10$VALUE'} | users:local.password,users:pw
          {services: {password: {bcrypt: 'VALUE'}, resume: {loginTokens: [{hashedToken: 'VALUE'}]}}} | users:services.password.bcrypt,users:services.resume.loginTokens.hashedToken
          {logins: {main: {token: 'VALUE'}, 'VALUE@example.org': {token: 'VALUE'}}} | users:logins
          {'my secret': {$binary: {base64: 'AA==', subType: '00'}}} | 'users:my secret'
          """)
  void namesTheFieldsAndNoValue(String json, String fields) {
    assertThat(warning(json).orElseThrow())
        .endsWith("    --mask " + fields)
        .doesNotContain("VALUE");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{password: '***', token: '', secret: null}",
        "{tokens: 512, hasPassword: true, passwordChangedAt: '2024', tokenType: 'Bearer'}",
        "{file: {hash: 'abc'}, salt: 'a pinch'}",
        "{_id: {token: 'a'}}"
      })
  void ignoresMaskedAndHarmlessFields(String json) {
    assertThat(warning(json)).isEmpty();
  }
}
