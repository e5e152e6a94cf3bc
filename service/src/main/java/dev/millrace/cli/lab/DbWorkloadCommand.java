package dev.millrace.cli.lab;

import com.mongodb.MongoException;
import dev.millrace.cli.common.CommandFailure;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.common.GracefulStop;
import dev.millrace.cli.log.LogSetup;
import dev.millrace.config.CollectionAddress;
import dev.millrace.config.ConfigProblem;
import dev.millrace.config.LogConfig;
import dev.millrace.lab.CollectionWorkload;
import dev.millrace.settings.Values;
import dev.millrace.workload.WritableMongo;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "db-workload",
    description = {
      "Inserts, updates, replaces and deletes test documents in one MongoDB collection.",
      "Runs until Ctrl-C, or until --documents are inserted. It drops nothing, and changes only its own documents. It recognizes them by their _id, an ObjectId of 1970 made of the seed and a counter.",
      "A second run with the same --seed continues the first. Simultaneous runs need different seeds. If MongoDB does not accept writes, it retries for one minute."
    },
    exitCodeList = {
      "0:done, or stopped by Ctrl-C (SIGINT) or SIGTERM",
      "1:MongoDB refused a write, or its replica set is not initiated",
      ExitCode.HELP_USAGE,
      ExitCode.HELP_UNREACHABLE
    },
    footer = {
      "",
      "Environment variables:",
      "  MONGODB_URL  Connection string; the database in it is only for the login.",
      "  MONGODB_DATABASE  Default: testdrive.",
      "  MONGODB_COLLECTION  Default: data.",
      "",
      "Example: 10 writes per second to testdrive.data",
      "  export MONGODB_URL='mongodb://localhost:27017/?replicaSet=rs0'",
      "  ./millrace db-workload",
      "",
      "Example: insert 100,000 documents as fast as possible",
      "  ./millrace db-workload --documents 100000 --rate 0"
    })
public final class DbWorkloadCommand implements Callable<Integer> {
  private static final int MAX_BYTES = 15 << 20;
  private static final int MAX_KEPT_DOCUMENTS = 10_000;
  // Limits the collection's size, so that an endless run does not fill the disk.
  private static final long MAX_KEPT_BYTES = 1L << 30;

  private final Console console;

  @Option(
      names = "--mongodb-url",
      paramLabel = "URL",
      description = {"MongoDB connection string. Required without the variable MONGODB_URL."})
  private @Nullable String url;

  @Option(
      names = "--database",
      paramLabel = "NAME",
      description = {"Database of the collection. Default: MONGODB_DATABASE, else testdrive."})
  private @Nullable String database;

  @Option(
      names = "--collection",
      paramLabel = "NAME",
      description = {"Collection to write to. Default: MONGODB_COLLECTION, else data."})
  private @Nullable String collection;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description = {"Writes per second; 0 is no limit. Default: 10."})
  private double rate = 10;

  @Option(
      names = "--documents",
      paramLabel = "N",
      description = {
        "Stop after this many inserted documents. Default: no limit; the collection then keeps at most 10,000 of them, or 1 GiB."
      })
  private @Nullable Long documents;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = {
        "The same seed and options create the same random documents in an empty collection. Default: ${DEFAULT-VALUE}."
      })
  private int seed = 1;

  @Option(
      names = "--document-size",
      paramLabel = "BYTES",
      description = {
        "Approximate size of each document, such as 4KiB, from about 400 bytes to 15MiB. Default: ${DEFAULT-VALUE}."
      })
  private String documentSize = "512";

  @Option(
      names = "--edge-cases",
      description = {
        "Write fields of every BSON type, and different types in the same field. Default: sensor readings with one type per field."
      })
  private boolean edgeCases;

  public DbWorkloadCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws InterruptedException {
    LogSetup.use(new LogConfig(LogConfig.Format.TEXT, LogConfig.Level.ERROR));
    CollectionWorkload.Settings settings = settings();
    CollectionAddress address = address();
    try (WritableMongo mongo =
        WritableMongo.open(
            address,
            warning ->
                console.err().println("WARNING " + warning.code() + ": " + warning.message()))) {
      try {
        run(CollectionWorkload.open(mongo.collection(), settings), address);
      } catch (MongoException e) {
        throw mongo.explained(e);
      }
    }
    return ExitCode.OK;
  }

  private void run(CollectionWorkload workload, CollectionAddress address)
      throws InterruptedException {
    console.err().println("writing to " + address.namespace() + describeRun(workload));
    WorkloadLine line = new WorkloadLine(workload, address.namespace(), console.err());
    try (GracefulStop end = GracefulStop.with(workload::stop)) {
      try {
        line.showUntil(workload.start());
      } catch (ExecutionException e) {
        // Stopping may have interrupted the last write; that is no error.
        if (!end.isRequested()) {
          throw failed(e);
        }
      }
      console.out().println(line.summary());
      console.out().flush();
      end.confirmSuccess();
    }
  }

  private String describeRun(CollectionWorkload workload) {
    String from =
        workload.first() == 0 ? "" : ", continuing after document " + (workload.first() - 1);
    return " with seed " + seed + from + (documents == null ? "; press Ctrl-C to stop" : "");
  }

  private static RuntimeException failed(ExecutionException e) {
    return e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
  }

  private CollectionWorkload.Settings settings() {
    if (!(rate >= 0) || Double.isInfinite(rate)) {
      throw CommandFailure.usage(
          "--rate: found " + rate + "; expected 0 or more writes per second");
    }
    if (documents != null && documents < 1) {
      throw CommandFailure.usage("--documents: found " + documents + "; expected a number above 0");
    }
    int bytes =
        Values.bytes(documentSize)
            .filter(size -> size <= MAX_BYTES)
            .orElseThrow(() ->
                CommandFailure.usage(
                    "--document-size: found %2$s; expected %1$s, at most 15MiB"
                        .formatted(Values.BYTES, documentSize)))
            .intValue();
    return new CollectionWorkload.Settings(
        seed,
        rate,
        documents == null ? 0 : documents,
        bytes,
        Math.clamp(MAX_KEPT_BYTES / bytes, 10, MAX_KEPT_DOCUMENTS),
        edgeCases);
  }

  private CollectionAddress address() {
    Map<String, String> variables =
        console.environmentWith(
            Map.of(
                CollectionAddress.URL, Optional.ofNullable(url),
                CollectionAddress.DATABASE, Optional.ofNullable(database),
                CollectionAddress.COLLECTION, Optional.ofNullable(collection)));
    List<ConfigProblem> problems = CollectionAddress.faults(variables);
    if (!problems.isEmpty()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "MR-CONFIG",
          problems.stream().map(ConfigProblem::toString).collect(Collectors.joining("; "))
              + "; or use --mongodb-url, --database and --collection");
    }
    return CollectionAddress.of(variables);
  }
}
