package dev.millrace.cli.position;

import dev.millrace.model.ClusterTime;
import dev.millrace.model.Position;

/** Formats a position as its token and time. */
final class PositionText {
  private PositionText() {}

  static String describe(Position position) {
    return position.data() + " (" + ClusterTime.iso(position.clusterTime()) + ")";
  }
}
