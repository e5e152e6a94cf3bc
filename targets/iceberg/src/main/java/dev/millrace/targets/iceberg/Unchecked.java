package dev.millrace.targets.iceberg;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Consumer;
import org.apache.iceberg.io.CloseableIterable;

/** Makes I/O errors unchecked, as Iceberg's own are. {@link IcebergFailures} translates both. */
final class Unchecked {
  private Unchecked() {}

  interface Call<T> {
    T get() throws IOException;
  }

  static <T> T get(Call<T> call) {
    try {
      return call.get();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static void close(Closeable resource) {
    try {
      resource.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Visits all elements, and closes their source. */
  static <T> void forEach(CloseableIterable<T> elements, Consumer<T> action) {
    try (elements) {
      elements.forEach(action);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
