package dev.millrace.targets.iceberg.table;

import dev.millrace.targets.iceberg.storage.Unchecked;
import java.net.URL;
import org.jspecify.annotations.Nullable;

/**
 * Hides Hadoop's configuration files while a Parquet writer is built. Each writer would parse them,
 * which takes a fifth of a small commit, and none of their settings applies.
 */
final class WithoutHadoopDefaults extends ClassLoader {
  private static final ClassLoader INSTANCE = new WithoutHadoopDefaults();

  private WithoutHadoopDefaults() {
    super(WithoutHadoopDefaults.class.getClassLoader());
  }

  static <T> T build(Unchecked.Call<T> writer) {
    Thread thread = Thread.currentThread();
    ClassLoader usual = thread.getContextClassLoader();
    thread.setContextClassLoader(INSTANCE);
    try {
      return Unchecked.get(writer);
    } finally {
      thread.setContextClassLoader(usual);
    }
  }

  @Override
  public @Nullable URL getResource(String name) {
    return name.matches("(core|mapred)-(default|site)\\.xml") ? null : super.getResource(name);
  }
}
