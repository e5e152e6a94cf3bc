package dev.millrace.model;

import java.util.List;

/**
 * A cluster time up to which the target has every change. The target may have later changes too, so
 * it need not be in a state that the source ever had. The target is <em>consistent</em> while its
 * last commit point is valid.
 *
 * @param time the target has every change up to this 64-bit cluster time. If the target is not
 *     consistent, this is the last such time, or 0.
 * @param consistent whether the target is consistent. It becomes false when a collection needs a
 *     snapshot, and true again with the next commit point.
 * @param reason why the target is not consistent, for display; empty if it is
 * @param excluded the collections that the operator has removed from the running pipeline; the
 *     commit point does not cover them
 */
public record CommitPoint(long time, boolean consistent, String reason, List<String> excluded) {
  public CommitPoint {
    excluded = List.copyOf(excluded);
  }
}
