package dev.millrace.ha.raft;

import dev.millrace.codes.Code;
import dev.millrace.codes.CodeSection;
import dev.millrace.codes.Reaction;
import java.util.List;

/** The error codes of a cluster of instances. */
public final class ClusterCodes implements CodeSection {
  @Override
  public String title() {
    return "Cluster";
  }

  @Override
  public List<Code> codes() {
    return List.of(
        new Code(
            "MR-CLUSTER-LOG",
            Reaction.REFUSES,
            "The folder `RAFT_LOG_PATH` is damaged or not writable.",
            "Name another folder."),
        new Code(
            "MR-CLUSTER-PORT",
            Reaction.REFUSES,
            "`RAFT_PORT` is in use, or the user may not open it.",
            "Choose another port. 0 takes a free one."),
        new Code(
            "MR-STOPPING",
            Reaction.RETRIES,
            "A stop has interrupted the search for the leader.",
            "Nothing."),
        new Code(
            "MR-CLUSTER-STORE",
            Reaction.RETRIES,
            "This instance cannot read or change the list of members.",
            "If it lasts, check that it reaches the checkpoint store and the other members."));
  }
}
