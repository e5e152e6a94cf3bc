package dev.millrace.deadletters.internal;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.DeadLetterFilter;
import dev.millrace.deadletters.DeadLetterId;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.model.Namespace;
import dev.millrace.table.DocumentKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Function;

/** Reads a pipeline's rows of {@code millrace_dead_letters}. A subclass runs the SQL queries. */
public abstract class DeadLetterTable implements DeadLetterStore {
  public static final String NAME = "millrace_dead_letters";

  /** Selects the dead letters of one collection. */
  public static final String OF_COLLECTION =
      "pipeline = ? AND database_name = ? AND collection_name = ?";

  /** Selects the dead letter of one document. */
  public static final String OF_DOCUMENT = OF_COLLECTION + " AND id = ?";

  private static final String COLUMNS =
      "database_name, collection_name, id, version, code, reason, ";

  /** Documents may be large, so a list reads one only to find an {@code _id} that is hashed. */
  private static final String DOCUMENT_IF_HASHED =
      "CASE WHEN id LIKE '{\"$sha256\":%' THEN document END";

  protected final String table;
  protected final String pipeline;

  protected DeadLetterTable(String quotedTable, String pipeline) {
    this.table = quotedTable;
    this.pipeline = pipeline;
  }

  /**
   * Runs a query. Returns no rows if the table does not exist.
   *
   * @param mapper gets the values of each row as texts; NULL is the empty text
   */
  protected abstract <R> List<R> query(
      String sql, List<String> parameters, Function<List<String>, R> mapper);

  /** Adds the paging condition: only rows that sort after this dead letter. */
  protected abstract void after(Condition condition, String database, String collection, String id);

  /** Returns a name as the table stores it. */
  protected String encode(String name) {
    return name;
  }

  /** Reverses {@link #encode}. */
  protected String decode(String stored) {
    return stored;
  }

  @Override
  public final long count(DeadLetterFilter filter) {
    List<Long> counts = select("count(*)", where(filter), "", row -> Long.valueOf(row.getFirst()));
    return counts.isEmpty() ? 0 : counts.getFirst();
  }

  @Override
  public final Map<Namespace, Long> countByCollection() {
    Map<Namespace, Long> counts = new HashMap<>();
    String names = "database_name, collection_name";
    for (List<String> row :
        select(names + ", count(*)", where(DeadLetterFilter.ALL), "GROUP BY " + names, it -> it)) {
      counts.put(new Namespace(decode(row.get(0)), decode(row.get(1))), Long.valueOf(row.get(2)));
    }
    return counts;
  }

  @Override
  public final List<DeadLetter> page(
      DeadLetterFilter filter, Optional<DeadLetterId> after, int limit) {
    Condition condition = where(filter);
    after.ifPresent(last -> {
      Namespace name = last.namespace();
      after(condition, encode(name.database()), encode(name.collection()), last.id());
    });
    return list(condition, "ORDER BY 1, 2, 3 LIMIT " + limit);
  }

  @Override
  public final List<DeadLetter> newest(int limit) {
    return list(where(DeadLetterFilter.ALL), "ORDER BY version DESC, 1, 2, 3 LIMIT " + limit);
  }

  @Override
  public final Optional<DeadLetter> find(DeadLetterId address) {
    Condition condition = where(address.namespace()).and("id = ?", List.of(address.id()));
    return select(COLUMNS + "document", condition, "", this::deadLetter).stream().findFirst();
  }

  /** Does what {@link #findAll} does, with one query for each collection. */
  protected final List<DeadLetter> selectAll(List<DeadLetterId> addresses) {
    Map<DeadLetterId, DeadLetter> found = new HashMap<>();
    addresses.stream()
        .collect(groupingBy(DeadLetterId::namespace, mapping(DeadLetterId::id, toList())))
        .forEach((collection, ids) ->
            list(where(collection, ids), "").forEach(it -> found.put(it.address(), it)));
    return addresses.stream().map(found::get).filter(Objects::nonNull).toList();
  }

  /** Returns the versions of the dead letters that these documents have, by id. */
  public final Map<String, String> versions(Namespace collection, Collection<String> ids) {
    Map<String, String> versions = new HashMap<>();
    List<String> all = List.copyOf(ids);
    for (int from = 0; from < all.size(); from += PAGE) {
      List<String> page = all.subList(from, Math.min(all.size(), from + PAGE));
      select("id, version", where(collection, page), "", row -> row)
          .forEach(row -> versions.put(row.get(0), row.get(1)));
    }
    return versions;
  }

  private List<DeadLetter> list(Condition condition, String order) {
    return select(
        COLUMNS + DOCUMENT_IF_HASHED, condition, order, row -> deadLetter(row).withoutDocument());
  }

  private <R> List<R> select(
      String columns, Condition where, String order, Function<List<String>, R> mapper) {
    String sql = "SELECT %s FROM %s WHERE %s %s".formatted(columns, table, where.sql, order);
    return query(sql, where.parameters, mapper);
  }

  private DeadLetter deadLetter(List<String> row) {
    Namespace collection = new Namespace(decode(row.get(0)), decode(row.get(1)));
    String id = row.get(2);
    String document = row.get(6).isEmpty() ? null : row.get(6);
    return DeadLetter.ofRow(
        new DeadLetterId(collection, id),
        DocumentKey.of(id, document),
        row.get(3),
        row.get(4),
        row.get(5),
        document);
  }

  private Condition where(Namespace collection, List<String> ids) {
    return where(collection).and("id IN (?" + ", ?".repeat(ids.size() - 1) + ")", ids);
  }

  private Condition where(Namespace collection) {
    return where(new DeadLetterFilter(Set.of(collection), Optional.empty()));
  }

  private Condition where(DeadLetterFilter filter) {
    Condition condition = new Condition().and("pipeline = ?", List.of(pipeline));
    StringJoiner anyCollection = new StringJoiner(" OR ");
    List<String> names = new ArrayList<>();
    for (Namespace name : filter.collections()) {
      anyCollection.add("(database_name = ? AND collection_name = ?)");
      names.addAll(List.of(encode(name.database()), encode(name.collection())));
    }
    if (!names.isEmpty()) {
      condition.and(anyCollection.toString(), names);
    }
    filter.id().ifPresent(id -> condition.and("id = ?", List.of(id)));
    return condition;
  }

  /** A WHERE clause with its parameters. */
  protected static final class Condition {
    private final StringJoiner sql = new StringJoiner(" AND ");
    private final List<String> parameters = new ArrayList<>();

    public Condition and(String expression, List<String> values) {
      sql.add("(" + expression + ")");
      parameters.addAll(values);
      return this;
    }
  }
}
