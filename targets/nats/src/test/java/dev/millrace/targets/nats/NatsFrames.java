package dev.millrace.targets.nats;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.millrace.targets.nats.connection.Reply;
import dev.millrace.testing.faults.SocketFaults;
import dev.millrace.testing.faults.SocketFaults.Frame;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * The protocol of NATS, for one connection. An error is JetStream's number, or {@link #UNHEARD}.
 */
final class NatsFrames implements SocketFaults.Protocol {
  static final String UNHEARD = "no responders";
  private static final String API = "$JS.API.";

  /** The id of the session's only subscription, to its inbox. */
  private String subscription = "";

  /** The subject of the last request. */
  private String subject = "";

  @Override
  public Frame readRequest(DataInputStream client) throws IOException {
    String line = readLine(client);
    List<String> words = List.of(line.strip().split(" +"));
    if (line.startsWith("SUB ")) {
      subscription = words.getLast();
    }
    if (!words.getFirst().endsWith("PUB")) {
      return new Frame("", ISO_8859_1.encode(line));
    }
    subject = words.get(1);
    return new Frame(
        words.get(2).startsWith("_INBOX.") ? words.get(2) : "", withPayload(line, words, client));
  }

  @Override
  public Frame readAnswer(DataInputStream server) throws IOException {
    String line = readLine(server);
    List<String> words = List.of(line.strip().split(" +"));
    return words.getFirst().endsWith("MSG")
        ? new Frame(words.get(1), withPayload(line, words, server))
        : new Frame("", ISO_8859_1.encode(line));
  }

  private static String readLine(DataInputStream in) throws IOException {
    StringBuilder line = new StringBuilder();
    do {
      line.append((char) in.readUnsignedByte());
    } while (line.charAt(line.length() - 1) != '\n');
    return line.toString();
  }

  private static ByteBuffer withPayload(String line, List<String> words, DataInputStream in)
      throws IOException {
    byte[] payload = in.readNBytes(Integer.parseInt(words.getLast()) + "\r\n".length());
    return ISO_8859_1.encode(line + new String(payload, ISO_8859_1));
  }

  /** Of an atomic batch, only the last message is a request. */
  @Override
  public Optional<String> describe(Frame request) {
    if (request.id().isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        subject.startsWith(API)
            ? subject.substring(API.length()).replaceFirst("\\.[^.]*$", "")
            : "publish " + subject.substring(subject.lastIndexOf('.') + 1));
  }

  @Override
  public ByteBuffer refuse(Frame request, String error) {
    String address = request.id() + " " + subscription;
    if (error.equals(UNHEARD)) {
      String status = "NATS/1.0 503\r\n\r\n";
      return ISO_8859_1.encode(
          "HMSG %s %d %d\r\n%s\r\n".formatted(address, status.length(), status.length(), status));
    }
    String body = Reply.ofError(0, Integer.parseInt(error), "refused by the test").body().toJson();
    return ISO_8859_1.encode("MSG %s %d\r\n%s\r\n".formatted(address, body.length(), body));
  }

  @Override
  public boolean takesTurns() {
    return false;
  }
}
