package dev.millrace.cli.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.encoder.EncoderBase;
import dev.millrace.config.LogConfig.Format;
import dev.millrace.internal.log.LogContext;
import dev.millrace.internal.log.Warning;
import dev.millrace.progress.TerminalText;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import tools.jackson.databind.json.JsonMapper;

/** Encodes each log event as one line. Arrows separate the frames of a stack trace. */
public final class LineEncoder extends EncoderBase<ILoggingEvent> {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'").withZone(ZoneOffset.UTC);
  private static final byte[] NONE = {};

  /** One for the process, as the log is. */
  private static volatile UnaryOperator<String> advice = UnaryOperator.identity();

  private final Format format;
  private final RepeatedAdvice repeated = new RepeatedAdvice();

  public LineEncoder(Format format) {
    this.format = format;
  }

  /** Sets the function that completes the commands in each message. */
  public static void completeAdviceWith(UnaryOperator<String> completion) {
    advice = completion;
  }

  @Override
  public byte[] encode(ILoggingEvent event) {
    String line = format == Format.JSON ? json(event) : text(event);
    return (line + "\n").getBytes(StandardCharsets.UTF_8);
  }

  /** Empty for any other line, such as the warning of a library or a plugin. */
  static Optional<Warning> warningOf(ILoggingEvent event) {
    Object[] arguments = event.getArgumentArray();
    return event.getLevel().equals(Level.WARN)
            && arguments != null
            && arguments.length > 0
            && arguments[0] instanceof Warning it
        ? Optional.of(it)
        : Optional.empty();
  }

  private static Optional<String> field(ILoggingEvent event, String name) {
    return Optional.ofNullable(event.getMDCPropertyMap().get(name));
  }

  private String text(ILoggingEvent event) {
    String message =
        warningOf(event)
            .map(it ->
                repeated
                    .shorten(field(event, LogContext.PIPELINE).orElse(""), it, event.getInstant())
                    .toString())
            .orElseGet(event::getFormattedMessage);
    StringBuilder line = new StringBuilder(160);
    line.append(TIME.format(event.getInstant()))
        .append(' ')
        .append("%-5s".formatted(event.getLevel()))
        .append(' ')
        .append(TerminalText.printableLines(flat(advice.apply(message)).strip()));
    IThrowableProxy thrown = event.getThrowableProxy();
    if (thrown != null) {
      line.append(" | ").append(flat(ThrowableProxyUtil.asString(thrown)));
    }
    return line.toString();
  }

  private static String json(ILoggingEvent event) {
    Map<String, String> fields = new LinkedHashMap<>();
    fields.put("time", TIME.format(event.getInstant()));
    fields.put("level", event.getLevel().toString());
    fields.put("logger", event.getLoggerName());
    fields.put("thread", event.getThreadName());
    for (String name : List.of(LogContext.PIPELINE, LogContext.CODE, LogContext.COLLECTION)) {
      field(event, name).ifPresent(it -> fields.put(name, it));
    }
    fields.put("message", advice.apply(event.getFormattedMessage()).strip());
    IThrowableProxy thrown = event.getThrowableProxy();
    if (thrown != null) {
      fields.put("error", ThrowableProxyUtil.asString(thrown));
    }
    return JsonMapper.shared().writeValueAsString(fields);
  }

  private static String flat(String text) {
    return text.indexOf('\n') < 0 ? text : text.strip().replaceAll("\\R\\s*", " ← ");
  }

  @Override
  public byte[] headerBytes() {
    return NONE;
  }

  @Override
  public byte[] footerBytes() {
    return NONE;
  }
}
