package dev.millrace.testing;

import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.owner.OccupiedTables;
import dev.millrace.owner.OwnSource;
import dev.millrace.owner.OwnerStore;
import dev.millrace.owner.Ownership;
import dev.millrace.owner.Writer;
import dev.millrace.sink.Sink;
import dev.millrace.sink.parts.Owning;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** Does for a fenced sink what a start does about the owners of tables. */
public final class Guards {
  private Guards() {}

  public static Ownership register(Sink sink) {
    Owning owning = sink.parts().owning().orElseThrow();
    OwnerStore store = owning.owners();
    Ownership ownership =
        new Ownership(
            store,
            new OwnSource(Writer.named(store.pipeline()), Optional::empty),
            any -> true,
            true,
            false,
            Optional.empty());
    ownership.register();
    OccupiedTables occupied =
        new OccupiedTables(ownership, owning, CopyState.NEW, Set.of(), _ -> false);
    owning.guardWith(ownership.guard(occupied));
    return ownership;
  }

  public static Sink guarded(Sink sink) {
    register(sink);
    return sink;
  }

  /** Takes the table as {@code --overwrite} does. */
  public static Sink seizing(Sink sink, Namespace collection) {
    register(sink).seize(Map.of(collection, UUID.randomUUID()));
    return sink;
  }
}
