package dev.millrace.source.mongo.connection;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoException;
import com.mongodb.MongoServerException;
import dev.millrace.internal.Refusal;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Applies the rule of {@link Refusal} to MongoDB, and to the servers that speak its protocol. */
public final class MongoRefusals {
  /** A dummy collection for reads in which only the read concern matters. It need not exist. */
  public static final String DUMMY_COLLECTION = "millrace_now";

  private static final Set<Integer> UNSUPPORTED =
      Set.of(
          59, // CommandNotFound
          115, // CommandNotSupported; Cosmos DB uses it for stages and options too
          168, // InvalidPipelineOperator
          238, // NotImplemented, as FerretDB answers
          303, // Amazon DocumentDB: a command or an option
          304, // Amazon DocumentDB: a stage
          305, // Amazon DocumentDB: an operator
          352, // UnsupportedOpQueryCommand
          40324, // an unknown stage
          40415); // an unknown option

  /** Atlas has one code for all its errors, so only the text shows those that can pass. */
  private static final Pattern ATLAS_PASSES =
      Pattern.compile("(?i)space quota|internal (atlas )?error|\\btime(d )?out");

  private static final Pattern FORBIDDEN_COMMAND =
      Pattern.compile("not authorized on (\\S+) to execute command \\{ (\\w+):(?: \"([^\"]+)\")?");

  private MongoRefusals() {}

  /** Whether the server lacks a command, a stage, an operator or an option. */
  public static boolean isUnsupported(MongoException e) {
    return UNSUPPORTED.contains(e.getCode());
  }

  /** Whether the user or the Atlas tier may not send the request. */
  public static boolean isForbidden(MongoException e) {
    return e.getCode() == MongoFailures.UNAUTHORIZED
        || (MongoFailures.isRefusedByAtlas(e)
            && !ATLAS_PASSES.matcher(String.valueOf(e.getMessage())).find());
  }

  /** Whether the same request will get the same error until a person acts. */
  public static boolean isRefusal(MongoException e) {
    return isUnsupported(e) || isForbidden(e);
  }

  /**
   * Sends a request that Millrace only prefers. Throws if a retry may help.
   *
   * @param cost see {@link Refusal#doWithout}
   * @return empty if the server answers with any other error, or {@code send} returns null
   */
  public static <T> Optional<T> preferred(String request, String cost, Supplier<@Nullable T> send) {
    try {
      return Optional.ofNullable(send.get());
    } catch (MongoCommandException e) {
      doWithout(e, request, cost);
      return Optional.empty();
    }
  }

  /** As {@link #preferred}, for a safeguard: it throws every error but a refusal. */
  public static <T> Optional<T> unlessRefused(
      String request, String cost, Supplier<@Nullable T> send) {
    try {
      return Optional.ofNullable(send.get());
    } catch (MongoCommandException e) {
      requireRefusal(e, request, cost);
      return Optional.empty();
    }
  }

  /** As {@link #unlessRefused}, for a caller that has caught the error. */
  public static void requireRefusal(MongoException e, String request, String cost) {
    if (!isRefusal(e)) {
      throw e;
    }
    of(e, request).doWithout(cost);
  }

  /** As {@link #preferred}, for a caller that has caught the error. */
  public static void doWithout(MongoException e, String request, String cost) {
    MongoFailures.throwIfWorthRetrying(e);
    if (isRefusal(e)) {
      of(e, request).doWithout(cost);
    }
  }

  /**
   * A command that the user may not run.
   *
   * @param collection null if the command names none
   */
  record Forbidden(String command, String database, @Nullable String collection) {}

  /** Reads the command from the server's text; empty if that names none. */
  static Optional<Forbidden> forbidden(MongoException e) {
    Matcher text = FORBIDDEN_COMMAND.matcher(String.valueOf(e.getMessage()));
    return text.find()
        ? Optional.of(new Forbidden(text.group(2), text.group(1), text.group(3)))
        : Optional.empty();
  }

  /** Returns " for find in shop", or "" if the text names no command. It omits the arguments. */
  public static String forbiddenCommand(MongoException e) {
    return forbidden(e)
        .map(it -> " for %s in %s".formatted(it.command(), it.database()))
        .orElse("");
  }

  /** Omits the server's text, which can quote the request with its private values. */
  public static Refusal of(MongoException e, String request) {
    String where = e instanceof MongoServerException at ? " at " + at.getServerAddress() : "";
    String why = isUnsupported(e) ? "not supported" : "not allowed";
    return new Refusal("MongoDB" + where, request, "code %d, %s".formatted(e.getCode(), why));
  }
}
