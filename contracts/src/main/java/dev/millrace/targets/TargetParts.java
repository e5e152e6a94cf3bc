package dev.millrace.targets;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.internal.AdoptingStore;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.internal.Internal;
import dev.millrace.internal.PartSet;
import dev.millrace.model.Finding;
import dev.millrace.model.Namespace;
import dev.millrace.owner.OwnedTables;
import dev.millrace.removal.internal.TargetRecords;
import dev.millrace.source.internal.fields.NamedField;
import dev.millrace.table.ColumnOptions;
import dev.millrace.table.ColumnType;
import dev.millrace.table.DeclaredTypes;
import dev.millrace.table.TableUpgrade;
import dev.millrace.table.TableView;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The optional abilities of a {@link Target}. Each is one of the nested interfaces, which have no
 * default methods. Immutable: start from {@link #NONE}, or from the parts that your target
 * inherits, and add each part with its {@code with…} method.
 *
 * <p>Any thread may call a part, repeatedly. The caller closes what a part opens.
 */
public final class TargetParts {
  public static final TargetParts NONE = new TargetParts(PartSet.EMPTY);

  private final PartSet parts;

  /**
   * Stores the resume position in the transaction that writes the changes. That is then the
   * default.
   */
  @FunctionalInterface
  public interface Positions {
    /** Opens a store for the checkpoint that the pipeline's sink writes. */
    CheckpointStore open(String pipeline);
  }

  /**
   * Stores the resume position after the data, in a target without transactions. That is then the
   * default, beside a store that the pipeline already has.
   */
  @FunctionalInterface
  public interface PositionKeeper {
    AdoptingStore open(String pipeline);
  }

  /** Serves {@code millrace deadletters}, and works while the pipeline is stopped. */
  @FunctionalInterface
  public interface DeadLetters {
    DeadLetterStore open(String pipeline);
  }

  /** Opens the stored documents, which {@code millrace verify} compares with the source. */
  @FunctionalInterface
  public interface Tables {
    TableView open(String pipeline);
  }

  /**
   * As {@link Tables}, in a target that records the owner of each table. Commands read them there.
   */
  @FunctionalInterface
  public interface Owners {
    OwnedTables open(String pipeline);
  }

  /** Serves {@code millrace tables upgrade}, which adds columns and changes their types. */
  @FunctionalInterface
  public interface Upgrades {
    /**
     * @param types by collection and field path, as if the setting {@code types} had them too. The
     *     columns keep them afterwards, without the setting
     */
    TableUpgrade open(String pipeline, Map<Namespace, Map<String, ColumnType>> types);
  }

  /** Opens the rebuild of one collection's index, and changes nothing. */
  @FunctionalInterface
  public interface Rebuilds {
    Rebuild open(String pipeline, Namespace collection);
  }

  /** Opens the cut-over, with which {@code millrace cutover} lets the target replace the source. */
  @FunctionalInterface
  public interface Cutovers {
    Cutover open(String pipeline, Cutover.Followed source);
  }

  /**
   * Finds the records that {@code millrace remove} deletes. Without this part, that command can
   * only fence the target.
   */
  @FunctionalInterface
  public interface Removals {
    /** Creates nothing in the target. Empty if the target cannot list its records after all. */
    Optional<TargetRecords> open(String pipeline);
  }

  /** The part of a target whose settings choose the columns for fields. */
  public interface Columns {
    ColumnOptions options();

    /** The fields that the settings name, which a start compares with the source. */
    List<NamedField> namedFields();

    /**
     * Takes the place of {@link Target#check}, because columns depend on the source's field types.
     */
    List<Finding> check(Trial trial, DeclaredTypes types);
  }

  /**
   * Finds data that the pipeline did not write, and would replace or delete. A target with {@link
   * Owners} needs no such part.
   */
  @FunctionalInterface
  public interface ForeignData {
    /**
     * Changes nothing.
     *
     * @param collections those that the pipeline is about to write, and that its checkpoint does
     *     not list yet
     * @return for each collection with such data, where the data is, such as {@code table users}
     */
    Map<Namespace, String> find(String pipeline, Set<Namespace> collections);
  }

  /** The part of a target whose server has room for only so many tables. */
  @FunctionalInterface
  public interface RoomCheck {
    /** Returns a warning if the tables of these collections would not all fit. Changes nothing. */
    Optional<Finding> check(String pipeline, Set<Namespace> collections);
  }

  /** The part of a target whose settings can give single collections other names. */
  @FunctionalInterface
  public interface NameMapping {
    /**
     * Finds the entries that apply to none of these collections. The collection that such an entry
     * was meant for keeps its name, and can replace data that the user wants to keep.
     *
     * @return the keys of these entries, by their setting; empty if there are none
     */
    Map<String, Set<String>> unusedEntries(Set<Namespace> collections);
  }

  private TargetParts(PartSet parts) {
    this.parts = parts;
  }

  public Optional<Positions> positions() {
    return parts.find(Positions.class);
  }

  public TargetParts withPositions(Positions part) {
    return new TargetParts(parts.with(Positions.class, part));
  }

  public Optional<PositionKeeper> positionKeeper() {
    return parts.find(PositionKeeper.class);
  }

  public TargetParts withPositionKeeper(PositionKeeper part) {
    return new TargetParts(parts.with(PositionKeeper.class, part));
  }

  /** Opens the position in the target, of either kind; empty if the target cannot store one. */
  public Optional<Positions> anyPositions() {
    return positions().or(() -> positionKeeper().map(it -> it::open));
  }

  public Optional<DeadLetters> deadLetters() {
    return parts.find(DeadLetters.class);
  }

  public TargetParts withDeadLetters(DeadLetters part) {
    return new TargetParts(parts.with(DeadLetters.class, part));
  }

  public Optional<Tables> tables() {
    return parts.find(Tables.class);
  }

  /** Also removes {@link #owners}, which would still open the earlier view. */
  public TargetParts withTables(Tables part) {
    return new TargetParts(without(Tables.class).parts.with(Tables.class, part));
  }

  public Optional<Owners> owners() {
    return parts.find(Owners.class);
  }

  /** Also sets {@link #tables}, so that both open the same view. */
  public TargetParts withOwners(Owners part) {
    return new TargetParts(parts.with(Owners.class, part).with(Tables.class, part::open));
  }

  public Optional<Upgrades> upgrades() {
    return parts.find(Upgrades.class);
  }

  public TargetParts withUpgrades(Upgrades part) {
    return new TargetParts(parts.with(Upgrades.class, part));
  }

  public Optional<Rebuilds> rebuilds() {
    return parts.find(Rebuilds.class);
  }

  public TargetParts withRebuilds(Rebuilds part) {
    return new TargetParts(parts.with(Rebuilds.class, part));
  }

  public Optional<Cutovers> cutovers() {
    return parts.find(Cutovers.class);
  }

  public TargetParts withCutovers(Cutovers part) {
    return new TargetParts(parts.with(Cutovers.class, part));
  }

  public Optional<Removals> removals() {
    return parts.find(Removals.class);
  }

  public TargetParts withRemovals(Removals part) {
    return new TargetParts(parts.with(Removals.class, part));
  }

  public Optional<Columns> columns() {
    return parts.find(Columns.class);
  }

  public TargetParts withColumns(Columns part) {
    return new TargetParts(parts.with(Columns.class, part));
  }

  public Optional<ForeignData> foreignData() {
    return parts.find(ForeignData.class);
  }

  public TargetParts withForeignData(ForeignData part) {
    return new TargetParts(parts.with(ForeignData.class, part));
  }

  public Optional<RoomCheck> roomCheck() {
    return parts.find(RoomCheck.class);
  }

  public TargetParts withRoomCheck(RoomCheck part) {
    return new TargetParts(parts.with(RoomCheck.class, part));
  }

  public Optional<NameMapping> nameMapping() {
    return parts.find(NameMapping.class);
  }

  public TargetParts withNameMapping(NameMapping part) {
    return new TargetParts(parts.with(NameMapping.class, part));
  }

  /** See {@link NameMapping}; empty if the target has none. */
  public Map<String, Set<String>> unusedMappings(Set<Namespace> collections) {
    return nameMapping().map(it -> it.unusedEntries(collections)).orElse(Map.of());
  }

  /**
   * Removes an inherited part, such as {@code Tables.class}. That one also takes {@link Owners}
   * along.
   */
  public TargetParts without(Class<?> type) {
    PartSet others = parts.without(type);
    return new TargetParts(type == Tables.class ? others.without(Owners.class) : others);
  }

  /** The interfaces of the parts that are present. */
  @Internal
  public Set<Class<?>> types() {
    return parts.types();
  }
}
