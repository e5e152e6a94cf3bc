package dev.millrace.owner.internal;

import dev.millrace.model.Failure;
import dev.millrace.model.internal.DeploymentId;

/**
 * Pipelines with one name would share all their state, so suspending collections cannot keep them
 * apart.
 */
public final class Namesakes {
  private Namesakes() {}

  /** Stops the pipeline if its name is in use for another source. */
  public static void refuse(OwnerStore store, Owners owners, String deployment, String hosts) {
    Writer known = owners.writer(store.pipeline());
    if (hasOtherSource(known, deployment, hosts)
        && owners.own().values().stream().anyMatch(it -> store.hasTable(it.collection()))) {
      throw Failure.fatal(
          OwnerMessages.FOREIGN,
          "the tables belong to %s, which has the same name but reads another MongoDB. To keep both, give this pipeline %s. To take the tables over and DELETE the rows that this source does not have, add --overwrite to `run` or `copy` once"
              .formatted(known.description(), store.otherPlace()));
    }
  }

  /**
   * The ids of a replica set and of a standalone server cannot be compared, so the hosts decide.
   */
  static boolean hasOtherSource(Writer known, String deployment, String hosts) {
    return switch (DeploymentId.compare(known.deployment(), deployment)) {
      case SAME -> false;
      case OTHER -> true;
      case UNKNOWN -> !known.hosts().isEmpty() && !hosts.isEmpty() && !known.hosts().equals(hosts);
    };
  }
}
