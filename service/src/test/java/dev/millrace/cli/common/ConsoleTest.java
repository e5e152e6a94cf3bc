package dev.millrace.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ConsoleTest {
  @Test
  void aControlCharacterInANameDoesNotReachTheTerminal() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream terminal = new PrintStream(bytes, true, StandardCharsets.UTF_8);
    Console console = new Console(Map.of(), terminal, terminal);

    console.out().printf("waits for %s\n\tnext\r\n", "shop.\u001b[2Ja\rb");
    console.err().print("shop.\u009bc");

    assertThat(bytes.toString(StandardCharsets.UTF_8))
        .isEqualTo("waits for shop.?[2Ja?b\n\tnext\r\nshop.?c");
  }
}
