package dev.millrace.config;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.parser.Parser;

/**
 * Checks tags, aliases and the nesting on their way from the YAML parser to the composer, and
 * throws a {@link YamlException} at the first mistake. Afterwards it would be too late: the
 * composer recurses without a limit, and its nodes show neither a lone {@code !} nor the line of an
 * alias.
 */
final class CheckedParser implements Parser {
  private static final int MAX_LEVELS = 200;
  private static final long MAX_REPEATED = (long) SavedText.MAX_CONFIG_MIB << 20;

  /** The standard YAML tags, which are harmless because they only state a value's type. */
  private static final Pattern STANDARD_TAG =
      Pattern.compile("tag:yaml\\.org,2002:(str|int|float|bool|null|timestamp|map|seq|merge)");

  private static final String MERGE_TAG = "tag:yaml.org,2002:merge";

  private final Parser parser;
  private final Map<Anchor, Extent> anchors = new HashMap<>();

  /** The mappings and lists that have not ended yet, the innermost first. */
  private final Deque<Extent> open = new ArrayDeque<>();

  /** The total size of all expanded aliases so far. */
  private long repeated;

  /** How large a value is, with its aliases expanded. */
  private static final class Extent {
    /** The approximate length in characters. */
    long size;

    /** The nesting depth; 0 for a scalar. */
    int levels;

    Extent(long size, int levels) {
      this.size = size;
      this.levels = levels;
    }
  }

  CheckedParser(Parser parser) {
    this.parser = parser;
  }

  @Override
  public Event next() {
    Event event = parser.next();
    switch (event) {
      case ScalarEvent scalar -> {
        // A lone ! before a quoted value marks it as a string. Before an unquoted one, the user may
        // have meant it as part of the value.
        checkTag(scalar, scalar.getTag().filter(it -> scalar.isPlain() || !it.equals("!")));
        Extent extent = new Extent(scalar.getValue().length() + 1L, 0);
        scalar.getAnchor().ifPresent(it -> anchors.put(it, extent));
        addToParent(extent);
        if (scalar.getTag().filter(MERGE_TAG::equals).isPresent()) {
          return withoutTag(scalar);
        }
      }
      case CollectionStartEvent start -> {
        checkTag(start, start.getTag());
        Extent extent = new Extent(2, 1);
        checkLevels(start, extent);
        start.getAnchor().ifPresent(it -> anchors.put(it, extent));
        open.push(extent);
      }
      case CollectionEndEvent _ -> addToParent(open.pop());
      case AliasEvent alias -> addToParent(expand(alias));
      default -> {}
    }
    return event;
  }

  /**
   * Tools such as yq write {@code !!merge <<}. With that tag, the composer would merge by itself,
   * and put the keys in another order than {@link YamlTree} does.
   */
  private static ScalarEvent withoutTag(ScalarEvent scalar) {
    return new ScalarEvent(
        scalar.getAnchor(),
        Optional.empty(),
        scalar.getImplicit(),
        scalar.getValue(),
        scalar.getScalarStyle(),
        scalar.getStartMark(),
        scalar.getEndMark());
  }

  private Extent expand(AliasEvent alias) {
    Extent extent = anchors.get(alias.getAlias());
    // An alias inside the value of its own anchor would never end.
    if (extent == null || open.contains(extent)) {
      // The name is not shown, because it may be a password that begins with *.
      throw new YamlException(
          alias.getStartMark(),
          "a YAML alias without an anchor before it",
          "&name before *name; put a text that begins with * in quotes");
    }
    repeated += extent.size;
    if (repeated > MAX_REPEATED) {
      throw new YamlException(
          alias.getStartMark(),
          "YAML aliases that stand for more than " + SavedText.MAX_CONFIG_MIB + " MiB",
          "fewer or smaller ones");
    }
    checkLevels(alias, extent);
    return extent;
  }

  private void addToParent(Extent child) {
    Extent parent = open.peek();
    if (parent != null) {
      parent.size += child.size;
      parent.levels = Math.max(parent.levels, child.levels + 1);
    }
  }

  private void checkLevels(Event at, Extent extent) {
    if (open.size() + extent.levels > MAX_LEVELS) {
      throw new YamlException(
          at.getStartMark(), "too deep a nesting", "at most " + MAX_LEVELS + " levels");
    }
  }

  /**
   * To ignore a tag would read {@code !ENV TOKEN} as the text {@code TOKEN}, and the password
   * {@code !abc} as an empty one.
   */
  private static void checkTag(Event at, Optional<String> tag) {
    if (tag.isPresent() && !STANDARD_TAG.matcher(tag.get()).matches()) {
      // The tag is not shown, because it may be a password that begins with !.
      throw new YamlException(
          at.getStartMark(),
          "a YAML tag (a word that begins with !) that Millrace does not support",
          "\"${NAME}\" for an environment variable, or {file: PATH} for a value in a file; put a text that begins with ! in quotes");
    }
  }

  @Override
  public boolean hasNext() {
    return parser.hasNext();
  }

  @Override
  public boolean checkEvent(Event.ID id) {
    return parser.checkEvent(id);
  }

  @Override
  public Event peekEvent() {
    return parser.peekEvent();
  }
}
