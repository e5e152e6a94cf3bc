package dev.millrace.verify;

import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.model.Namespace;
import dev.millrace.source.CopySource;
import java.util.Optional;
import java.util.function.Function;

/**
 * What a look at single documents reads beside the {@link VerificationParts}.
 *
 * @param unfiltered finds documents whatever the pipeline's filters are
 * @param inputOf for a collection with a filter, that collection; for a view whose rows have the
 *     ids of its root, the root; otherwise empty
 * @param deadLetters empty if the target stores none
 */
public record SearchParts(
    CopySource unfiltered,
    Function<Namespace, Optional<Namespace>> inputOf,
    Optional<DeadLetterStore> deadLetters) {}
