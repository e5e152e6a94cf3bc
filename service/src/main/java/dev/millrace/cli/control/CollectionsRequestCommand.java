package dev.millrace.cli.control;

import dev.millrace.api.ApiRequest;
import dev.millrace.cli.common.ConfigFileOptions;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.PipelineOption;
import java.io.File;
import java.util.List;
import picocli.CommandLine.Parameters;

/** A command on some collections of a pipeline, or on all. */
abstract class CollectionsRequestCommand extends RequestCommand {
  @Parameters(
      paramLabel = "NAME",
      arity = "0..*",
      description = {
        "Collections, named as in the configuration: `users`, or `shop.users` if the pipeline replicates all databases. Default: all."
      })
  private List<String> names = List.of();

  CollectionsRequestCommand(Console console, String action) {
    super(console, action, new ConfigFileOptions(), new PipelineOption.One());
  }

  @Override
  ApiRequest body() {
    return new ApiRequest.PauseOrResume(collections());
  }

  /**
   * Takes the configuration file from the arguments. A collection can be named like one that does
   * not exist.
   */
  List<String> collections() {
    return withoutAddresses(names).stream()
        .filter(it -> !new File(it).isFile() || !options.takeFileFrom(List.of(it)).isEmpty())
        .toList();
  }
}
