package dev.millrace.targets.mongodb;

import dev.millrace.testing.faults.SocketFaults;
import dev.millrace.testing.faults.SocketFaults.Frame;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.RawBsonDocument;

/** MongoDB's wire protocol, for a client with {@link #uri}. An error is the number of its code. */
final class MongoFrames implements SocketFaults.Protocol {
  private static final int OP_MSG = 2013;
  private static final int REQUEST_ID_AT = 4;
  private static final int RESPONSE_TO_AT = 8;
  private static final int OPERATION_AT = 12;

  /** After the header, the flags and the kind of the first section. */
  private static final int BODY_AT = 21;

  /** The driver must not discover the server's own address, nor get several answers to a hello. */
  static String uri(SocketFaults proxy) {
    return "mongodb://%s/?directConnection=true&serverMonitoringMode=poll"
        .formatted(proxy.address());
  }

  @Override
  public Frame readRequest(DataInputStream client) throws IOException {
    return read(client, REQUEST_ID_AT);
  }

  @Override
  public Frame readAnswer(DataInputStream server) throws IOException {
    return read(server, RESPONSE_TO_AT);
  }

  private static Frame read(DataInputStream in, int idAt) throws IOException {
    ByteBuffer frame = frameOf(Integer.reverseBytes(in.readInt()));
    frame.put(in.readNBytes(frame.remaining()));
    return new Frame(Integer.toString(frame.getInt(idAt)), frame);
  }

  private static ByteBuffer frameOf(int length) {
    return ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN).putInt(length);
  }

  /** Leaves out the driver's heartbeats, whose number depends on the time. */
  @Override
  public Optional<String> describe(Frame request) {
    if (request.bytes().getInt(OPERATION_AT) != OP_MSG) {
      return Optional.empty();
    }
    byte[] body = new byte[request.bytes().getInt(BODY_AT)];
    request.bytes().get(BODY_AT, body);
    BsonDocument command = new RawBsonDocument(body);
    String name = command.getFirstKey();
    String collection = command.get(name) instanceof BsonString it ? it.getValue() : "";
    return command.containsKey("lsid")
        ? Optional.of(collection.matches("[a-z_]+") ? name + " " + collection : name)
        : Optional.empty();
  }

  @Override
  public ByteBuffer refuse(Frame request, String error) {
    ByteBuffer body =
        RawBsonDocument.parse("{ok: 0, errmsg: 'refused by the test', code: %s}".formatted(error))
            .getByteBuffer()
            .asNIO();
    return frameOf(BODY_AT + body.remaining())
        .putInt(RESPONSE_TO_AT, Integer.parseInt(request.id()))
        .putInt(OPERATION_AT, OP_MSG)
        .position(BODY_AT)
        .put(body);
  }

  @Override
  public boolean takesTurns() {
    return true;
  }
}
