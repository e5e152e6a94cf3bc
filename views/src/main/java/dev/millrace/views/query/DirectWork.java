package dev.millrace.views.query;

import dev.millrace.model.ClusterTime;
import dev.millrace.model.RawValue;
import dev.millrace.source.CopyPlan.Snapshot;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Passes on computed parts as they are. A part without a row is a delete. */
public final class DirectWork implements ViewWork {
  private final @Nullable Parts parts;
  private final Consumer<Parts.Answer> check;
  private final Consumer<String> reportSnapshot;

  /**
   * @param parts null if each change can affect all rows
   * @param check may reject rows by throwing
   * @param reportSnapshot gets the reason why the view needs one
   */
  public DirectWork(
      @Nullable Parts parts, Consumer<Parts.Answer> check, Consumer<String> reportSnapshot) {
    this.parts = parts;
    this.check = check;
    this.reportSnapshot = reportSnapshot;
  }

  @Override
  public boolean takesChanges() {
    return parts == null || parts.takesKeys();
  }

  @Override
  public boolean isDue() {
    return parts != null && parts.isDue();
  }

  @Override
  public Result step(KeyChanges changes, long streamTime) {
    if (parts == null || changes.affectsAllBecause != null) {
      return needingSnapshot(Objects.requireNonNullElse(changes.affectsAllBecause, ""));
    }
    if (!changes.isEmpty()) {
      parts.add(changes);
    }
    try {
      Parts.Answer answer = parts.step(streamTime);
      check.accept(answer);
      return new Result(
          answer.parts().stream().map(DirectWork::change).toList(),
          ClusterTime.NONE,
          Snapshot.NONE);
    } catch (AffectedRowsUnknownException e) {
      return needingSnapshot(e.reason());
    }
  }

  private static RowChange change(Parts.Part part) {
    return part.rows().isEmpty()
        ? new RowChange(RawValue.of(RowIds.asId(part.id())), null)
        : new RowChange(part.rows().getFirst().id(), part.rows().getFirst().document());
  }

  private Result needingSnapshot(String reason) {
    Optional.ofNullable(parts).ifPresent(Parts::clear);
    reportSnapshot.accept(reason);
    return new Result(List.of(), ClusterTime.NONE, Snapshot.NEW);
  }

  @Override
  public long openSince() {
    return parts == null ? KeyChanges.NONE_OPEN : parts.openSince();
  }
}
