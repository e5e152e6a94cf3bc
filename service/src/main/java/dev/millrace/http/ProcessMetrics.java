package dev.millrace.http;

import com.sun.management.UnixOperatingSystemMXBean;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.jvm.ClassLoaderMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmInfoMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.lang.management.ManagementFactory;
import java.util.List;

/**
 * The metrics of the process and its JVM. They have a registry of their own, so that a reload of
 * the pipelines resets none of them.
 */
final class ProcessMetrics {
  private static final PrometheusMeterRegistry REGISTRY = registry();

  private ProcessMetrics() {}

  static String text() {
    return REGISTRY.scrape();
  }

  private static PrometheusMeterRegistry registry() {
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    List.of(
            new JvmMemoryMetrics(),
            new JvmGcMetrics(),
            new JvmThreadMetrics(),
            new JvmInfoMetrics(),
            new ClassLoaderMetrics(),
            new ProcessorMetrics(),
            new UptimeMetrics(),
            new FileDescriptorMetrics())
        .forEach(it -> it.bindTo(registry));
    addStandardNames(registry);
    return registry;
  }

  /**
   * Registers memory, CPU and file metrics under the names that Prometheus's own clients use,
   * because generic alerts and dashboards expect these names.
   */
  private static void addStandardNames(MeterRegistry registry) {
    Gauge.builder(
            "process.resident.memory.bytes",
            () -> Metrics.orNaN(ProcessMemory.residentBytes().orElse(-1)))
        .description("Memory of the process in RAM, inside and outside the Java heap")
        .register(registry);
    if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
      FunctionCounter.builder("process.cpu.seconds", system, it -> it.getProcessCpuTime() / 1e9)
          .description("CPU time that the process has used")
          .register(registry);
      Gauge.builder("process.open.fds", system::getOpenFileDescriptorCount)
          .description("Open files and sockets")
          .register(registry);
      Gauge.builder("process.max.fds", system::getMaxFileDescriptorCount)
          .description("The limit for open files and sockets")
          .register(registry);
    }
  }
}
