package dev.millrace.targets.iceberg.storage;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Consumer;
import org.apache.iceberg.io.CloseableIterable;

/** Makes I/O errors unchecked, as Iceberg's own are. {@code IcebergFailures} translates both. */
public final class Unchecked {
  private Unchecked() {}

  public interface Call<T> {
    T get() throws IOException;
  }

  public static <T> T get(Call<T> call) {
    try {
      return call.get();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public static void close(Closeable resource) {
    try {
      resource.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Visits all elements, and closes their source. */
  public static <T> void forEach(CloseableIterable<T> elements, Consumer<T> action) {
    try (elements) {
      elements.forEach(action);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
