package dev.millrace.targets.nats.publish;

import io.nats.client.impl.Headers;

/**
 * Headers that are already bytes. The NATS client then need not build a header map for each
 * message, or validate each character. It overrides only the methods that the client calls to
 * publish.
 */
final class WireHeaders extends Headers {
  private final byte[] bytes;

  /**
   * @param bytes the serialized headers, from {@code NATS/1.0} through the closing empty line
   */
  WireHeaders(byte[] bytes) {
    this.bytes = bytes;
  }

  @Override
  public boolean isEmpty() {
    return false;
  }

  @Override
  public boolean isReadOnly() {
    return true;
  }

  @Override
  public int serializedLength() {
    return bytes.length;
  }

  @Override
  public int serializeToArray(int position, byte[] target) {
    System.arraycopy(bytes, 0, target, position, bytes.length);
    return bytes.length;
  }

  @Override
  public byte[] getSerialized() {
    return bytes.clone();
  }
}
