package dev.millrace.source.mongo.internal.views;

import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.table.ColumnType;
import dev.millrace.table.DeclaredTypes;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a target choose the columns of views. A view has no validator, and a sample of the view
 * itself would compute all its rows.
 *
 * @param settings answers what depends on the configuration alone
 */
public record ViewTypes(DeclaredTypes settings, Supplier<ViewSnapshots> reader)
    implements DeclaredTypes {
  private static final Logger LOG = LoggerFactory.getLogger(ViewTypes.class);

  @Override
  public Map<String, ColumnType> of(Namespace view) {
    return Map.of();
  }

  @Override
  public List<RawValue> sample(Namespace view) {
    try (ViewSnapshots rows = reader.get()) {
      return rows.sample(view);
    } catch (RuntimeException e) {
      // Do not log the exception's message, which can quote a private value.
      LOG.info(
          "Millrace could not read a sample of view {}, and chooses columns from the rows that arrive first",
          view);
      return List.of();
    }
  }

  @Override
  public List<String> privatePaths(Namespace view) {
    return settings.privatePaths(view);
  }

  @Override
  public boolean readsViews() {
    return true;
  }

  @Override
  public boolean readsDatabase(String name) {
    return settings.readsDatabase(name);
  }

  @Override
  public boolean replicates(Namespace view, CopyState.Edits edits) {
    return settings.replicates(view, edits);
  }

  @Override
  public void close() {
    settings.close();
  }
}
