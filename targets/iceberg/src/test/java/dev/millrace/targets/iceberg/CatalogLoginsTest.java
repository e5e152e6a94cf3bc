package dev.millrace.targets.iceberg;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.targets.iceberg.HttpStub.Answer;
import dev.millrace.targets.iceberg.HttpStub.Request;
import dev.millrace.targets.iceberg.table.RowFormat;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.stream.Stream;
import org.apache.iceberg.Table;
import org.apache.iceberg.io.DelegateFileIO;
import org.apache.iceberg.io.SupportsBulkOperations;
import org.bson.Document;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tokens of catalogs, and the keys that they vend. */
class CatalogLoginsTest extends HostedCatalogFixture {
  private static final String DELEGATION = "X-Iceberg-Access-Delegation";
  private static final String FILE = "s3://lake/orders/file";

  private volatile String valid = "first";

  @AutoClose
  private final HttpStub s3 =
      new HttpStub(it ->
          it.header("Authorization").contains("Credential=" + valid + "/")
              ? new Answer(200, it.is("POST.*") ? "<DeleteResult/>" : "")
              : new Answer(400, "<Error><Code>ExpiredToken</Code></Error>"));

  private String storage() {
    return "client.region: us-east-1, s3.path-style-access: true, s3.endpoint: '%s'"
        .formatted(s3.url());
  }

  private Table table(String name) {
    return lake.lake().create(name, name, RowFormat.OWN_COLUMNS, 3);
  }

  @ParameterizedTest
  @ValueSource(ints = {401, 403, 419})
  void logsInAgainWithoutLosingACommit(int status) {
    answer(
        it -> it.is("POST /token"),
        it ->
            it.body().contains("grant_type=client_credentials")
                ? new Answer(
                    200, "{\"access_token\": \"%s\", \"token_type\": \"bearer\"}".formatted(valid))
                : new Answer(400, "{\"error\": \"unsupported_grant_type\"}"));
    refuse(
        it -> !it.is("POST /token") && !it.header("Authorization").equals("Bearer " + valid),
        status,
        "the token has expired");
    connect("credential: 'ada:secret', oauth2-server-uri: '%s/token'".formatted(catalog.url()));
    start("");
    write(put(ORDERS, 1, "a"), put(ITEMS, 1, "a"));
    valid = "second";
    commit();

    assertThat(catalog.seen("POST /token")).hasSize(2);
    assertThat(lake.values("orders")).containsExactly("1 a");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{config: %s}",
        "{'storage-credentials': [{prefix: 's3://lake/orders', config: %s}, {prefix: 's3://lake', config: {a: 'b'}}]}"
      })
  void aFileOutlivesTheKeysWithWhichItBegan(String form) throws IOException {
    answer(
        it -> it.is(".*/tables.*") && it.header(DELEGATION).contains("vended-credentials"),
        it -> {
          Document table = Document.parse(it.forwardTo(rest.uri()).body());
          table.putAll(
              Document.parse(
                  form.formatted(
                      "{'s3.access-key-id': '%s', 's3.secret-access-key': 's', 's3.session-token': 't'}"
                          .formatted(valid))));
          return new Answer(200, table.toJson());
        });
    connect(storage());
    Table table = table("orders");
    try (OutputStream file = table.io().newOutputFile(FILE).createOrOverwrite()) {
      file.write("rows".getBytes(UTF_8));
      valid = "second";
    }
    ((SupportsBulkOperations) table.io()).deleteFiles(List.of(FILE));

    // The SDK repeats a request with the expired keys before Millrace gets its error.
    assertThat(s3.seen(".*").getFirst().header("Authorization")).contains("Credential=first/");
    assertThat(s3.seen(".*"))
        .filteredOn(it -> it.header("Authorization").contains("Credential=second/"))
        .extracting(Request::method)
        .containsExactly("PUT", "POST");
    assertThat(s3.seen("PUT.*").getLast().body()).contains("rows");
    assertThat(catalog.seen("GET .*/orders.*")).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(ints = {404, 405, 503})
  void namesTheLoginServerIfItFails(int status) {
    answer(it -> it.is("POST /token"), it -> new Answer(status, "<html>no upstream</html>"));
    connect("credential: 'ada:secret', oauth2-server-uri: '%s/token'".formatted(catalog.url()));

    assertThatThrownBy(() -> start(""))
        .hasMessageContaining("HTTP status %d from the login server (`oauth2-server-uri`)", status);
  }

  @Test
  void asksForLessOnlyForTheTableWithoutKeys() {
    connect("");
    table("orders");
    table("items");
    refuse(
        it -> it.is(".*/items.*") && !it.header(DELEGATION).isEmpty(),
        400,
        "Credential vending was requested, but no credentials are available");
    Stream.of("items", "items", "orders").forEach(lake::table);

    assertThat(catalog.seen("GET .*/tables/.*"))
        .extracting(it -> it.header(DELEGATION))
        .containsExactly(
            "vended-credentials,remote-signing",
            "vended-credentials",
            "",
            "",
            "vended-credentials,remote-signing");
  }

  @Test
  void usesTheKeysInTheSettingsAndAsksForNone() {
    connect(storage() + ", s3.access-key-id: first, s3.secret-access-key: secret");
    table("orders").io().deleteFile(FILE);

    assertThat(s3.seen(".*")).hasSize(1);
    assertThat(catalog.seen(".*")).allMatch(it -> it.header(DELEGATION).isEmpty());
  }

  @Test
  void neitherListsNorDeletesInS3Tables() {
    connect(
        "warehouse: 'arn:aws:s3tables:us-east-1:1:bucket/lake'",
        storage() + ", s3.access-key-id: first, s3.secret-access-key: secret");
    DelegateFileIO files = (DelegateFileIO) table("orders").io();
    files.deleteFile(FILE);
    files.deleteFiles(List.of(FILE));
    files.deletePrefix(FILE);

    assertThat(files.listPrefix(FILE)).isEmpty();
    assertThat(s3.seen(".*")).isEmpty();
  }
}
