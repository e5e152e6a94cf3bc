package dev.millrace.internal;

import java.util.Optional;
import java.util.function.Function;

/** A parser of whole numbers that shows its inclusive limits, for the JSON Schema. */
public record NumberRange(int from, int to, Function<String, Optional<Integer>> parser)
    implements Function<String, Optional<Integer>> {
  @Override
  public Optional<Integer> apply(String text) {
    return parser.apply(text);
  }
}
