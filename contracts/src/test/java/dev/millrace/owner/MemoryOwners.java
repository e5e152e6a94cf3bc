package dev.millrace.owner;

import dev.millrace.model.Namespace;
import java.util.List;
import java.util.Map;

/** One pipeline's view of a target in which every table exists. Pipelines share the two maps. */
public record MemoryOwners(String pipeline, Map<String, Writer> writers, Map<String, Claim> claims)
    implements OwnerStore {
  @Override
  public String otherPlace() {
    return "another place";
  }

  @Override
  public Records read() {
    return new Records(List.copyOf(writers.values()), claims, List.of());
  }

  @Override
  public boolean hasTable(Namespace collection) {
    return true;
  }

  @Override
  public void register(Writer self) {
    writers.put(pipeline, self);
  }

  @Override
  public void amend(String run, Writer next) {
    writers.put(pipeline, next);
  }

  @Override
  public boolean replace(List<Transfer> transfers) {
    transfers.forEach(it -> claims.compute(it.table(), (table, before) -> it.after()));
    return true;
  }
}
