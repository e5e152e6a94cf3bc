package dev.millrace.bench.anything;

/** Millrace has done something wrong; the walk ends. */
final class Violation extends RuntimeException {
  private static final long serialVersionUID = 1L;

  Violation(String what) {
    super(what);
  }
}
