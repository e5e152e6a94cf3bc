package dev.millrace.internal.log;

import dev.millrace.model.Finding;
import dev.millrace.model.Namespace;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * A warning as a value. Its code and its risk decide how it is shown, and its words decide nothing.
 *
 * <pre>
 * Warning.of("MR-ROWS-KEPT", "table {table} keeps rows of {collection}", table, collection)
 *     .advice("Run `millrace snapshot`")
 *     .log(Removals.class);
 * </pre>
 *
 * @param subject the {@linkplain LogContext fields of the log} that tell what it is about
 * @param fact what has happened, and why
 * @param advice what follows, and what to do. It can be left out if the reader has just seen it
 */
public record Warning(
    String code, Risk risk, Map<String, String> subject, Phrase fact, Phrase advice)
    implements Finding.Parts {

  public enum Risk {
    /**
     * Millrace, a server, or an advised option or command deletes data that the user may want to
     * keep.
     */
    DELETES,
    /** Private values can become readable. */
    EXPOSES,
    /** Queries miss values that the target has in another place. That is never urgent. */
    MISSES_VALUES,
    NONE
  }

  /**
   * The arguments are those of {@link Phrase#of}. The first collection among them is the subject.
   */
  public static Warning of(String code, String fact, @Nullable Object... arguments) {
    Warning warning =
        new Warning(code, Risk.NONE, Map.of(), Phrase.of(fact, arguments), Phrase.EMPTY);
    for (Object argument : arguments) {
      if (argument instanceof Namespace collection) {
        return warning.about(collection);
      }
    }
    return warning;
  }

  /**
   * Reverses {@link #finding}. Any other finding, such as a plugin's, has its whole text as the
   * fact.
   */
  public static Warning from(Finding finding) {
    return finding.parts() instanceof Warning it ? it : of(finding.code(), "{}", finding.message());
  }

  public Warning advice(String template, @Nullable Object... arguments) {
    return new Warning(code, risk, subject, fact, Phrase.of(template, arguments));
  }

  public Warning risk(Risk next) {
    return new Warning(code, next, subject, fact, advice);
  }

  public Warning about(Namespace collection) {
    return with(LogContext.COLLECTION, collection.toString());
  }

  /** A warning about several collections has none as its subject. */
  public Warning about(Collection<Namespace> collections) {
    return collections.size() == 1 ? about(collections.iterator().next()) : this;
  }

  /** Needed only where no thread of the pipeline logs the warning. */
  public Warning ofPipeline(String pipeline) {
    return with(LogContext.PIPELINE, pipeline);
  }

  private Warning with(String field, String value) {
    Map<String, String> next = new HashMap<>(subject);
    next.put(field, value);
    return new Warning(code, risk, Map.copyOf(next), fact, advice);
  }

  /** See {@link Phrase#naming}. */
  public Warning naming(String slot, String name) {
    return new Warning(code, risk, subject, fact.naming(slot, name), advice.naming(slot, name));
  }

  /** Begins the fact with a place, such as a database. */
  public Warning in(String place) {
    return new Warning(code, risk, subject, Phrase.of("{}: {}", place, fact), advice);
  }

  /** Such a warning is never shortened or delayed. */
  public boolean isUrgent() {
    return risk == Risk.DELETES || risk == Risk.EXPOSES;
  }

  /** The text without the code. */
  public Remark message() {
    Remark message = new Remark(fact, advice);
    return isUrgent() ? new Remark(message.whole(), Phrase.EMPTY) : message;
  }

  /** The text after its code, which only a plugin's finding can lack. */
  public Remark line() {
    Remark message = message();
    return code.isEmpty()
        ? message
        : new Remark(Phrase.of("{}: {}", code, message.fact()), message.advice());
  }

  public Finding finding() {
    return finding(Finding.Level.WARNING);
  }

  public Finding finding(Finding.Level level) {
    return new Finding(level, level == Finding.Level.OK ? "" : code, message().toString(), this);
  }

  public void log(Class<?> logger) {
    log(logger, null);
  }

  /** The event's first argument is this value, for the filters and encoders of the log. */
  public void log(Class<?> logger, @Nullable Throwable cause) {
    Object[] arguments = cause == null ? new Object[] {this} : new Object[] {this, cause};
    LogContext.run(
        with(LogContext.CODE, code).subject,
        () -> LogWording.log(LoggerFactory.getLogger(logger)::warn, code, "{}", arguments));
  }

  @Override
  public String toString() {
    return line().toString();
  }
}
