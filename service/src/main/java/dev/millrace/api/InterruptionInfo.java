package dev.millrace.api;

import java.util.Optional;

/** An element of a pipeline's {@code history}. docs/reference/http.md describes the fields. */
public record InterruptionInfo(
    String kind,
    String code,
    String message,
    String first,
    String last,
    long count,
    Optional<String> resumed) {}
