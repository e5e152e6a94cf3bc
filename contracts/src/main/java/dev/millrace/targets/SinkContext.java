package dev.millrace.targets;

import dev.millrace.owner.PipelineIdentity;
import dev.millrace.sink.internal.Escalation;
import dev.millrace.sink.internal.sweep.SweepCheck;
import dev.millrace.table.DeclaredTypes;
import java.util.Optional;

/**
 * All that a sink gets when it is opened. Start from {@link #of}.
 *
 * @param pipeline the name under which the target stores the pipeline's state
 * @param types what the source knows about fields. A sink that uses them must close them with
 *     itself
 * @param watched the pipeline's memory of errors on earlier connections. It is present if a
 *     watchdog limits each wait of a sink with a {@code ProgressCheck}, which then needs no time
 *     limit of its own
 * @param sweeps must agree before the sink deletes the rows that a snapshot did not find
 * @param identity tells this pipeline from another one that has written to the target. It is
 *     present at a start, and whenever {@code Exclusivity} is used
 */
public record SinkContext(
    String pipeline,
    DeclaredTypes types,
    Optional<Escalation> watched,
    SweepCheck sweeps,
    Optional<PipelineIdentity> identity) {
  /** Returns the context of a sink that no running pipeline drives, such as that of a command. */
  public static SinkContext of(String pipeline) {
    return new SinkContext(
        pipeline, DeclaredTypes.NONE, Optional.empty(), SweepCheck.NONE, Optional.empty());
  }

  public SinkContext withTypes(DeclaredTypes declared) {
    return new SinkContext(pipeline, declared, watched, sweeps, identity);
  }

  public SinkContext withWatchdog(Escalation escalation) {
    return new SinkContext(pipeline, types, Optional.of(escalation), sweeps, identity);
  }

  public SinkContext withSweeps(SweepCheck check) {
    return new SinkContext(pipeline, types, watched, check, identity);
  }

  public SinkContext withIdentity(PipelineIdentity self) {
    return new SinkContext(pipeline, types, watched, sweeps, Optional.of(self));
  }

  /** Returns the pipeline's escalation, or else a new one in each call. */
  public Escalation escalation() {
    return watched.orElseGet(Escalation::new);
  }
}
