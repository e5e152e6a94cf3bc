package dev.millrace.source.parts;

import dev.millrace.model.Failure;
import java.util.Optional;

/** Tells that a running request has waited longer than a healthy server needs to answer. */
@FunctionalInterface
public interface SilenceReport {
  /** Returns an error to display; empty if no request has waited that long. Thread-safe. */
  Optional<Failure> silence();
}
