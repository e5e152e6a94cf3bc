package dev.millrace.sql.state;

import dev.millrace.deadletters.internal.DeadLetterTable;
import java.util.Set;

/**
 * The names of all tables that hold Millrace's own records. Their prefix alone does not identify
 * them: indexes have it too, and so do the tables of collections while they are renamed.
 */
public final class RecordTables {
  public static final String STATE = StateTable.NAME;

  public static final Set<String> NAMES =
      Set.of(
          AuditTable.NAME,
          ColumnCatalog.NAME,
          ColumnSettings.NAME,
          CommitTable.NAME,
          DeadLetterTable.NAME,
          FormerTables.NAME,
          FreshnessTable.NAME,
          NamingChoice.NAME,
          OwnerTables.CLAIMS,
          OwnerTables.WRITERS,
          PostponedChanges.NAME,
          PrivateNotes.NAME,
          RelatedTables.NAME,
          StateParts.NAME,
          StateTable.NAME,
          SuspendedTables.NAME,
          TableNames.NAME,
          TableNumbers.NAME,
          UnchangedRows.NOTES,
          UnchangedRows.SWEEPS,
          UnclaimedColumns.NAME,
          UnfilledRows.NAME);

  private RecordTables() {}
}
