package dev.millrace.source.mongo.stream;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.millrace.model.RawValue;
import java.lang.management.ManagementFactory;
import java.util.Objects;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.junit.jupiter.api.Test;

class FragmentJoinerTest {
  private static RawValue fragment(int number, String field) {
    BsonArray many = new BsonArray();
    for (int i = 0; i < 200_000; i++) {
      many.add(new BsonInt32(i));
    }
    return RawValue.of(
        new BsonDocument("_id", new BsonString("token " + number))
            .append(field, new BsonDocument("data", many))
            .append("splitEvent", split(number)));
  }

  private static BsonDocument split(int number) {
    return BsonDocument.parse("{fragment: %d, of: 2}".formatted(number));
  }

  /** The largest events are three documents of 16 MB, in a heap of 256 MB. */
  @Test
  void joinsLargeEventsWithoutDecodingThem() {
    RawValue first = fragment(1, "fullDocumentBeforeChange");
    RawValue second = fragment(2, "fullDocument");
    FragmentJoiner joiner = new FragmentJoiner();
    joiner.add(first, RawValue.of(split(1)));
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    byte[] whole = Objects.requireNonNull(joiner.add(second, RawValue.of(split(2))));
    long allocated = threads.getCurrentThreadAllocatedBytes() - before;
    assertThat(allocated).isLessThan(whole.length * 5L / 4);

    BsonDocument expected = first.toDocument();
    expected.putAll(second.toDocument());
    expected.remove("splitEvent");
    assertThat(RawValue.document(whole, 0, whole.length).toDocument()).isEqualTo(expected);
  }
}
