package dev.millrace.targets.crate.writing;

import dev.millrace.targets.crate.tables.Document;
import dev.millrace.targets.crate.values.Column;
import dev.millrace.targets.crate.values.Names;
import dev.millrace.targets.crate.values.Value;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the fields for which the server rejects a document, by writing it without some of them.
 * Each such write has the whole document in {@code data_misfit}, so a crash loses nothing.
 */
public final class RejectedFields {
  private final Document document;
  private final Value data;
  private final Column columns;
  private final Function<Document, Optional<String>> write;

  /** The paths of the fields that are still written. */
  private final Set<List<String>> kept = new LinkedHashSet<>();

  private final Set<List<String>> removed = new LinkedHashSet<>();

  /**
   * @param write writes a row, and returns the reason if the server rejects it
   */
  public RejectedFields(
      Document document, Column columns, Function<Document, Optional<String>> write) {
    this.document = document;
    this.data = Value.parse(document.fitting());
    this.columns = columns;
    this.write = write;
    collect(data, List.of());
  }

  private void collect(Value value, List<String> path) {
    boolean isSingleValue =
        !path.isEmpty() && columns.at(path).filter(it -> it.children().isEmpty()).isPresent();
    if (!isSingleValue
        && value instanceof Value.Fields(var fields)
        && (!fields.isEmpty() || path.isEmpty())) {
      fields.forEach((name, it) -> collect(it, Names.append(path, name)));
    } else if (!isSingleValue
        && value instanceof Value.Elements(var all)
        && all.stream().anyMatch(it -> it instanceof Value.Fields)) {
      all.forEach(it -> collect(it, path));
    } else {
      kept.add(path);
    }
  }

  /**
   * Returns the document with the fields that the table accepts, and without {@code data} if it
   * accepts none. The caller must write it.
   */
  public Document acceptedPart(String reason) {
    for (Optional<String> rejection = Optional.of(reason);
        rejection.isPresent();
        rejection = write.apply(part())) {
      if (kept.isEmpty()) {
        return document.with(null, true);
      }
      List<List<String>> suspects = suspects(rejection.get());
      suspects.forEach(kept::remove);
      removed.addAll(suspects);
    }
    restoreHalves(List.copyOf(removed));
    return part();
  }

  /** Removing all fields comes last, because constraints and partitions can require some. */
  private List<List<String>> suspects(String reason) {
    Predicate<List<String>> isNamed =
        path ->
            reason.contains(Names.subscripts(path)) || reason.contains("`" + path.getLast() + "`");
    Predicate<List<String>> isUnchecked =
        path -> columns.at(path).map(Column::isSpecial).orElse(true);
    return Stream.of(isNamed, isUnchecked)
        .map(it -> kept.stream().filter(it).toList())
        .filter(it -> !it.isEmpty())
        .findFirst()
        .orElseGet(() -> List.copyOf(kept));
  }

  /**
   * @param paths removed fields, which the server rejects all together
   */
  private void restoreHalves(List<List<String>> paths) {
    if (paths.size() < 2) {
      return;
    }
    int middle = paths.size() / 2;
    for (List<List<String>> half :
        List.of(paths.subList(0, middle), paths.subList(middle, paths.size()))) {
      half.forEach(removed::remove);
      if (write.apply(part()).isPresent()) {
        removed.addAll(half);
        restoreHalves(half);
      }
    }
  }

  private Document part() {
    return document.with(rest(data, List.of()).json());
  }

  private Value rest(Value value, List<String> path) {
    if (!(value instanceof Value.Fields(var fields))) {
      return value.mapParts(it -> rest(it, path));
    }
    Map<String, Value> rest = new LinkedHashMap<>(fields);
    rest.keySet().removeIf(name -> removed.contains(Names.append(path, name)));
    rest.replaceAll((name, it) -> rest(it, Names.append(path, name)));
    return new Value.Fields(rest);
  }
}
