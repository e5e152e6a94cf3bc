package dev.millrace.cli.verify;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.config.PipelineConfig;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.source.CopySource;
import dev.millrace.verify.CollectionChoice;
import dev.millrace.verify.DocumentFindings;
import dev.millrace.verify.PastedId;
import dev.millrace.verify.SearchParts;
import dev.millrace.verify.SourceInquiry;
import dev.millrace.wiring.Wiring;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Owns the connections that {@code verify --id} needs beside those of a {@link Comparison}. */
final class DocumentInquiry implements AutoCloseable {
  private final Wiring wiring;
  private final PipelineConfig pipeline;
  private final CopyState.Edits edits;
  private final SearchParts parts;

  DocumentInquiry(Wiring wiring, PipelineConfig pipeline) {
    this.wiring = wiring;
    this.pipeline = pipeline;
    try (CheckpointStore store = wiring.store(pipeline)) {
      this.edits =
          store
              .read()
              .flatMap(CheckpointStore.Stored::checkpoint)
              .map(it -> it.copy().edits())
              .orElse(CopyState.Edits.NONE);
    }
    Function<Namespace, Optional<Namespace>> inputs = wiring.filteredInputs(pipeline, edits);
    CopySource unfiltered = wiring.unfiltered(pipeline);
    try {
      this.parts = new SearchParts(unfiltered, inputs, wiring.lettersIfAny(pipeline));
    } catch (RuntimeException e) {
      unfiltered.close();
      throw e;
    }
  }

  SearchParts parts() {
    return parts;
  }

  /** For a target that cannot be compared, reports what the source and the dead letters show. */
  DocumentFindings withoutRows(CollectionChoice choice, List<PastedId> ids, String obstacle) {
    try (CopySource source = wiring.changes(pipeline).copying(edits)) {
      return SourceInquiry.run(source, parts, choice, ids, obstacle);
    }
  }

  @Override
  public void close() {
    parts.unfiltered().close();
    parts.deadLetters().ifPresent(DeadLetterStore::close);
  }
}
