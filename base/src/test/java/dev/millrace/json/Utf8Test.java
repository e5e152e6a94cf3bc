package dev.millrace.json;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class Utf8Test {
  private final Random random = new Random(11);

  private byte[] bytes() {
    byte[] bytes = new byte[random.nextInt(24)];
    // Mostly ASCII, so that words of eight plain bytes come up as well.
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) (random.nextInt(12) == 0 ? random.nextInt(256) : 'a' + random.nextInt(26));
    }
    String text = random.nextBoolean() ? "é水🚚" : "";
    byte[] more = text.getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(bytes.length + more.length).put(more).put(bytes).array();
  }

  private static boolean isValid(byte[] bytes, int from, int end) {
    try {
      StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes, from, end - from));
      return true;
    } catch (CharacterCodingException e) {
      return false;
    }
  }

  @Test
  void judgesAsTheDecoderDoes() {
    for (int i = 0; i < 100_000; i++) {
      byte[] bytes = bytes();
      int from = random.nextInt(bytes.length + 1);
      int end = from + random.nextInt(bytes.length - from + 1);
      assertThat(Utf8.isValid(bytes, from, end)).isEqualTo(isValid(bytes, from, end));
      boolean hasNul = IntStream.range(from, end).anyMatch(at -> bytes[at] == 0);
      assertThat(Utf8.hasNul(bytes, from, end)).isEqualTo(hasNul);
    }
  }
}
