package dev.millrace.targets.iceberg.table;

import static org.apache.iceberg.TableProperties.MAX_REF_AGE_MS;
import static org.apache.iceberg.TableProperties.MAX_SNAPSHOT_AGE_MS;
import static org.apache.iceberg.TableProperties.MIN_SNAPSHOTS_TO_KEEP;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.iceberg.SnapshotRef;
import org.apache.iceberg.Table;
import org.apache.iceberg.UpdateProperties;

/** The retention that another engine has set in a table's properties, or on its main branch. */
public final class DeclaredRetention {
  private static final List<String> PROPERTIES =
      List.of(MAX_SNAPSHOT_AGE_MS, MIN_SNAPSHOTS_TO_KEEP, MAX_REF_AGE_MS);

  private final Map<String, String> properties;
  private final Retention ofMain;

  public DeclaredRetention(Table table) {
    properties = table.properties();
    SnapshotRef main = table.refs().get(SnapshotRef.MAIN_BRANCH);
    ofMain = main == null ? Retention.NONE : Retention.ofBranch(main);
  }

  /** The most that the table asks for. An unreadable property asks for all snapshots. */
  public Retention retention() {
    return ofMain.atLeast(
        new Retention(
            Duration.ofMillis(value(MAX_SNAPSHOT_AGE_MS)),
            Math.min(value(MIN_SNAPSHOTS_TO_KEEP), Integer.MAX_VALUE)));
  }

  private long value(String property) {
    return number(properties.getOrDefault(property, "0")).orElse(Long.MAX_VALUE);
  }

  static Optional<Long> number(String text) {
    try {
      return Optional.of(Long.parseLong(text)).filter(it -> it >= 0);
    } catch (NumberFormatException e) {
      return Optional.empty();
    }
  }

  /** The names of the properties whose values are no whole numbers of 0 or more. */
  public List<String> unreadable() {
    return PROPERTIES.stream()
        .filter(it -> number(properties.getOrDefault(it, "0")).isEmpty())
        .toList();
  }

  /** Names the places that {@link #retention} comes from, for a message. */
  public String origin() {
    List<String> places = new ArrayList<>();
    for (String property : List.of(MAX_SNAPSHOT_AGE_MS, MIN_SNAPSHOTS_TO_KEEP)) {
      if (properties.containsKey(property)) {
        places.add("`%s`".formatted(property));
      }
    }
    if (!ofMain.equals(Retention.NONE)) {
      places.add("the retention of the branch `main`");
    }
    return String.join(" and ", places);
  }

  /** Gives another table the same properties. */
  public void copyTo(UpdateProperties other) {
    for (String property : PROPERTIES) {
      Optional.ofNullable(properties.get(property)).ifPresent(it -> other.set(property, it));
    }
  }
}
