package dev.millrace.config;

import tools.jackson.databind.node.DoubleNode;

/**
 * A number that keeps its spelling. A password or a collection may be {@code 2024.10} or {@code
 * 12e3}, which Jackson returns as {@code 2024.1} and {@code 12000.0}. In a filter it stays a
 * number.
 */
final class WrittenNumber extends DoubleNode {
  private static final long serialVersionUID = 1L;

  private final String written;

  WrittenNumber(double value, String written) {
    super(value);
    this.written = written;
  }

  @Override
  public String asString() {
    return written;
  }
}
