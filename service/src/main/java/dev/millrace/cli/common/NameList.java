package dev.millrace.cli.common;

import dev.millrace.config.PipelineConfig;
import dev.millrace.table.TableView;
import java.io.PrintStream;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/** Prints the tables and columns of a pipeline that have unexpected names. */
public final class NameList {
  /** Limits the wait: this machine may not reach the target, although the instance does. */
  private static final int WAIT_SECONDS = 15;

  private NameList() {}

  /** Never fails, because the list is only an addition to a command's result. */
  public static void print(
      PipelineConfig pipeline, PrintStream out, UnaryOperator<List<String>> shorten) {
    if (!pipeline.target().canBeAudited()) {
      return;
    }
    List<String> lines =
        CompletableFuture.supplyAsync(() -> read(pipeline), Thread::startVirtualThread)
            .orTimeout(WAIT_SECONDS, TimeUnit.SECONDS)
            .exceptionally(error -> List.of("unknown, because this command cannot read the target"))
            .join();
    // A line with a code warns of a table's definition, and does not fit the heading.
    new NoticePrinter(out).print(lines.stream().filter(NameList::hasCode).toList());
    List<String> names = lines.stream().filter(it -> !hasCode(it)).toList();
    if (!names.isEmpty()) {
      out.printf("Names that differ from MongoDB's, in pipeline %s:%n", pipeline.name());
      shorten.apply(names).forEach(line -> out.println("  " + line));
    }
  }

  private static boolean hasCode(String line) {
    return line.startsWith("MR-");
  }

  private static List<String> read(PipelineConfig pipeline) {
    Optional<TableView> opened = pipeline.target().tables(pipeline.name());
    try (TableView tables = opened.orElse(null)) {
      return tables == null
          ? List.of()
          : tables.unexpectedNames(pipeline.source().scope(Set.of())::includes);
    }
  }
}
