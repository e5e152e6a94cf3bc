package dev.millrace.writer.catalog;

import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.owner.FilledTable;
import dev.millrace.owner.FilledTable.Author;
import dev.millrace.owner.FilledTables;
import dev.millrace.writer.storage.Blame;
import dev.millrace.writer.storage.StorageCalls;
import dev.millrace.writer.storage.internal.SharedStorage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Tells the engine which collections already have rows in a {@code TableStorage}, so that a
 * pipeline does not write over another program's data without {@code --overwrite}.
 */
public record ExistingRows(StorageCalls calls, TableEntries entries) implements FilledTables {

  @Override
  public Map<Namespace, FilledTable> filledTables(
      Set<Namespace> collections, boolean includesRecorded) {
    List<Namespace> asked =
        collections.stream().filter(it -> includesRecorded || entries.of(it).isEmpty()).toList();
    if (asked.isEmpty()) {
      return Map.of();
    }
    // Another pipeline may have created tables since the last read.
    entries.reloadNames();
    Predicate<String> exists = calls.existingTables();
    Optional<SharedStorage> shared = calls.storage().sharing();
    Map<Namespace, FilledTable> found = new HashMap<>();
    for (Namespace each : asked) {
      Optional<String> recorded = entries.latestTableOf(each);
      String table = recorded.orElseGet(() -> entries.presentOrFreeName(each));
      try {
        if ((recorded.isPresent() && !includesRecorded) || !exists.test(table)) {
          continue;
        }
        if (shared.filter(it -> it.leavesAlone(table)).isPresent()) {
          found.put(each, new FilledTable.Unsuitable());
        } else if (!calls.of(each).isEmpty(table)) {
          Author author =
              shared.filter(SharedStorage::replacesProgram).isPresent()
                  ? Author.REPLACED_PROGRAM
                  : Author.UNKNOWN;
          found.put(each, new FilledTable.Rows(label(table), author));
        }
      } catch (MillraceException e) {
        if (!Blame.isAssigned(e)) {
          throw e;
        }
        String error = e.failure().code() + ": " + e.failure().message();
        found.put(
            each,
            new FilledTable.Unreadable(new Failure.Transient(calls.errorCode("SUSPENDED"), error)));
      }
    }
    return found;
  }

  private String label(String table) {
    return calls.storage().removal().map(it -> it.label(table)).orElse("table " + table);
  }
}
