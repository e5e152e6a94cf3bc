package dev.millrace.settings;

/** A text, such as a password, that {@code toString} hides. Only {@code reveal} returns it. */
public record Secret(String reveal) {
  @Override
  public String toString() {
    return "***";
  }
}
