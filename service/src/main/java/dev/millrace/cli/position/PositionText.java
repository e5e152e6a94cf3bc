package dev.millrace.cli.position;

import dev.millrace.model.ClusterTime;
import dev.millrace.model.Position;

/** Positions for people. */
final class PositionText {
  private PositionText() {}

  static String told(Position position) {
    return position.data() + " (" + ClusterTime.iso(position.clusterTime()) + ")";
  }
}
