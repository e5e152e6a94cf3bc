package dev.millrace.bench.leaks;

import dev.millrace.bench.process.Jvm;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a JVM holds at one moment. Reading it requires Linux.
 *
 * @param objects the number of live objects of each class, which includes virtual threads
 * @param openFiles including sockets
 */
record Footprint(Map<String, Long> objects, long threads, long openFiles, long temporaryBytes) {
  /** A line has the rank, the number of objects, their bytes and the class. */
  private static final Pattern HISTOGRAM_LINE =
      Pattern.compile("(?m)^ *\\d+: +(\\d+) +\\d+ +(\\S+)");

  /** Causes a full garbage collection in that JVM. */
  static Footprint of(long pid, Path temporaryFolder) throws IOException, InterruptedException {
    Path process = Path.of("/proc", Long.toString(pid));
    // List the files first, because the collection closes some that the program forgot.
    List<Path> descriptors = list(process.resolve("fd"));
    long temporaryBytes = namedBytes(temporaryFolder.toFile()) + deletedBytes(descriptors);
    return new Footprint(
        liveObjects(pid), list(process.resolve("task")).size(), descriptors.size(), temporaryBytes);
  }

  private static Map<String, Long> liveObjects(long pid) throws IOException, InterruptedException {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    // On a busy machine, the JVM may need more than the usual ten seconds to answer.
    Process process =
        Jvm.start(
            new ProcessBuilder(
                    jcmd,
                    "-J-Dsun.tools.attach.attachTimeout=120000",
                    Long.toString(pid),
                    "GC.class_histogram")
                .redirectErrorStream(true));
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    Map<String, Long> objects =
        HISTOGRAM_LINE
            .matcher(output)
            .results()
            .collect(
                Collectors.toMap(
                    line -> line.group(2), line -> Long.parseLong(line.group(1)), Long::sum));
    if (process.waitFor() != 0 || objects.isEmpty()) {
      throw new IOException("jcmd did not count the objects:\n" + output);
    }
    return objects;
  }

  /** Unlike {@link Files#walk}, this tolerates files that are deleted meanwhile. */
  private static long namedBytes(File file) {
    File[] children = file.listFiles();
    return children == null
        ? file.length()
        : Stream.of(children).mapToLong(Footprint::namedBytes).sum();
  }

  /** A deleted file keeps its space while it is open. Views store their rows in such files. */
  private static long deletedBytes(List<Path> descriptors) throws IOException {
    long bytes = 0;
    for (Path descriptor : descriptors) {
      try {
        if (Files.readSymbolicLink(descriptor).toString().endsWith(" (deleted)")) {
          bytes += Files.size(descriptor);
        }
      } catch (NoSuchFileException e) {
        // The process has closed it meanwhile.
      }
    }
    return bytes;
  }

  private static List<Path> list(Path folder) throws IOException {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.toList();
    }
  }

  long objectsOf(String className) {
    return objects.getOrDefault(className, 0L);
  }

  @Override
  public String toString() {
    return "%,d objects, %d threads, %d open files, %,d temporary bytes"
        .formatted(
            objects.values().stream().mapToLong(Long::longValue).sum(),
            threads,
            openFiles,
            temporaryBytes);
  }
}
