package dev.millrace.internal.advice;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;

/** Each language gets a name in a form that survives the printing of a message. */
class UnprintableTest {
  private static final String NAME = "it's \\ \u001b7\t\u0085 `millrace start`\n";

  @Test
  void aShellReadsTheSameName() throws IOException {
    String word = Shell.name(NAME);
    Process shell = new ProcessBuilder("bash", "-c", "printf %s " + word).start();

    assertThat(Unprintable.isIn(word)).isFalse();
    assertThat(new String(shell.getInputStream().readAllBytes(), UTF_8)).isEqualTo(NAME);
  }

  @Test
  void mongoshReadsTheSameName() {
    String text = Mongosh.quoted(NAME);

    assertThat(Unprintable.isIn(text)).isFalse();
    assertThat(BsonDocument.parse("{n: " + text + "}").getString("n").getValue()).isEqualTo(NAME);
  }

  @Test
  void sqlChangesOnlyTheNamesAndTextsThatNeedIt() {
    String sql = "DELETE FROM \"it's\\\".\"a\"\"\\\t\"\nWHERE b = 'c''\n'";

    assertThat(PrintedSql.withEscapes(sql))
        .isEqualTo("DELETE FROM \"it's\\\".U&\"a\"\"\\\\\\0009\"\nWHERE b = U&'c''\\000A'");
    assertThat(PrintedSql.withPlaceholders(sql))
        .isEqualTo("DELETE FROM \"it's\\\".<unprintable name>\nWHERE b = <unprintable name>");
  }
}
