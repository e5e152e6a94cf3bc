package dev.millrace.cli.copy;

import dev.millrace.cli.common.Advice;
import dev.millrace.cli.common.CommandFailure;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.DefaultFile;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.common.PipelineArguments;
import dev.millrace.cli.common.PrivateOptions;
import dev.millrace.config.ConfigDraft;
import dev.millrace.internal.advice.Shell;
import dev.millrace.model.MillraceException;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "init",
    description = {
      "Writes a configuration file for a source and a target.",
      "The file continues what `millrace copy` began with the same arguments. It refers to an environment variable for each value that contains a password, and for the key of --hash. This command replaces no file. It connects to no server, except that with --views it reads the name of their pipeline from the target."
    },
    exitCodeList = {ExitCode.HELP_OK, "2:wrong arguments, or the file exists or cannot be written"},
    footer = {"", "Example:", "  ./millrace init \"$MONGO_URI\" shop.db"})
public final class InitCommand implements Callable<Integer> {
  private final Console console;

  @Mixin private PipelineArguments arguments = new PipelineArguments();

  @Option(
      names = {"-f", "--file"},
      paramLabel = "FILE",
      description = "The file to write. Default: millrace.yaml.")
  private Path file = Path.of("millrace.yaml");

  private InitCommand(Console console) {
    this.console = console;
  }

  public static CommandLine line(Console console) {
    return PipelineArguments.withAddressesInHelp(new InitCommand(console));
  }

  @Override
  public Integer call() {
    ConfigDraft draft = draft();
    write(DefaultFile.PREFERRED + "\n" + draft.text());
    PrintStream out = console.out();
    if (PipelineArguments.read(draft).pipelines().size() > 1) {
      out.println(
          "Collections and views have one pipeline each. Add any further private fields to both.");
    }
    arguments.hintAtDatabases().ifPresent(out::println);
    out.printf("Wrote %s. Next:%n", file);
    draft
        .missingVariables()
        .forEach((variable, key) ->
            out.printf(
                "  export %s='...'    # the whole value of %s, with its password%n",
                variable, key));
    if (arguments.lacksHashKey(console.environment())) {
      out.printf(
          "  export %s='...'    # the secret key of the hashes: at least 16 characters, or that of the earlier copy%n",
          PrivateOptions.KEY_VARIABLE);
    }
    out.println("  " + Advice.program() + " check " + Shell.word(file.toString()));
    out.println("  " + Advice.program() + " run " + Shell.word(file.toString()));
    return ExitCode.OK;
  }

  private ConfigDraft draft() {
    Map<String, String> environment = new HashMap<>(console.environment());
    if (arguments.lacksHashKey(environment)) {
      // The file only names the variable, so any valid key serves to check the other settings.
      environment.put(PrivateOptions.KEY_VARIABLE, UUID.randomUUID().toString());
    }
    try {
      return arguments.draft(environment);
    } catch (MillraceException unreadable) {
      console
          .err()
          .printf(
              "The file begins a new pipeline, because the target cannot be read (%s). To continue an earlier copy of these views, run this command where it can reach the target, or add --pipeline with that copy's name.%n",
              unreadable.getMessage());
      return arguments.draftOfNewPipeline(environment);
    }
  }

  private void write(String text) {
    try {
      Files.writeString(file, text, StandardOpenOption.CREATE_NEW);
    } catch (FileAlreadyExistsException e) {
      throw CommandFailure.usage(
          "%s already exists: remove it, or choose another file with -f FILE".formatted(file));
    } catch (IOException e) {
      String reason =
          e instanceof NoSuchFileException ? "does not exist" : "is full or not writable";
      throw CommandFailure.usage(
          "cannot write %s, because its folder %s: choose another file with -f FILE"
              .formatted(file, reason));
    }
  }
}
