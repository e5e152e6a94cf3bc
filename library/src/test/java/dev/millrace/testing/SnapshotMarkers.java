package dev.millrace.testing;

import dev.millrace.model.Change;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;

/** The start and the end of a snapshot that may remove the rows of deleted documents. */
public final class SnapshotMarkers {
  private SnapshotMarkers() {}

  public static Change.Reset reset(Namespace namespace, Generation generation) {
    return new Change.Reset(namespace, generation, false);
  }

  public static Change.Swept swept(Namespace namespace, Generation generation) {
    return new Change.Swept(namespace, generation, false);
  }
}
