package dev.millrace.bench.leaks;

import dev.millrace.source.OplogState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Finds what grows from each footprint to the next. Work in progress and pools also raise a count,
 * but not every time.
 */
final class Growth {
  // The least growth between two footprints that counts.
  private static final long OBJECTS = 10;
  private static final long THREADS_OR_FILES = 5;
  private static final long TEMPORARY_BYTES = 1 << 20;

  /** The JVM itself keeps more strings, arrays and method handles as it links and compiles code. */
  private static final long JDK_OBJECTS = 300;

  private static final Pattern JDK_CLASS = Pattern.compile("\\[+.|(\\[+L)?(java|jdk|sun)\\..*");

  private final List<Footprint> footprints;
  private final List<String> leaks = new ArrayList<>();

  private Growth(List<Footprint> footprints) {
    this.footprints = footprints;
  }

  /** Returns a line for each thing that does not level off, with its counts. */
  static List<String> in(List<Footprint> footprints) {
    Growth growth = new Growth(footprints);
    growth.check("threads", Footprint::threads, THREADS_OR_FILES);
    growth.check("open files", Footprint::openFiles, THREADS_OR_FILES);
    growth.check("temporary bytes", Footprint::temporaryBytes, TEMPORARY_BYTES);
    Set<String> classes = new TreeSet<>(footprints.getLast().objects().keySet());
    // The forecast of the oplog keeps samples for up to an hour, which is longer than most runs.
    classes.remove(OplogState.class.getName());
    for (String name : classes) {
      growth.check(
          name,
          it -> it.objectsOf(name),
          JDK_CLASS.matcher(name).matches() ? JDK_OBJECTS : OBJECTS);
    }
    return List.copyOf(growth.leaks);
  }

  private void check(String what, ToLongFunction<Footprint> count, long leastStep) {
    long[] counts = footprints.stream().mapToLong(count).toArray();
    if (IntStream.range(1, counts.length).allMatch(i -> counts[i] - counts[i - 1] >= leastStep)) {
      leaks.add(what + ": " + Arrays.toString(counts));
    }
  }
}
