package dev.millrace.cli.common;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Stack;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Lets a command take {@code SOURCE TARGET} and the options of {@code millrace copy} in place of a
 * configuration file. The two addresses can stand anywhere on the command line. This class removes
 * them before picocli parses the command's own arguments.
 *
 * <p>An example is {@code millrace status mongodb://host/shop shop.db}.
 */
public final class AddressArguments {

  /**
   * Matches the source's address. It also matches an empty argument, which usually comes from
   * "$MONGO_URI" when that variable is not set.
   */
  private static final Pattern SOURCE = Pattern.compile("(?is)\\s*(mongodb(\\+srv)?:.*)?");

  private final PipelineArguments arguments = new PipelineArguments();
  private final List<OptionSpec> added = new ArrayList<>();
  private final CommandSpec command;
  private boolean isGiven;

  AddressArguments(CommandSpec command) {
    this.command = command;
    for (OptionSpec option : arguments.options()) {
      if (command.findOption(option.longestName()) == null) {
        add(option.toBuilder());
      }
    }
    // These options of `millrace copy` have no effect here. Accept them anyway, so that a user can
    // repeat the arguments of a copy with another command.
    add(OptionSpec.builder("--follow").hidden(true).description("Only for copy."));
    if (command.findOption("--overwrite") == null) {
      add(OptionSpec.builder("--overwrite").hidden(true).description("Only for copy."));
    }
    add(
        OptionSpec.builder("--retry-for")
            .hidden(true)
            .type(String.class)
            .description("Only for copy. Default: none."));
    add(
        OptionSpec.builder(FieldArgument.REVEAL)
            .hidden(true)
            .type(String[].class)
            .arity("1")
            .description("Only for copy. Default: none."));
    command.preprocessor((rest, spec, argument, info) -> {
      takeAddresses(rest);
      return false;
    });
  }

  private void add(OptionSpec.Builder builder) {
    OptionSpec option = builder.build();
    command.addOption(option);
    added.add(option);
  }

  /**
   * Returns the options that this class has added to the command. They are valid only together with
   * {@code SOURCE TARGET}.
   */
  public List<OptionSpec> options() {
    return List.copyOf(added);
  }

  /**
   * Removes the two addresses from {@code rest}, and stores them. The source is the first
   * positional argument that matches {@code SOURCE}, and the target is the next positional
   * argument. Removes nothing unless both are present.
   *
   * @param rest the arguments after the command's name, the first on top
   */
  @SuppressWarnings("JdkObsolete") // Picocli passes a Stack.
  private void takeAddresses(Stack<String> rest) {
    int source = -1;
    boolean acceptsOptions = true;
    for (int i = rest.size() - 1; i >= 0 && !isGiven; i--) {
      String word = rest.get(i);
      if (acceptsOptions && word.length() > 1 && word.startsWith("-")) {
        acceptsOptions = !word.equals("--");
        OptionSpec option = command.optionsMap().get(word);
        // Skip the option's values.
        i -= option == null ? 0 : option.arity().min();
      } else if (source >= 0) {
        arguments.setAddresses(rest.remove(source), rest.remove(i));
        isGiven = true;
      } else if (SOURCE.matcher(word).matches()) {
        source = i;
      }
    }
  }

  /** Whether the command line has both addresses. */
  public boolean isGiven() {
    return isGiven;
  }

  /**
   * Returns the addresses with their options; empty if the command line has no addresses.
   *
   * @throws CommandFailure if the command line has one of the added options, but no addresses
   */
  Optional<PipelineArguments> given() {
    if (isGiven) {
      arguments.setName(command.findOption("--pipeline").getValue());
      // A command can have this option itself, so that it also works with a file.
      List<String> collections = command.findOption("--collections").getValue();
      arguments.setCollections(Objects.requireNonNullElse(collections, List.of()));
      return Optional.of(arguments);
    }
    for (OptionSpec option : added) {
      if (command.commandLine().getParseResult().hasMatchedOption(option.longestName())) {
        throw CommandFailure.usage(
            "%s works only with SOURCE TARGET: add both addresses, or remove the option"
                .formatted(option.longestName()));
      }
    }
    return Optional.empty();
  }
}
