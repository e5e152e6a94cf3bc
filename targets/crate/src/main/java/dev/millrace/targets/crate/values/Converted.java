package dev.millrace.targets.crate.values;

/** A value in the form of its column. */
record Converted(Value value, Loss loss) {
  /** What the column cannot show of the original, which {@code data_misfit} must then keep. */
  enum Loss {
    NONE,
    FORM,
    DIGITS
  }

  static Converted exactly(Value value) {
    return new Converted(value, Loss.NONE);
  }

  static Converted of(Value value, boolean losesForm) {
    return new Converted(value, losesForm ? Loss.FORM : Loss.NONE);
  }
}
