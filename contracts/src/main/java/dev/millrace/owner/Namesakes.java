package dev.millrace.owner;

import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.model.internal.DeploymentId;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;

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
          "the tables belong to %s, which has the same name but reads another MongoDB. To keep both, give this pipeline %s. To take the tables over and DELETE the rows that this source does not have, add --overwrite to `start`, `run` or `copy` once"
              .formatted(known.description(), store.otherPlace()));
    }
  }

  /**
   * As {@link #refuse}, for a start that has found a checkpoint. That may be its own, of a server
   * that has since got another address, login or form of id. Such a server has the same
   * collections.
   *
   * @param lister see {@link OwnSource#list}
   */
  public static void refuseUnlessMoved(
      OwnerStore store,
      String deployment,
      String hosts,
      Supplier<Optional<Map<Namespace, UUID>>> lister) {
    Owners owners = Owners.read(store);
    Writer known = owners.writer(store.pipeline());
    if (!hasOtherSource(known, deployment, hosts)) {
      return;
    }
    DeploymentId id = DeploymentId.parse(deployment);
    boolean isOther =
        !id.isOfUser()
            && DeploymentId.compare(known.deployment(), deployment) == DeploymentId.Sameness.OTHER;
    if (isOther || lister.get().filter(it -> hasNoneOf(owners, it)).isPresent()) {
      refuse(store, owners, deployment, hosts);
    }
  }

  private static boolean hasNoneOf(Owners owners, Map<Namespace, UUID> collections) {
    Set<UUID> uuids = new HashSet<>(collections.values());
    return owners.own().values().stream().noneMatch(it -> uuids.contains(it.uuid()));
  }

  /**
   * The ids of a replica set and of a standalone server cannot be compared, so the hosts decide.
   */
  public static boolean hasOtherSource(Writer known, String deployment, String hosts) {
    return switch (DeploymentId.compare(known.deployment(), deployment)) {
      case SAME -> false;
      case OTHER -> true;
      case UNKNOWN -> !known.hosts().isEmpty() && !hosts.isEmpty() && !known.hosts().equals(hosts);
    };
  }

  /**
   * Stops a pipeline that has the name of a removed one, and would delete its kept rows or show its
   * private fields. It counts as the owner of those tables, so {@link Succession} is never asked.
   *
   * @param self the pipeline as of this start, which has not registered yet
   */
  public static void refuseLooserRules(
      OwnerStore store, Owners owners, Writer self, Predicate<Namespace> follows) {
    Writer removed = owners.self();
    if (!removed.details().isRemoved()) {
      return;
    }
    // The registration replaces keepsRows for all tables, but still hides the private fields of
    // those that the pipeline does not follow.
    boolean losesRows = removed.keepsRows() && !self.keepsRows();
    for (Claim each : owners.own().values()) {
      Namespace name = each.collection();
      boolean exposes = follows.test(name) && self.rules().mayExpose(removed.rules(), name);
      if ((losesRows || exposes) && store.hasTable(name)) {
        throw Failure.fatal(
            OwnerMessages.FOREIGN,
            "the table of %s belongs to a removed pipeline of the same name, which %s. Give this pipeline the same settings, or drop the table. To %s, add --overwrite to `start`, `run` or `copy` once"
                .formatted(
                    name,
                    losesRows ? "kept rows of deleted documents" : "hid private fields",
                    losesRows ? "DELETE those rows" : "show those fields"));
      }
    }
  }
}
