package dev.millrace.http;

import dev.millrace.api.ApiJson;
import dev.millrace.api.ChartInfo;
import dev.millrace.http.ChartSeries.Sample;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * Records each pipeline's metrics over the last minutes, hour and day, for the charts of the web
 * page. If there is a state folder, a file for each pipeline keeps them across restarts.
 */
final class ChartHistory implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ChartHistory.class);
  private static final int SAMPLES_BETWEEN_SAVES = 60;
  private static final int SECOND_MILLIS = 1_000;

  /**
   * A longer delay between samples leaves a gap in the chart. It means that the process was
   * suspended, or that the clock was changed.
   */
  private static final int LONGEST_DELAY_SECONDS = 10;

  private final List<PipelineHandle> pipelines;
  private final Optional<Path> folder;
  private final Map<String, Pipeline> histories = new HashMap<>();
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("millrace-figures").factory());

  private int sampleCount;

  /** The history of one pipeline. */
  private static final class Pipeline {
    private final Map<String, ChartSeries> spans = new LinkedHashMap<>();
    private long changes = -1;
    private long sampledAtSecond;

    Pipeline() {
      spans.put("minutes", ChartSeries.minutes());
      spans.put("hour", ChartSeries.hour());
      spans.put("day", ChartSeries.day());
    }

    /**
     * Records a sample. If it is late, spreads its changes over the seconds since the last one.
     * After more than {@code LONGEST_DELAY_SECONDS}, records only this second, with the average
     * rate.
     *
     * @param now the sample, with the total number of changes since the pipeline's start
     */
    void record(long second, Sample now) {
      long left = changes < 0 ? 0 : Math.max(0, now.changes() - changes);
      long seconds = changes < 0 ? 1 : Math.max(1, second - sampledAtSecond);
      changes = now.changes();
      sampledAtSecond = second;
      if (seconds > LONGEST_DELAY_SECONDS) {
        left /= seconds;
        seconds = 1;
      }
      for (; seconds > 0; seconds--) {
        long share = left / seconds;
        left -= share;
        for (ChartSeries span : spans.values()) {
          span.add(
              second - seconds + 1,
              new Sample(share, now.lagSeconds(), now.deadLetters(), now.memoryBytes()));
        }
      }
    }
  }

  /**
   * @param folder the folder for the files; empty to keep the history only in memory
   */
  ChartHistory(List<PipelineHandle> pipelines, Optional<Path> folder) {
    this.pipelines = pipelines;
    this.folder = folder;
  }

  /** Samples in the middle of each second, so that a small delay does not skip a second. */
  void start() {
    long first = Math.floorMod(SECOND_MILLIS / 2 - System.currentTimeMillis(), SECOND_MILLIS);
    thread.scheduleAtFixedRate(this::sampleAndSave, first, SECOND_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void sampleAndSave() {
    try {
      sample(Instant.now());
      if (++sampleCount % SAMPLES_BETWEEN_SAVES == 0) {
        save(Instant.now());
      }
    } catch (RuntimeException e) {
      LOG.debug("recording figures", e);
    }
  }

  /** Takes a sample of each pipeline. */
  synchronized void sample(Instant now) {
    long memory = ProcessMemory.bytes();
    for (PipelineHandle one : pipelines) {
      pipeline(one)
          .record(
              now.getEpochSecond(),
              new Sample(
                  one.metrics().events(),
                  one.metrics().lagSeconds(),
                  one.knownDeadLetters(),
                  memory));
    }
  }

  private Pipeline pipeline(PipelineHandle one) {
    return histories.computeIfAbsent(one.name(), name -> restored(one));
  }

  private Pipeline restored(PipelineHandle one) {
    Pipeline pipeline = new Pipeline();
    Path file = folder.map(it -> file(it, one)).orElse(null);
    if (file != null && Files.exists(file)) {
      try {
        JsonNode saved = ApiJson.MAPPER.readTree(Files.readString(file));
        pipeline.spans.forEach((name, span) ->
            saved
                .optional(name)
                .map(it -> ApiJson.MAPPER.treeToValue(it, ChartInfo.class))
                .ifPresent(span::restore));
      } catch (IOException | JacksonException e) {
        LOG.debug("reading {}", file, e);
      }
    }
    return pipeline;
  }

  /**
   * Returns the file for a pipeline's history. Its name has a hash of the source and of the
   * target's type, to separate pipelines of the same name.
   */
  static Path file(Path folder, PipelineHandle one) {
    CRC32 sum = new CRC32();
    String what = one.config().source().summary() + " " + one.config().target().type();
    sum.update(what.getBytes(StandardCharsets.UTF_8));
    String name = one.name().replaceAll("[^A-Za-z0-9_-]", "_");
    return folder.resolve(
        "figures-%s-%s.json"
            .formatted(
                name.substring(0, Math.min(100, name.length())),
                HexFormat.of().toHexDigits((int) sum.getValue())));
  }

  /** Returns the chart data for "minutes", "hour" or "day"; empty for any other span. */
  synchronized Optional<ChartInfo> view(PipelineHandle one, String span, Instant now) {
    return Optional.ofNullable(pipeline(one).spans.get(span))
        .map(it -> it.view(now.getEpochSecond()));
  }

  synchronized void save(Instant now) {
    if (folder.isEmpty()) {
      return;
    }
    for (PipelineHandle one : pipelines) {
      Map<String, ChartInfo> view = new LinkedHashMap<>();
      pipeline(one).spans.forEach((name, span) -> view.put(name, span.view(now.getEpochSecond())));
      Path file = file(folder.get(), one);
      try {
        Files.createDirectories(folder.get());
        Path next = Files.createTempFile(folder.get(), "figures-", ".tmp");
        Files.writeString(next, ApiJson.MAPPER.writeValueAsString(view));
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
      } catch (IOException e) {
        LOG.debug("writing {}", file, e);
      }
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
    save(Instant.now());
  }
}
