package dev.millrace.pairs;

import static dev.millrace.pairs.Option.ARCHIVE;
import static dev.millrace.pairs.Option.CHILD_TABLES;
import static dev.millrace.pairs.Option.FILTER;
import static dev.millrace.pairs.Option.FLATTEN;
import static dev.millrace.pairs.Option.HISTORY;
import static dev.millrace.pairs.Option.KEEP_ON_DROP;
import static dev.millrace.pairs.Option.PRIVATE_FIELDS;
import static dev.millrace.pairs.Option.PROJECTION;
import static dev.millrace.pairs.Option.SOFT_DELETES;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.bson.Document;

/**
 * Which tables and rows the manual promises. The rules are those of docs/guides/selecting.md,
 * docs/guides/columns.md, their pages in the reference, and docs/reference/tables.md. They know
 * nothing of the engine.
 */
final class Model {
  enum State {
    LIVE,
    /** Its document no longer exists, and the settings keep the row. */
    KEPT,
    /** It has {@code deleted_at}. */
    MARKED
  }

  /**
   * @param columns those that must have their value
   */
  record Row(Document document, State state, Set<String> columns, boolean hasChildren) {
    Row as(State next) {
      return new Row(document, next, columns, hasChildren && next != State.MARKED);
    }

    Row masked() {
      return new Row(new Document(document).append("email", "***"), state, columns, hasChildren);
    }

    /** A row that no snapshot writes gets no new values, and needs none that were given up. */
    Row within(Set<String> wanted, boolean wantsChildren) {
      Set<String> both = new HashSet<>(columns);
      both.retainAll(wanted);
      return new Row(document, state, both, hasChildren && wantsChildren);
    }
  }

  private final Pair pair;
  private final Map<String, Map<Integer, Document>> collections = new TreeMap<>();
  private final Map<String, Map<Integer, Row>> tables = new TreeMap<>();
  private final Map<String, Set<Document>> histories = new TreeMap<>();
  private final Set<Document> rejected = new HashSet<>();
  private final Set<String> retyped = new HashSet<>();

  /** The tables that a rename has replaced although the settings keep their rows. */
  private final Map<String, Map<Integer, Row>> setAside = new TreeMap<>();

  /** Tables whose rows can be masked from their former name, until they are written again. */
  private final Set<String> possiblyMasked = new HashSet<>();

  private final boolean setsAside;
  private boolean excludes;

  /**
   * @param setsAside whether the target moves the kept rows of a replaced table to another one
   */
  Model(Pair pair, boolean setsAside) {
    this.pair = pair;
    this.setsAside = setsAside;
  }

  Set<String> collections() {
    return new TreeSet<>(collections.keySet());
  }

  boolean exists(String name, int id) {
    return documents(name).containsKey(id);
  }

  Map<String, Map<Integer, Row>> tables() {
    return tables;
  }

  Map<String, Map<Integer, Row>> setAside() {
    return setAside;
  }

  /** Each state that a row of that name has had. */
  Map<String, Set<Document>> histories() {
    return histories;
  }

  boolean isRetyped(String name) {
    return retyped.contains(name);
  }

  boolean mayBeMasked(String name) {
    return possiblyMasked.contains(name);
  }

  int deadLetters() {
    return rejected.size();
  }

  void exclude() {
    excludes = true;
  }

  boolean follows(String name) {
    return !(excludes && name.endsWith(Pair.LEFT));
  }

  void write(String name, Document document) {
    Document former = documents(name).put(document.getInteger("_id"), document);
    rejected.remove(former);
    if (follows(name)) {
      deliver(name, document);
    }
  }

  /** The table keeps the last accepted version. */
  void reject(String name, Document document) {
    documents(name).put(document.getInteger("_id"), document);
    rejected.add(document);
  }

  void delete(String name, int id) {
    documents(name).remove(id);
    if (follows(name)) {
      remove(name, id, pair.ignoresDeletes());
    }
  }

  void drop(String name) {
    collections.remove(name);
    dropTable(name, pair.has(ARCHIVE));
  }

  void rename(String from, String to) {
    Map<Integer, Document> moved = documents(from);
    collections.remove(from);
    collections.put(to, moved);
    if (movesRows(from, to)) {
      moveTable(from, to);
    } else {
      dropTable(from, pair.ignoresDeletes());
      dropTable(to, pair.ignoresDeletes());
    }
    if (follows(to)) {
      snapshot(to, true);
    }
  }

  /** Not if the rows were written for another filter or projection, or hide too little. */
  private boolean movesRows(String from, String to) {
    return !pair.has(ARCHIVE)
        && follows(from)
        && follows(to)
        && pair.has(FILTER, from) == pair.has(FILTER, to)
        && pair.has(PROJECTION, from) == pair.has(PROJECTION, to)
        && (pair.has(PRIVATE_FIELDS, from) || !pair.has(PRIVATE_FIELDS, to));
  }

  private void moveTable(String from, String to) {
    dropTable(to, pair.ignoresDeletes());
    if (setsAside && tables.containsKey(to)) {
      setAside.put(to, tables.remove(to));
    }
    Set<String> columns = new HashSet<>(columns(to));
    if (pair.has(PRIVATE_FIELDS, from) && !pair.has(PRIVATE_FIELDS, to)) {
      possiblyMasked.add(to);
      // Iceberg fills the column again, and keeps no value of a private field.
      columns.remove("email");
    }
    rows(from)
        .forEach((id, row) -> {
          rows(to).put(id, row.within(columns, hasChildren(to)));
          if (row.state() == State.KEPT) {
            record(to, row.document());
          }
        });
    tables.remove(from);
  }

  void out(String name, List<Document> result) {
    documents(name).clear();
    dropTable(name, pair.ignoresDeletes());
    if (setsAside && !outNeedsSnapshot() && tables.containsKey(name)) {
      setAside.put(name, tables.remove(name));
    }
    result.forEach(it -> write(name, it));
  }

  private boolean outNeedsSnapshot() {
    return pair.ignoresDeletes() || excludes || pair.has(FILTER) || pair.has(PROJECTION);
  }

  /** Rows without documents may keep the value only in {@code document}. */
  void retype(String name) {
    if (follows(name)) {
      retyped.add(name);
      Set<String> others = new HashSet<>(columns(name));
      others.remove("zip");
      rows(name).replaceAll((id, row) -> row.within(others, true));
      snapshot(name, true);
    }
  }

  void snapshotAll(boolean keepsRows) {
    possiblyMasked.clear();
    collections().stream().filter(this::follows).forEach(name -> snapshot(name, keepsRows));
  }

  private void snapshot(String name, boolean keepsRows) {
    documents(name).values().stream()
        .filter(it -> !rejected.contains(it))
        .filter(it -> matches(name, it) || !isKept(name, it.getInteger("_id")))
        .forEach(it -> deliver(name, it));
    for (int id : List.copyOf(rows(name).keySet())) {
      if (!keepsRows && isKept(name, id)) {
        remove(name, id, false);
      }
    }
  }

  private boolean isKept(String name, int id) {
    return rows(name).containsKey(id) && rows(name).get(id).state() == State.KEPT;
  }

  private boolean matches(String name, Document document) {
    return !pair.has(FILTER, name) || document.get("status").equals("paid");
  }

  private void deliver(String name, Document document) {
    int id = document.getInteger("_id");
    if (!matches(name, document)) {
      remove(name, id, false);
      return;
    }
    Document shown = new Document(document);
    if (pair.has(PROJECTION, name)) {
      shown.remove("payload");
    }
    if (pair.has(PRIVATE_FIELDS, name)) {
      shown.put("email", "***");
    }
    rows(name).put(id, new Row(shown, State.LIVE, columns(name), hasChildren(name)));
    record(name, shown);
  }

  private void record(String name, Document state) {
    if (pair.has(HISTORY, name)) {
      histories.computeIfAbsent(name, any -> new HashSet<>()).add(state);
    }
  }

  private void remove(String name, int id, boolean keeps) {
    if (keeps) {
      rows(name)
          .computeIfPresent(id, (any, row) -> row.state() == State.LIVE ? row.as(State.KEPT) : row);
    } else if (pair.has(SOFT_DELETES)) {
      rows(name).computeIfPresent(id, (any, row) -> row.as(State.MARKED));
    } else {
      rows(name).remove(id);
    }
  }

  private void dropTable(String name, boolean isArchived) {
    if (!follows(name) || !tables.containsKey(name)) {
      return;
    }
    boolean keeps = isArchived || pair.has(KEEP_ON_DROP);
    List.copyOf(rows(name).keySet()).forEach(id -> remove(name, id, keeps));
    if (!keeps && !pair.has(SOFT_DELETES)) {
      tables.remove(name);
    }
  }

  private Set<String> columns(String name) {
    return Set.of(
        "state", "zip", "email", "payload", pair.has(FLATTEN, name) ? "address__city" : "address");
  }

  private boolean hasChildren(String name) {
    return pair.has(CHILD_TABLES, name);
  }

  private Map<Integer, Document> documents(String name) {
    return collections.computeIfAbsent(name, any -> new HashMap<>());
  }

  private Map<Integer, Row> rows(String name) {
    return tables.computeIfAbsent(name, any -> new TreeMap<>());
  }
}
