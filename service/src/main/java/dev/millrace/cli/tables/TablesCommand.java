package dev.millrace.cli.tables;

import dev.millrace.cli.common.CommandGroup;
import dev.millrace.cli.common.Console;
import picocli.CommandLine;
import picocli.CommandLine.Command;

@Command(
    name = "tables",
    description = "Changes the tables of a target.",
    footer = {"", "Example:", "  ./millrace tables upgrade --dry-run millrace.yaml"})
public final class TablesCommand extends CommandGroup {
  public static CommandLine with(Console console) {
    return new CommandLine(new TablesCommand()).addSubcommand(new TablesUpgrade(console));
  }
}
