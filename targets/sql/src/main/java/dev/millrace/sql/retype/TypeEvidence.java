package dev.millrace.sql.retype;

import dev.millrace.sql.state.TypeNote;
import dev.millrace.table.ColumnType;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** Decides from the values of a column's rows, and their types in MongoDB, which type it needs. */
final class TypeEvidence {
  /**
   * A column of numbers or times becomes text only if more than one in this many values needs it.
   */
  private static final int STRAY_ONE_IN = 20;

  private static final Set<ColumnType> TEXTS = Set.of(ColumnType.TEXT, ColumnType.OBJECT_ID);

  /** The types whose values a column of text or JSON compares wrongly. */
  private static final Set<ColumnType> ORDERED =
      Set.of(ColumnType.NUMBER, ColumnType.TIMESTAMP, ColumnType.BOOLEAN);

  private final ColumnType own;
  private final BiPredicate<StoredValue, ColumnType> fits;

  /** The other types that each live value can have had. Placeholders do not count. */
  private final Set<ColumnType> possible = EnumSet.allOf(ColumnType.class);

  /** For a text or JSON column, the types that hold each such value, and compare it correctly. */
  private final Set<ColumnType> better = EnumSet.noneOf(ColumnType.class);

  /** The types that would lose a value that the column has, in any row. */
  private final Set<ColumnType> losing = EnumSet.noneOf(ColumnType.class);

  private long values;
  private boolean hasPlaceholders;
  private boolean lacksValues;

  /** Whether a live value cannot have the column's own type. */
  private boolean hasOtherValues;

  /** How many live values are texts that the column lacks. */
  private long lackingTexts;

  private @Nullable String firstLackingText;

  /** Whether these texts are more than one word, such as "free", that stands in for all values. */
  private boolean areTextsData;

  /** What the evidence calls for. */
  sealed interface Conclusion {}

  record Stays() implements Conclusion {}

  /** No value has another type any more, so the column needs no further check. */
  record Agrees() implements Conclusion {}

  /** All live values have this type, and the column would lose none. */
  record Follows(ColumnType type) implements Conclusion {}

  /** A text or JSON column has values of this type, and none that would speak against it. */
  record Misleads(ColumnType type) implements Conclusion {}

  /**
   * @param fits whether a column of a type would hold a value
   */
  TypeEvidence(ColumnType own, BiPredicate<StoredValue, ColumnType> fits) {
    this.own = own;
    this.fits = fits;
    possible.removeAll(TEXTS.contains(own) ? TEXTS : Set.of(own));
    if (TEXTS.contains(own)) {
      better.addAll(ORDERED);
    } else if (own == ColumnType.JSON) {
      better.addAll(possible);
    }
  }

  void add(StoredValue value) {
    boolean isPlaceholder = value.isPlaceholder();
    if (value.isLive() && !isPlaceholder) {
      values++;
      lacksValues |= !value.isHeld();
      hasOtherValues |= !value.mayBe(TEXTS.contains(own) ? ColumnType.TEXT : own);
      boolean hasOwnType = value.isHeld() && !TEXTS.contains(own) && value.mayBe(own);
      possible.removeIf(it -> hasOwnType || !value.mayBe(it));
      better.removeIf(it -> own == ColumnType.JSON ? !value.mayBe(it) : !fits.test(value, it));
      value.text().filter(any -> !value.isHeld()).ifPresent(this::addLacking);
    }
    hasPlaceholders |= value.isLive() && isPlaceholder;
    if (value.isHeld()) {
      possible.stream()
          .filter(it -> !losing.contains(it) && !fits.test(value, it))
          .toList()
          .forEach(losing::add);
    }
  }

  private void addLacking(String text) {
    lackingTexts++;
    firstLackingText = Objects.requireNonNullElse(firstLackingText, text);
    areTextsData |= !text.equals(firstLackingText) || text.chars().anyMatch(Character::isDigit);
  }

  /** Call it if Millrace may not change the column by itself. */
  void excludeFollowing() {
    possible.clear();
  }

  /** Whether the column stays, whatever the remaining rows have. */
  boolean isSettled() {
    return possible.isEmpty() && better.isEmpty();
  }

  /** Whether all rows together show that the column stays, whatever types MongoDB has. */
  boolean needsNoConfirmation() {
    return hasOtherValues && better.isEmpty() && possible.stream().noneMatch(this::follows);
  }

  /** Whether the values so far can all have one other type. */
  boolean mayFollow() {
    return !possible.isEmpty();
  }

  boolean hasValues() {
    return values > 0;
  }

  /** Whether the column holds all live values so far. */
  boolean lacksNothing() {
    return !lacksValues;
  }

  /**
   * @param inSource the types of the field's values in MongoDB
   * @param deletes as in {@link TypeNote#deletes}
   */
  Conclusion conclusion(Set<ColumnType> inSource, long deletes) {
    if (!hasOtherValues && isOwn(inSource)) {
      return new Agrees();
    }
    Set<ColumnType> types = EnumSet.noneOf(ColumnType.class);
    types.addAll(inSource);
    if (types.equals(TEXTS) && !possible.contains(ColumnType.OBJECT_ID)) {
      types.remove(ColumnType.OBJECT_ID);
    }
    if (hasPlaceholders && types.size() > 1) {
      types.remove(ColumnType.TEXT);
    }
    // What is left in a drained queue, or arrives first in a reload, may be untypical.
    boolean isRemainder = 2 * values < deletes;
    if (hasValues() && !isRemainder && types.size() == 1 && follows(types.iterator().next())) {
      return new Follows(types.iterator().next());
    }
    if (own == ColumnType.JSON && types.size() > 1) {
      // JSON is the right type for mixed values.
      return new Stays();
    }
    types.retainAll(better);
    return hasValues() && !types.isEmpty() ? new Misleads(types.iterator().next()) : new Stays();
  }

  private boolean isOwn(Set<ColumnType> types) {
    return (TEXTS.contains(own) ? TEXTS : Set.of(own)).containsAll(types) && !types.isEmpty();
  }

  private boolean follows(ColumnType type) {
    // A JSON column holds every text, so it lacks none that could prove the need.
    boolean needsProof = type == ColumnType.TEXT && own != ColumnType.JSON;
    return possible.contains(type)
        && !losing.contains(type)
        && (!needsProof || (areTextsData && lackingTexts * STRAY_ONE_IN > values));
  }
}
