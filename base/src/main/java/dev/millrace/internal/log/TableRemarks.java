package dev.millrace.internal.log;

import dev.millrace.model.Namespace;
import java.util.List;
import java.util.function.Predicate;

/** A target's view of its tables that can tell what queries must know about their definitions. */
public interface TableRemarks {
  /** Reads no rows. */
  List<Remark> remarksOn(Predicate<Namespace> collections);
}
