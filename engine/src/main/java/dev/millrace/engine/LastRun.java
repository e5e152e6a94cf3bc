package dev.millrace.engine;

import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.sink.parts.TypeNotice;
import java.util.List;
import java.util.Map;

/**
 * What a run knew of its target when it ended. It stays true while the pipeline does not run,
 * unless a command changes the target.
 *
 * @param number as {@code Supervisor.runs} counts
 */
public record LastRun(
    long number,
    Term term,
    CopyView copy,
    long deadLetters,
    Map<Namespace, Map<MissingField, Long>> missingValues,
    List<TypeNotice> typeNotices) {}
