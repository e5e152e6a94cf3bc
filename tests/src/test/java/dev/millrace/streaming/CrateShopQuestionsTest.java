package dev.millrace.streaming;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.harness.RelayFixture;
import dev.millrace.lab.DemoWorkload;
import dev.millrace.lab.Workload;
import dev.millrace.targets.crate.LiveCrate;
import dev.millrace.targets.crate.NeedsCrate;
import dev.millrace.testing.SystemTest;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonValue;
import org.junit.jupiter.api.Test;

/** MongoDB and native tables give the same answers about the demo's shop. */
@SystemTest
@NeedsCrate
class CrateShopQuestionsTest extends RelayFixture {
  @Test
  void allAnswersAgreeAfterASnapshotAndChanges() throws IOException {
    LiveCrate crate = keep(new LiveCrate());
    DemoWorkload shop =
        Workload.builder(mongo().client(), database).seed(7).documents(1_000).buildShop();
    shop.preload(700);
    run("copy", crate);
    shop.run();
    run("copy", crate);
    run("verify", crate);

    assertThat(questions()).hasSize(20);
    for (List<String> question : questions()) {
      List<List<String>> expected =
          collection(question.get(1))
              .aggregate(
                  BsonArray.parse("[" + question.get(2) + "]").stream()
                      .map(BsonValue::asDocument)
                      .toList())
              .map(row -> row.values().stream().map(it -> rounded(text(it))).toList())
              .into(new ArrayList<>());
      assertThat(crate.query(question.get(3).replace("~", crate.schema())))
          .as(question.getFirst())
          .isNotEmpty()
          .map(row -> row.stream().map(it -> rounded(String.valueOf(it))).toList())
          .containsExactlyInAnyOrderElementsOf(expected);
    }
  }

  private void run(String command, LiveCrate crate) {
    Said said =
        millrace(
            Map.of("XDG_STATE_HOME", folder.toString()),
            command,
            mongo().uri(database),
            "crate://%s/%s".formatted(LiveCrate.node().getAuthority(), crate.schema()));
    assertThat(said.code()).as("%s", said).isZero();
  }

  private static List<List<String>> questions() throws IOException {
    try (InputStream in = CrateShopQuestionsTest.class.getResourceAsStream("shop-questions.txt")) {
      String text =
          new String(in.readAllBytes(), StandardCharsets.UTF_8)
              .replace("NOW", Long.toString(System.currentTimeMillis()));
      return Stream.of(text.split("\n\n")).skip(1).map(it -> it.lines().toList()).toList();
    }
  }

  private static String text(BsonValue value) {
    return switch (value.getBsonType()) {
      case STRING -> value.asString().getValue();
      case OBJECT_ID -> value.asObjectId().getValue().toHexString();
      case DATE_TIME -> Long.toString(value.asDateTime().getValue());
      case DECIMAL128 -> value.asDecimal128().getValue().toString();
      default -> Integer.toString(value.asInt32().getValue());
    };
  }

  /** A server without {@code NUMERIC} sums doubles. */
  private static String rounded(String cell) {
    return cell.matches("\\d+(\\.\\d+)?")
        ? new BigDecimal(cell).setScale(6, RoundingMode.HALF_UP).toString()
        : cell;
  }
}
