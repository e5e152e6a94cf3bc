package dev.millrace.writer.columns;

import dev.millrace.json.JsonBuffer;
import dev.millrace.table.DocumentJson;

/**
 * The format of the column {@code document} with the setting {@code document: rest}: plain JSON,
 * without type markers such as {@code $date}. The conversion is <em>deferred</em>: a batch keeps
 * each document as BSON until its row is written. {@code RestWriter} then converts only the fields
 * that the table's other columns do not hold.
 */
enum DeferredJson implements DocumentJson {
  PLAIN_ON_DEMAND;

  @Override
  public void write(byte[] bson, int offset, JsonBuffer out) {
    PLAIN.write(bson, offset, out);
  }

  @Override
  public boolean isDeferred() {
    return true;
  }
}
