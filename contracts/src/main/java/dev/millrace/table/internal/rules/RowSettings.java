package dev.millrace.table.internal.rules;

import dev.millrace.table.ColumnOptions;
import dev.millrace.table.ColumnRules;
import dev.millrace.table.FieldRules;
import dev.millrace.table.TableOptions;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Gives the options of tables the form of {@link dev.millrace.targets.TargetTraits#rowSettings}.
 * Checkpoints store these texts or their checksums, so the texts must stay the same in later
 * releases.
 *
 * <p>{@code columns} and {@code document} are left out, because the target stores its layout, and
 * only {@code tables upgrade} changes it.
 */
public final class RowSettings {
  /** Each target with tables records this key, except in release 1.0.0 and before. */
  public static final String TABLE = "sink.table";

  /** The key's presence shows that a collection without a key of its own has no rules. */
  public static final String COLLECTIONS = "sink.collections";

  private RowSettings() {}

  /**
   * @param own further settings of the target
   */
  public static Map<String, String> of(TableOptions tables, Map<String, String> own) {
    Map<String, String> all = new TreeMap<>(own);
    all.put(TABLE, tables.name().template());
    all.put("sink.soft_deletes", String.valueOf(tables.softDeletes()));
    if (!tables.columns().equals(ColumnOptions.NONE)) {
      all.putAll(of(tables.columns().rules()));
    }
    return all;
  }

  public static Map<String, String> of(ColumnRules rules) {
    Map<String, String> all = new TreeMap<>();
    all.put("sink.flatten", String.valueOf(rules.usual().flatten()));
    all.put("sink.snake_case", String.valueOf(rules.usual().snakeCase()));
    all.put("sink.max_columns", String.valueOf(rules.usual().maxColumns()));
    all.put(COLLECTIONS, "");
    rules
        .named()
        .forEach((name, it) -> {
          if (!it.equals(rules.usual())) {
            all.put(COLLECTIONS + "." + URLEncoder.encode(name, StandardCharsets.UTF_8), text(it));
          }
        });
    return all;
  }

  private static String text(FieldRules it) {
    Map<String, Object> types = new TreeMap<>(it.types());
    types.putAll(it.sqlTypes());
    return List.of(
            it.flatten(),
            it.snakeCase(),
            new TreeSet<>(it.include()),
            new TreeSet<>(it.exclude()),
            new TreeMap<>(it.names()),
            types,
            it.key(),
            new TreeSet<>(it.childTables()),
            it.history(),
            it.maxColumns())
        .toString();
  }
}
