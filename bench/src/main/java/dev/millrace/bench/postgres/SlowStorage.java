package dev.millrace.bench.postgres;

import dev.millrace.bench.process.Cost;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/**
 * Imitates network storage for a server. A preloaded library delays each of its reads from a file,
 * while a marker file exists. Any number of reads may wait at once, and writes are not delayed.
 */
record SlowStorage(Path library, Path marker) {
  static final int DELAY_MICROS = 500;

  private static final String SOURCE =
      """
      #define _GNU_SOURCE
      #include <dlfcn.h>
      #include <sys/uio.h>
      #include <time.h>
      #include <unistd.h>

      #define DELAYED(name, Target, Count) \\
        ssize_t name(int file, Target target, Count count, off_t offset) { \\
          static __typeof__(name) *original; \\
          if (!original) original = dlsym(RTLD_NEXT, #name); \\
          if (!access(MARKER, F_OK)) nanosleep(&(struct timespec) {0, DELAY_MICROS * 1000}, 0); \\
          return original(file, target, count, offset); \\
        }

      DELAYED(pread, void *, size_t)
      DELAYED(pread64, void *, size_t)
      DELAYED(preadv, const struct iovec *, int)
      DELAYED(preadv64, const struct iovec *, int)
      """;

  /** Compiles the library. Empty if the machine has no C compiler. */
  static Optional<SlowStorage> build(Path folder) throws IOException, InterruptedException {
    SlowStorage storage = new SlowStorage(folder.resolve("slow.so"), folder.resolve("slow"));
    Path source = Files.writeString(folder.resolve("slow.c"), SOURCE);
    Process compiler;
    try {
      compiler =
          new ProcessBuilder(
                  "cc",
                  "-shared",
                  "-fPIC",
                  "-DMARKER=\"%s\"".formatted(storage.marker),
                  "-DDELAY_MICROS=" + DELAY_MICROS,
                  "-o",
                  storage.library.toString(),
                  source.toString(),
                  "-ldl")
              .redirectErrorStream(true)
              .start();
    } catch (IOException notInstalled) {
      return Optional.empty();
    }
    String output = new String(compiler.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (compiler.waitFor() != 0) {
      throw new IOException("the library for slow storage does not compile:\n" + output);
    }
    return Optional.of(storage);
  }

  /** The command through which the server must run. */
  List<String> wrapper() {
    return List.of("env", "LD_PRELOAD=" + library);
  }

  /** Runs the work with the delay. */
  Cost during(Callable<Cost> work) throws Exception {
    Files.createFile(marker);
    try {
      return work.call();
    } finally {
      Files.delete(marker);
    }
  }
}
