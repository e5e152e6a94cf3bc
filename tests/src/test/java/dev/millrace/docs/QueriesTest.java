package dev.millrace.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.lab.EdgeValues;
import dev.millrace.lab.Lab;
import dev.millrace.model.Change;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.sink.Sink;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.testing.Changes;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Repository;
import dev.millrace.testing.SystemTest;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.bson.BsonDateTime;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The queries of docs/getting-started/queries.md have the results that the page shows. */
class QueriesTest {
  private static final Path PAGE = Repository.root().resolve("docs/getting-started/queries.md");
  private static final Pattern BLOCK = Pattern.compile("(?s)```(\\w+)\n(.*?)```");
  private static final Pattern ROW = Pattern.compile("(?m)^\\| (.*) \\|$");
  private static final Term TERM = new Term(1);
  private static final Namespace ORDERS = new Namespace("shop", "orders");
  private static final String ADA = "65f000000000000000000001";
  private static final String GRACE = "65f000000000000000000002";

  @TempDir Path folder;

  /** A question with its query for each database, and the answer. */
  private record Question(String title, String postgres, String sqlite, List<String> answer) {
    static Question of(String section) {
      List<String> queries = blocks(section, "sql");
      List<String> rows = ROW.matcher(section).results().map(row -> row.group(1)).toList();
      return new Question(
          section.lines().findFirst().orElseThrow(),
          queries.getFirst(),
          queries.getLast(),
          rows.subList(1, rows.size()));
    }
  }

  private static List<String> blocks(String text, String language) {
    return BLOCK
        .matcher(text)
        .results()
        .filter(block -> block.group(1).equals(language))
        .map(block -> block.group(2))
        .toList();
  }

  private static List<Question> questions() {
    List<String> sections = List.of(Repository.read(PAGE).split("(?m)^## "));
    return sections.subList(1, sections.size()).stream()
        .filter(it -> !it.startsWith("Read with "))
        .map(Question::of)
        .toList();
  }

  @Test
  void sqliteAnswersEachQuestion() throws Exception {
    Path file = folder.resolve("shop.db");
    fill("type: sqlite\n      file: " + file);
    try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file)) {
      for (Question question : questions()) {
        assertAnswer(connection, question, question.sqlite());
      }
    }
  }

  @NeedsServers
  @SystemTest
  @Test
  void postgresAnswersEachQuestion() throws Exception {
    String schema = Lab.freshName("shop");
    fill("type: postgres\n      url: %s\n      schema: %s".formatted(Lab.postgres().uri(), schema));
    try (Connection connection = DriverManager.getConnection(Lab.postgres().url());
        Statement statement = connection.createStatement()) {
      statement.execute("SET search_path = " + schema);
      for (Question question : questions()) {
        assertAnswer(connection, question, question.postgres());
      }
    }
  }

  private static void assertAnswer(Connection connection, Question question, String sql)
      throws SQLException {
    List<String> rows = new ArrayList<>();
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(sql)) {
      while (row.next()) {
        List<String> values = new ArrayList<>();
        for (int i = 1; i <= row.getMetaData().getColumnCount(); i++) {
          values.add(shown(row.getString(i)));
        }
        rows.add(String.join(" | ", values));
      }
    }
    assertThat(rows.stream().map(QueriesTest::truth).toList())
        .as(question.title())
        .isEqualTo(question.answer().stream().map(QueriesTest::truth).toList());
  }

  /** The same for 5.50 and 5.5. */
  private static String shown(String value) {
    try {
      return new BigDecimal(value).stripTrailingZeros().toPlainString();
    } catch (NumberFormatException e) {
      return value;
    }
  }

  /** SQLite has 0 and 1, PostgreSQL's driver f and t. */
  private static String truth(String row) {
    return row.replaceAll("\\| (false|f|0)$", "| false").replaceAll("\\| (true|t|1)$", "| true");
  }

  /** Writes a small shop, through the configuration that the page shows. */
  private void fill(String target) throws IOException {
    String yaml =
        blocks(Repository.read(PAGE), "yaml")
            .getFirst()
            .replaceFirst("type: postgres\n +url: .*", target.replace("$", "\\$"));
    ConfigResult read =
        new ConfigReader(Map.of()).file(Files.writeString(folder.resolve("millrace.yaml"), yaml));
    assertThat(read).isInstanceOf(ConfigResult.Valid.class);
    var pipeline = ((ConfigResult.Valid) read).config().pipelines().getFirst();
    try (Sink sink = pipeline.target().open(pipeline.name())) {
      sink.fence(TERM, Optional.empty());
      Changes earlier = new Changes(time(Duration.ofDays(3)));
      deliver(
          sink,
          earlier,
          earlier.insert(new Namespace("shop", "customers"), customer(ADA, "Ada")),
          earlier.insert(new Namespace("shop", "customers"), customer(GRACE, "Grace")),
          earlier.insert(new Namespace("shop", "products"), everyType()),
          order(earlier, "o1", ADA, "new", "25.50", 0, "Bern", "tags: ['gift', 'express']"),
          order(earlier, "o3", ADA, "sent", "60", 40, "Genève", "tags: ['express']"),
          order(earlier, "o4", ADA, "sent", "free", 40, "Genève", "tags: []"),
          order(earlier, "o5", GRACE, "new", "5", 40, "Bern", "tags: null"));
      deliver(
          sink, earlier, order(earlier, "o1", ADA, "paid", "25.50", 0, "Bern", "tags: ['gift']"));
      Changes today = new Changes(time(Duration.ofMinutes(5)));
      deliver(
          sink,
          today,
          order(today, "o1", ADA, "open", "25.50", 0, "Bern", "tags: ['gift', 'express']"),
          order(today, "o2", GRACE, "open", "40", 0, "Genève", "tags: [], couponCode: 'TEA10'"),
          today.delete(ORDERS, new BsonString("o5")));
    }
  }

  private static long time(Duration before) {
    return Instant.now().minus(before).getEpochSecond() << 32 | 1;
  }

  private static void deliver(Sink sink, Changes source, Change... changes) {
    Parcel parcel = sink.newParcel();
    for (Change change : changes) {
      parcel.add(change);
    }
    parcel.send(source.checkpoint(TERM).with(CopyState.NEW)).await();
  }

  private static BsonDocument customer(String id, String name) {
    return BsonDocument.parse("{_id: {$oid: '%s'}, name: '%s'}".formatted(id, name));
  }

  private static BsonDocument everyType() {
    BsonDocument product = new BsonDocument("_id", new BsonInt32(1));
    int next = 0;
    for (BsonValue value : EdgeValues.values()) {
      product.append("property" + next++, value);
    }
    return product;
  }

  private static Change order(
      Changes source,
      String id,
      String customer,
      String status,
      String total,
      int daysAgo,
      String city,
      String tags) {
    BsonDocument order =
        BsonDocument.parse(
            "{_id: '%s', customer_id: {$oid: '%s'}, status: '%s', total: %s, created_at: null, address: {city: '%s'}, %s, items: [{sku: 'tea', quantity: 2, price: 10}, {sku: 'cup', quantity: 1, price: {$numberDecimal: '5.5'}}]}"
                .formatted(
                    id,
                    customer,
                    status,
                    total.equals("free") ? "'free'" : "{$numberDecimal: '%s'}".formatted(total),
                    city,
                    tags));
    order.put(
        "created_at",
        new BsonDateTime(Instant.now().minus(Duration.ofDays(daysAgo)).toEpochMilli()));
    return source.update(ORDERS, order);
  }
}
