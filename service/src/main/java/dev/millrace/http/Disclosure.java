package dev.millrace.http;

import dev.millrace.codes.Code;
import dev.millrace.codes.Codes;
import dev.millrace.engine.CopyView;
import dev.millrace.engine.PipelineState;
import dev.millrace.model.CollectionCopy.Status;
import dev.millrace.model.Failure;
import dev.millrace.model.Position;
import dev.millrace.model.Reason;
import io.javalin.http.Context;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How much an answer may show of the documents. Every {@code _id}, resume token and error text in
 * an answer must pass through it.
 *
 * <p>A server, a trigger or a plugin can quote a document anywhere in an error, so no search could
 * remove the values. Without the token, the explanation of the error's code replaces the whole
 * text.
 */
enum Disclosure {
  /** For a request with the token. */
  ALL,
  /** For anyone who can reach the port. */
  PUBLIC;

  /** The response header that reports whether the request had the right token. */
  static final String HEADER = "Millrace-Token";

  static final String NEEDS_TOKEN = "The full message is in the log, or requires the token.";

  private static final Pattern CODED = Pattern.compile("(?s)(MR-[A-Z0-9-]+): (.*)");
  private static final Pattern RESUME_TOKEN = Pattern.compile("\\b82(?:\\p{XDigit}{2}){11,}+\\b");

  /**
   * The codes whose messages are about a connection, a login or the settings, and never about a
   * document. Those for privileges are missing, because MongoDB quotes the command that it refuses.
   */
  private static final Pattern NEVER_QUOTING =
      Pattern.compile(
          "MR-(CONFIG|REQUEST|LETTERS-NONE|FENCED|CONTESTED|SOURCE-RESTORED|SINK-SILENT"
              + "|(TLS|CLUSTER|POSITION|HISTORY|PRIVATE|TABLE)-.+"
              + "|.+-(LOGIN|CREDENTIALS|TLS|UNREACHABLE|DATABASE|VERSION))");

  /** Notes what this request may see, for {@link #of}. */
  void applyTo(Context context) {
    context.attribute(HEADER, this);
    context.header(HEADER, this == ALL ? "accepted" : "missing");
  }

  static Disclosure of(Context context) {
    return context.attribute(HEADER) == ALL ? ALL : PUBLIC;
  }

  /** For an {@code _id}, or anything else that is taken from a document. */
  <T> Optional<T> ofDocument(T value) {
    return this == ALL ? Optional.of(value) : Optional.empty();
  }

  /** The resume token of an event contains the document's {@code _id} and shard key. */
  String position(Position position) {
    return (this == ALL ? position : position.withoutDocumentKey()).data();
  }

  /** Returns the message of an error, without its code. */
  String message(String code, String message) {
    if (this == ALL || message.isEmpty()) {
      return message;
    }
    if (NEVER_QUOTING.matcher(code).matches()) {
      return RESUME_TOKEN.matcher(message).replaceAll(it -> position(Position.of(it.group())));
    }
    return Codes.all().find(code).map(Code::meaning).map(it -> it + " ").orElse("") + NEEDS_TOKEN;
  }

  /** Returns the code of an error and its message. */
  String error(Failure failure) {
    return failure.code() + ": " + message(failure.code(), failure.message());
  }

  /** For the text of an error that may begin with its code. */
  String error(String text) {
    Matcher coded = CODED.matcher(text);
    return coded.matches()
        ? coded.group(1) + ": " + message(coded.group(1), coded.group(2))
        : message("", text);
  }

  String detail(PipelineState state) {
    PipelineState shown =
        switch (state) {
          case PipelineState.Starting it ->
              new PipelineState.Starting(it.attempt(), error(it.lastError()));
          case PipelineState.Retrying it ->
              new PipelineState.Retrying(withShownMessage(it.failure()), it.pause());
          case PipelineState.Stopped it ->
              new PipelineState.Stopped(withShownMessage(it.failure()));
          case PipelineState.Waiting it -> it;
          case PipelineState.Running it -> it;
          case PipelineState.Ended it -> it;
        };
    return shown.detail();
  }

  private Failure withShownMessage(Failure failure) {
    return new Failure.Fatal(failure.code(), message(failure.code(), failure.message()));
  }

  /** Returns why a collection is suspended, blocked or left out. */
  String reason(CopyView.Collection collection) {
    boolean isLeftOut = collection.status() == Status.NOT_COPYABLE && !collection.suspended();
    if (this == ALL || isLeftOut) {
      return collection.reason().encoded();
    }
    String shown = reason(collection.reason());
    if (!shown.equals(NEEDS_TOKEN)) {
      return shown;
    }
    // This reason has no code whose explanation could replace it.
    return (collection.suspended()
            ? "The target rejects its changes. "
            : "Its snapshot cannot continue, usually because the MongoDB user may not read it. ")
        + shown;
  }

  /** Keeps the tags, by which commands group the collections. */
  private String reason(Reason reason) {
    if (reason.is(Reason.Kind.SNAPSHOT_DUE)) {
      return reason.kind().with(reason(reason.root())).encoded();
    }
    // All other kinds have only Millrace's own words about tables and settings.
    boolean mayQuote = reason.is(Reason.Kind.OTHER) || reason.is(Reason.Kind.SWEEP_REFUSED);
    return mayQuote ? error(reason.encoded()) : reason.encoded();
  }

  /** For {@link CopyView#waitingFor}, which has the reasons of collections in parentheses. */
  String waitingFor(String text) {
    int reasons = text.indexOf(" (");
    return this == ALL || reasons < 0 ? text : text.substring(0, reasons) + " …";
  }
}
