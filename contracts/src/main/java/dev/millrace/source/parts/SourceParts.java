package dev.millrace.source.parts;

import dev.millrace.internal.PartSet;
import dev.millrace.source.internal.exact.DocumentTimes;
import dev.millrace.source.internal.rounds.PollEnd;
import dev.millrace.source.internal.views.ViewState;
import java.util.List;
import java.util.Optional;

/**
 * The optional abilities of a source. Immutable: start from {@link #NONE}, and add each part with
 * its {@code with…} method. The last methods answer frequent questions, also if the part is absent.
 */
public final class SourceParts {
  public static final SourceParts NONE = new SourceParts(PartSet.EMPTY);

  private final PartSet parts;

  private SourceParts(PartSet parts) {
    this.parts = parts;
  }

  public Optional<RestoreCheck> restoreCheck() {
    return parts.find(RestoreCheck.class);
  }

  public SourceParts withRestoreCheck(RestoreCheck part) {
    return new SourceParts(parts.with(RestoreCheck.class, part));
  }

  public Optional<DocumentTimes> documentTimes() {
    return parts.find(DocumentTimes.class);
  }

  public SourceParts withDocumentTimes(DocumentTimes part) {
    return new SourceParts(parts.with(DocumentTimes.class, part));
  }

  public Optional<MemoryLimits> memoryLimits() {
    return parts.find(MemoryLimits.class);
  }

  public SourceParts withMemoryLimits(MemoryLimits part) {
    return new SourceParts(parts.with(MemoryLimits.class, part));
  }

  public Optional<PollReport> pollReport() {
    return parts.find(PollReport.class);
  }

  public SourceParts withPollReport(PollReport part) {
    return new SourceParts(parts.with(PollReport.class, part));
  }

  public Optional<SilenceReport> silenceReport() {
    return parts.find(SilenceReport.class);
  }

  public SourceParts withSilenceReport(SilenceReport part) {
    return new SourceParts(parts.with(SilenceReport.class, part));
  }

  public Optional<ViewReport> viewReport() {
    return parts.find(ViewReport.class);
  }

  public SourceParts withViewReport(ViewReport part) {
    return new SourceParts(parts.with(ViewReport.class, part));
  }

  public SourceParts without(Class<?> type) {
    return new SourceParts(parts.without(type));
  }

  /** A source that does not report it may always have a backlog. */
  public PollEnd lastPollEnd() {
    return pollReport().map(PollReport::lastPollEnd).orElse(PollEnd.UNFINISHED);
  }

  public List<ViewState> viewStates() {
    return viewReport().map(ViewReport::viewStates).orElse(List.of());
  }
}
