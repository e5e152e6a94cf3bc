package dev.millrace.model;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One result of {@code millrace check}.
 *
 * @param code stable, like the code of a {@link Failure}; empty if there is no problem
 * @param message one sentence with the result and, for a problem, its remedy
 * @param parts what Millrace has built the message from; null in a plugin's finding. Findings that
 *     differ only in their parts are equal
 */
public record Finding(Level level, String code, String message, @Nullable Parts parts) {
  /** The severity of a finding. */
  public enum Level {
    OK,
    /** The pipeline can run, but may not do what the user expects. */
    WARNING,
    /** The pipeline cannot run. */
    FAULT
  }

  /**
   * The fact, the advice and the risk of a message, which let Millrace group and shorten similar
   * findings. Only Millrace implements this type.
   */
  public interface Parts {}

  /** Creates a finding that is always shown with its whole message. */
  public Finding(Level level, String code, String message) {
    this(level, code, message, null);
  }

  public static Finding ok(String message) {
    return new Finding(Level.OK, "", message);
  }

  public static Finding warning(String code, String message) {
    return new Finding(Level.WARNING, code, message);
  }

  public static Finding fault(String code, String message) {
    return new Finding(Level.FAULT, code, message);
  }

  public static Finding fault(Failure failure) {
    return new Finding(Level.FAULT, failure.code(), failure.message());
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Finding it
        && level == it.level
        && Objects.equals(code, it.code)
        && Objects.equals(message, it.message);
  }

  @Override
  public int hashCode() {
    return Objects.hash(level, code, message);
  }

  @Override
  public String toString() {
    return "Finding[level=%s, code=%s, message=%s]".formatted(level, code, message);
  }
}
