package dev.millrace.cli.run;

import dev.millrace.config.LimitsConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.internal.log.Warning;
import dev.millrace.internal.memory.MemoryBudget;
import dev.millrace.internal.memory.MemoryDemand;
import dev.millrace.internal.memory.MemoryDemand.Limit;
import dev.millrace.model.Finding;
import java.util.List;
import java.util.Optional;

/** Compares the heap with what the configured pipelines need. */
final class HeapSize {
  private static final long MIB = 1 << 20;

  private HeapSize() {}

  static MemoryDemand demandOf(PipelineConfig pipeline) {
    LimitsConfig limits = pipeline.limits();
    long prefetchBytes = pipeline.copy().isOn() ? pipeline.copy().prefetchBytes() : 0;
    return new MemoryDemand(
        new Limit(limits.readAheadBytes(), limits.isReadAheadSet()),
        new Limit(prefetchBytes, limits.isPrefetchSet()));
  }

  /** A warning if the heap of this JVM is too small. */
  static Optional<Finding> problem(List<PipelineConfig> pipelines) {
    return problem(pipelines, Runtime.getRuntime().maxMemory());
  }

  static Optional<Finding> problem(List<PipelineConfig> pipelines, long heapBytes) {
    long least = MemoryBudget.leastHeapBytes(pipelines.stream().map(HeapSize::demandOf).toList());
    if (heapBytes >= least) {
      return Optional.empty();
    }
    // The usable heap is some percent smaller than -Xmx.
    long advisedMib = Math.ceilDiv(least + least / 8, 64 * MIB) * 64;
    boolean hasOwnLimits =
        pipelines.stream()
            .anyMatch(it -> it.limits().isReadAheadSet() || it.limits().isPrefetchSet());
    return Optional.of(
        Finding.warning(
            "MR-HEAP-SMALL",
            "Millrace may run out of memory: the Java heap has %d MiB, and this configuration needs %d MiB. Set JAVA_OPTS=-Xmx%dm, or %s"
                .formatted(
                    heapBytes / MIB,
                    Math.ceilDiv(least, MIB),
                    advisedMib,
                    hasOwnLimits
                        ? "remove limits.read_ahead and copy.prefetch, so that they follow the heap"
                        : "run fewer pipelines in one process")));
  }

  static void warnIfTooSmall(List<PipelineConfig> pipelines) {
    problem(pipelines).ifPresent(it -> Warning.from(it).log(HeapSize.class));
  }
}
