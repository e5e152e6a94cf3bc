package dev.millrace.connect.offsets;

import dev.millrace.model.Namespace;
import dev.millrace.source.mongo.options.IdRange;

/**
 * An {@code _id} range of a divided collection. It belongs to one task at a time.
 *
 * @param number the index of the range within its collection, from 0
 */
public record CollectionRange(Namespace namespace, int number, IdRange range) {
  @Override
  public String toString() {
    return namespace + "/" + number;
  }
}
