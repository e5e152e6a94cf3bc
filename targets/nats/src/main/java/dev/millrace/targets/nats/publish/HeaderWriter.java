package dev.millrace.targets.nats.publish;

import dev.millrace.json.JsonBuffer;
import dev.millrace.targets.nats.message.MessageHeader;
import dev.millrace.targets.nats.message.OutgoingMessage;
import java.nio.charset.StandardCharsets;

/** Serializes message headers, and reuses one buffer for all messages. */
final class HeaderWriter {
  /** JetStream's size limit for the headers of a message. */
  static final int MAX_BYTES = 65_535;

  private static final byte[] BEGIN = "NATS/1.0\r\n".getBytes(StandardCharsets.US_ASCII);

  private final JsonBuffer out = new JsonBuffer(512);

  HeaderWriter begin() {
    out.clear();
    out.raw(BEGIN);
    return this;
  }

  HeaderWriter put(String name, String asciiValue) {
    out.ascii(name).ascii(": ").ascii(asciiValue).ascii("\r\n");
    return this;
  }

  HeaderWriter put(String name, long value) {
    out.ascii(name).ascii(": ").number(value).ascii("\r\n");
    return this;
  }

  HeaderWriter put(String name, byte[] value) {
    out.ascii(name).ascii(": ").raw(value).ascii("\r\n");
    return this;
  }

  HeaderWriter putId(OutgoingMessage message) {
    return message.id().length == 0 ? this : put(MessageHeader.ID, message.id());
  }

  WireHeaders end() {
    out.ascii("\r\n");
    return new WireHeaders(out.toByteArray());
  }
}
