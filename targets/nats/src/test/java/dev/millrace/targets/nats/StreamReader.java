package dev.millrace.targets.nats;

import dev.millrace.lab.NatsClients;
import dev.millrace.lab.NatsServer;
import dev.millrace.targets.nats.connection.NatsErrors;
import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.api.MessageInfo;
import io.nats.client.api.PublishAck;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.api.StreamInfo;
import io.nats.client.impl.Headers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Looks at a stream, and meddles with it, as somebody else would. */
final class StreamReader implements AutoCloseable {
  private final Connection connection;
  private final String stream;

  StreamReader(NatsServer server, String stream) throws Exception {
    this(
        NatsClients.options().server(server.url()).errorListener(new ErrorListener() {}).build(),
        stream);
  }

  StreamReader(Options options, String stream) throws Exception {
    this.connection = Nats.connect(options);
    this.stream = stream;
  }

  Connection connection() {
    return connection;
  }

  JetStreamManagement manage() throws Exception {
    return connection.jetStreamManagement();
  }

  StreamInfo info() throws Exception {
    return manage().getStreamInfo(stream);
  }

  long last() throws Exception {
    return info().getStreamState().getLastSequence();
  }

  void make(StreamConfiguration.Builder settings) throws Exception {
    manage().addStream(settings.name(stream).build());
  }

  List<MessageInfo> messages() throws Exception {
    List<MessageInfo> messages = new ArrayList<>();
    for (long n = 1; n <= last(); n++) {
      messages.add(message(n));
    }
    return messages;
  }

  /** The messages of these subjects that were not deleted. */
  List<MessageInfo> messagesOf(String subjects) throws Exception {
    List<MessageInfo> messages = new ArrayList<>();
    try {
      for (long next = 1; ; next = messages.getLast().getSeq() + 1) {
        messages.add(manage().getNextMessage(stream, next, subjects));
      }
    } catch (JetStreamApiException e) {
      if (e.getApiErrorCode() != NatsErrors.NO_MESSAGE) {
        throw e;
      }
      return messages;
    }
  }

  MessageInfo message(long sequence) throws Exception {
    return manage().getMessage(stream, sequence);
  }

  List<String> subjects() throws Exception {
    return messages().stream().map(MessageInfo::getSubject).toList();
  }

  List<String> ids() throws Exception {
    return messages().stream().map(message -> header(message, "Nats-Msg-Id").orElse("")).toList();
  }

  PublishAck publish(String subject, Headers headers, String body) throws Exception {
    return connection.jetStream().publish(subject, headers, body.getBytes(StandardCharsets.UTF_8));
  }

  /** Publishes what the server writes when the last message of a subject has expired. */
  void mark(String subject) {
    Headers headers = new Headers().put("Nats-Marker-Reason", "MaxAge");
    try {
      connection.jetStream().publish(subject, headers, new byte[0]);
    } catch (IOException | JetStreamApiException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Whether the stream has come so far. */
  boolean has(long sequence) {
    try {
      return last() >= sequence;
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  /** Whether the server would take a message with this id for a duplicate; stores nothing. */
  boolean knowsId(String id) {
    Headers headers = new Headers().put("Nats-Msg-Id", id).put("Nats-Expected-Last-Msg-Id", "none");
    try {
      return connection.jetStream().publish(stream + ".probe", headers, new byte[0]).isDuplicate();
    } catch (JetStreamApiException e) {
      return false;
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Whether the server left a marker there for a subject whose messages expired. */
  boolean isMarked(long sequence) {
    try {
      return header(sequence, "Nats-Marker-Reason").isPresent();
    } catch (Exception e) {
      return false;
    }
  }

  static Optional<String> header(MessageInfo message, String name) {
    Headers headers = message.getHeaders();
    return headers == null ? Optional.empty() : Optional.ofNullable(headers.getFirst(name));
  }

  Optional<String> header(long sequence, String name) throws Exception {
    return header(message(sequence), name);
  }

  static String body(MessageInfo message) {
    return new String(message.getData(), StandardCharsets.UTF_8);
  }

  @Override
  public void close() {
    try {
      connection.close();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
