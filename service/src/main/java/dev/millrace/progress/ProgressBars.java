package dev.millrace.progress;

import java.util.List;

/** Shows a bar for each collection in a terminal. */
record ProgressBars(Terminal terminal) implements ProgressDisplay {
  @Override
  public void show(List<CollectionProgress> inProgress, long nanos) {
    terminal.draw(inProgress.stream().map(CollectionProgress::row).toList(), nanos);
  }

  @Override
  public void close() {
    terminal.erase();
  }
}
