package dev.millrace.targets.stdout;

import static dev.millrace.targets.TargetTraits.Flag.ENDS_WITH_ITS_READER;
import static dev.millrace.targets.TargetTraits.Flag.NEEDS_DOCUMENTS;

import dev.millrace.json.JsonMode;
import dev.millrace.model.Finding;
import dev.millrace.removal.internal.TargetRecords;
import dev.millrace.sink.Sink;
import dev.millrace.targets.Target;
import dev.millrace.targets.TargetParts;
import dev.millrace.targets.TargetTraits;
import dev.millrace.targets.Trial;
import java.util.List;
import java.util.Optional;

/** Standard output, with one JSON event a line. */
public record StdoutTarget(JsonMode json) implements Target {
  @Override
  public String type() {
    return StdoutType.NAME;
  }

  @Override
  public Sink open(String pipeline) {
    return new StdoutSink(this);
  }

  @Override
  public List<Finding> check(Trial trial) {
    return List.of(Finding.ok("stdout accepts every change; delivery is at least once"));
  }

  @Override
  public TargetTraits traits() {
    return TargetTraits.USUAL.without(NEEDS_DOCUMENTS).with(ENDS_WITH_ITS_READER);
  }

  @Override
  public TargetParts parts() {
    return TargetParts.NONE.withRemovals(_ -> Optional.of(TargetRecords.NONE));
  }
}
