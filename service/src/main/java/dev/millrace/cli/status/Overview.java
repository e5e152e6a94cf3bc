package dev.millrace.cli.status;

import dev.millrace.api.HealthInfo;
import dev.millrace.api.PipelineInfo;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Prints one line for each pipeline of a running instance, with its verdict, and then what to do.
 */
record Overview(Console console) {
  private static final long SHOWS_TIME_FROM_SECONDS = 10;

  void print(List<PipelineInfo> pipelines) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("PIPELINE", "STATE", "CHANGES", "LAG", "SAVED", "DETAIL"));
    for (PipelineInfo pipeline : pipelines) {
      rows.add(
          List.of(
              pipeline.name(),
              pipeline.stateLabel(),
              Long.toString(pipeline.events()),
              pipeline.lagSeconds().map(it -> it + " s").orElse("-"),
              pipeline.savedPositionTime().orElse("-"),
              detail(pipeline)));
    }
    console.advice().about("");
    Table.print(rows, console.out());
    for (PipelineInfo pipeline : pipelines) {
      console.advice().about(pipeline.name());
      // The main reason can hide an error that the pipeline reports at the same time.
      if (pipeline.targetSilent() && !detail(pipeline).contains("MR-")) {
        console.out().println(pipeline.name() + ": " + pipeline.detail());
      }
      String advice =
          pipeline
              .health()
              .map(HealthInfo::advice)
              .filter(it -> !it.isEmpty())
              .orElse(pipeline.advice());
      if (!advice.isEmpty()) {
        console.out().println(pipeline.name() + ": what to do: " + advice);
      }
      pipeline
          .time()
          .filter(any -> pipeline.streamLagSeconds().orElse(0L) >= SHOWS_TIME_FROM_SECONDS)
          .ifPresent(it -> console.out().println(pipeline.name() + ": " + timeLine(it)));
    }
  }

  /** An earlier release, and a follower, report no verdict. */
  private static String detail(PipelineInfo pipeline) {
    return pipeline
        .health()
        .map(it ->
            it.reason().isEmpty()
                ? Stream.of(it.label(), pipeline.detail())
                    .filter(part -> !part.isEmpty())
                    .collect(Collectors.joining(", "))
                : it.label() + ": " + it.reason())
        .orElse(pipeline.detail());
  }

  private static String timeLine(PipelineInfo.Time time) {
    return time.shares().entrySet().stream()
            .map(it ->
                "%s %d %%"
                    .formatted(it.getKey().replace('_', ' '), Math.round(100 * it.getValue())))
            .collect(Collectors.joining(", ", "recent time: ", ""))
        + time.slowestTable().map("; slowest table: "::concat).orElse("");
  }
}
