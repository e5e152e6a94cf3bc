package dev.millrace.cli.common;

import dev.millrace.internal.advice.Command;
import dev.millrace.internal.advice.Message;
import dev.millrace.internal.advice.MessageTemplate;
import dev.millrace.internal.advice.Messages;
import dev.millrace.internal.advice.Shell;
import dev.millrace.internal.log.LogContext;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.io.JsonStringEncoder;

/**
 * Completes the commands that messages suggest, so that they work as printed. For example, it turns
 * {@code `millrace snapshot`} into {@code `millrace snapshot -f shop.yaml -p orders`}. The code
 * that writes a message does not know whether the user has given a configuration file, or the
 * addresses {@code SOURCE TARGET} with options. {@link MessageReader} finds the commands in a text,
 * and this class adds those arguments. Thread-safe.
 */
public final class Advice {

  /**
   * The command-line arguments with which the user has specified the configuration.
   *
   * @param words the arguments, quoted for a shell, with environment variables in place of secrets;
   *     empty if none are needed
   * @param hasAddresses whether they are {@code SOURCE TARGET} with options, instead of a file
   * @param exports a sentence that asks the user to export the variables in {@code words}; usually
   *     empty
   */
  record Arguments(String words, boolean hasAddresses, String exports) {}

  /**
   * The patterns of known messages, which show where a text has commands, settings and pipeline
   * names. This is a supplier, so that the patterns are compiled only if they are needed.
   */
  private final Supplier<List<MessageTemplate>> templates;

  private volatile Arguments arguments = new Arguments("", false, "");
  private volatile List<String> pipelines = List.of();
  private volatile Map<String, String> wordsByPipeline = Map.of();
  private volatile @Nullable String currentPipeline;

  private final Set<String> givenHints = new HashSet<>();

  public Advice() {
    this(Messages::all);
  }

  Advice(Supplier<List<MessageTemplate>> templates) {
    this.templates = templates;
  }

  /**
   * Returns the program's name for suggested commands. It is {@code ./millrace} if the user has
   * called the launcher script that way, because its folder may not be in PATH.
   */
  public static String program() {
    return System.getProperty("millrace.command", Command.PROGRAM);
  }

  void use(Arguments given) {
    arguments = given;
  }

  /** For addresses that give several pipelines, sets the arguments that give each one alone. */
  void useByPipeline(Map<String, String> words) {
    wordsByPipeline = Map.copyOf(words);
    pipelines = List.copyOf(words.keySet());
  }

  /** Sets the pipelines of a configuration that has several, and the selected one. */
  void chooseAmong(List<String> names, @Nullable String selected) {
    pipelines = List.copyOf(names);
    currentPipeline = selected;
  }

  /** Declares that the following output is about this pipeline. */
  public void about(String pipeline) {
    currentPipeline = pipeline;
  }

  /** Completes the commands in these lines, and appends the hints of {@code explanation}. */
  public String complete(String text) {
    if (text.indexOf('`') < 0) {
      return text;
    }
    Message message = read(text);
    String completed = render(message, false);
    String body = completed.stripTrailing();
    String explanation = explanation(message);
    // Users paste indented lines into a file, so nothing may follow on such a line.
    boolean needsOwnLine = !explanation.isEmpty() && body.matches("(?s).*\\n {4}[^\\n]*");
    return body
        + (needsOwnLine ? "\n" + explanation.strip() : explanation)
        + completed.substring(body.length());
  }

  /** Completes the commands in the strings of a JSON text. */
  public String completeInJson(String json) {
    return json.indexOf('`') < 0 ? json : render(read(json), true);
  }

  private Message read(String text) {
    return MessageReader.read(text, templates.get());
  }

  /**
   * Returns the hints that the message needs: how to give a setting without a configuration file,
   * and which variables to export. Each hint is returned at most once.
   */
  private synchronized String explanation(Message message) {
    Arguments given = arguments;
    String more = "";
    if (given.hasAddresses()) {
      more = SettingHint.of(message).filter(givenHints::add).map(it -> " (" + it + ")").orElse("");
    }
    boolean advisesCommand =
        Message.joining(List.of(message, MessageReader.byBackticks(more))).commands().stream()
            .anyMatch(Command::takesUserArguments);
    if (!given.exports().isEmpty() && advisesCommand && givenHints.add(given.exports())) {
      more += " (" + given.exports() + ")";
    }
    return render(MessageReader.byBackticks(more), false);
  }

  private String render(Message message, boolean isJson) {
    StringBuilder text = new StringBuilder();
    for (Message.Part part : message.parts()) {
      if (part instanceof Command command && command.takesUserArguments()) {
        text.append('`').append(program()).append(' ').append(withoutPlaceholders(command));
        String added = argumentsOf(command, message);
        if (isJson) {
          JsonStringEncoder.getInstance().quoteAsString(added, text);
        } else {
          text.append(added);
        }
        text.append('`');
      } else {
        text.append(part.text());
      }
    }
    return text.toString();
  }

  private String withoutPlaceholders(Command command) {
    String line = command.line().replace(" -f FILE", "");
    // The options of SOURCE TARGET select the pipeline, so -p is not needed.
    return arguments.hasAddresses() ? line.replace(" -p NAME", "") : line;
  }

  private String argumentsOf(Command command, Message message) {
    Arguments given = arguments;
    String words = given.words().isEmpty() ? "" : " " + given.words();
    if (given.hasAddresses()) {
      return switch (command.name()) {
        case "copy", "init", "run" -> words;
        default -> pipelineOf(message).map(wordsByPipeline::get).map(" "::concat).orElse(words);
      };
    }
    return switch (command.name()) {
      case "copy", "init" -> "";
      case "run", "reload", "cluster" -> words;
      // `verify NAME` already names its pipeline, and needs no -p.
      case "verify" ->
          command.line().matches("verify \\w.*") ? words : words + pipelineOption(message);
      default -> words + pipelineOption(message);
    };
  }

  private String pipelineOption(Message message) {
    return pipelineOf(message).map(name -> " -p " + Shell.word(name)).orElse("");
  }

  /**
   * Returns the pipeline that the message names. Falls back on the pipeline that the current thread
   * works for, and then on the one that the output is about.
   */
  private Optional<String> pipelineOf(Message message) {
    List<String> all = pipelines;
    List<String> named = message.pipelines().stream().filter(all::contains).distinct().toList();
    return Optional.ofNullable(named.size() == 1 ? named.getFirst() : null)
        .or(LogContext::pipeline)
        .or(() -> Optional.ofNullable(currentPipeline))
        .filter(all::contains);
  }
}
