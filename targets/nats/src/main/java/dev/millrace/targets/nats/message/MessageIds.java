package dev.millrace.targets.nats.message;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.millrace.json.BsonBytes;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import io.nats.client.NUID;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;

/** Creates the ASCII ids by which JetStream detects duplicate messages. Not thread-safe. */
public final class MessageIds {
  /** A longer document key is hashed, to keep the id header short. */
  private static final int MAX_KEY_LENGTH = 64;

  private static final String REPEATED = ".again.";
  private static final int HASH_BYTES = 16;
  private static final byte[] DATA = "_data".getBytes(US_ASCII);

  private final String instanceId = NUID.nextGlobal();
  private final MessageDigest sha256;
  private long uniqueCount;

  private Namespace lastNamespace = Namespace.NONE;
  private Generation lastGeneration = Generation.NONE;
  private String lastPrefix = "";

  public MessageIds() {
    try {
      sha256 = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  /**
   * Returns the id of an event: the {@code _data} of its resume token.
   *
   * @throws IllegalArgumentException if the token has no {@code _data}
   */
  public static byte[] event(RawValue token) {
    byte[] bson = token.bytes();
    int field = BsonBytes.findField(bson, token.offset(), DATA);
    if (field < 0 || bson[field] != BsonBytes.STRING) {
      throw new IllegalArgumentException("its resume token has no _data");
    }
    int text = field + DATA.length + 2 + 4;
    int length = BsonBytes.readInt32(bson, text - 4) - 1;
    return Arrays.copyOfRange(bson, text, text + length);
  }

  /**
   * Returns the id for an event that is published again. It sorts like the original id.
   *
   * @param attempt must differ for each repetition
   */
  public static byte[] repeated(byte[] original, long attempt) {
    return (new String(original, US_ASCII) + REPEATED + attempt).getBytes(US_ASCII);
  }

  /** Returns the id without the suffix that {@link #repeated} added. */
  public static String original(String id) {
    int suffix = id.indexOf(REPEATED);
    return suffix < 0 ? id : id.substring(0, suffix);
  }

  /**
   * Returns the id of a snapshot row. It is the same if the same snapshot reads the row again.
   *
   * @param key the {@code _id}, encoded as in the subject
   */
  public byte[] row(Namespace namespace, Generation generation, String key) {
    if (!generation.equals(lastGeneration) || !namespace.equals(lastNamespace)) {
      lastPrefix = "read." + hash(namespace + "\n" + generation.id()) + '.';
      lastNamespace = namespace;
      lastGeneration = generation;
    }
    return (lastPrefix + (key.length() <= MAX_KEY_LENGTH ? key : hash(key))).getBytes(US_ASCII);
  }

  /**
   * Returns a new id on each call, for messages such as {@code $commit} and {@code $state}. The
   * server must store these even if an earlier message had the same content.
   */
  public byte[] unique(String kind) {
    return (kind + '.' + instanceId + '.' + ++uniqueCount).getBytes(US_ASCII);
  }

  private String hash(String text) {
    byte[] hash = sha256.digest(text.getBytes(StandardCharsets.UTF_8));
    return HexFormat.of().formatHex(hash, 0, HASH_BYTES);
  }
}
