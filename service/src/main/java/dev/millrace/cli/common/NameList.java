package dev.millrace.cli.common;

import static dev.millrace.targets.TargetTraits.Flag.CAN_BE_AUDITED;

import dev.millrace.config.PipelineConfig;
import dev.millrace.internal.log.Remark;
import dev.millrace.model.Namespace;
import dev.millrace.table.TableView;
import java.io.PrintStream;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Prints the tables and columns of a pipeline that have unexpected names or definitions. */
public final class NameList {
  /** Limits the wait: this machine may not reach the target, although the instance does. */
  private static final int WAIT_SECONDS = 15;

  private record Found(List<String> names, List<Remark> remarks) {}

  private NameList() {}

  /** Never fails, because the list is only an addition to a command's result. */
  public static void print(
      PipelineConfig pipeline, PrintStream out, UnaryOperator<List<String>> shorten) {
    if (!pipeline.target().traits().has(CAN_BE_AUDITED)) {
      return;
    }
    Found found =
        CompletableFuture.supplyAsync(() -> read(pipeline), Thread::startVirtualThread)
            .orTimeout(WAIT_SECONDS, TimeUnit.SECONDS)
            .exceptionally(error ->
                new Found(
                    List.of("unknown, because this command cannot read the target"), List.of()))
            .join();
    new NoticePrinter(out).print(found.remarks());
    List<String> names = found.names();
    if (!names.isEmpty()) {
      out.printf("Names that differ from MongoDB's, in pipeline %s:%n", pipeline.name());
      shorten.apply(names).forEach(line -> out.println("  " + line));
    }
  }

  private static Found read(PipelineConfig pipeline) {
    Optional<TableView> opened =
        pipeline.target().parts().tables().map(it -> it.open(pipeline.name()));
    try (TableView tables = opened.orElse(null)) {
      Predicate<Namespace> followed = pipeline.source().scope(Set.of())::includes;
      return new Found(
          tables == null ? List.of() : tables.unexpectedNames(followed),
          tables == null ? List.of() : tables.remarksOn(followed));
    }
  }
}
