package dev.millrace.owner;

/** Marks a target whose sinks implement {@link ExclusiveSink}, and change nothing when opened. */
public interface ExclusiveTarget {}
