package dev.millrace.source.mongo.holds;

import dev.millrace.json.BsonBytes;
import dev.millrace.model.Change;
import dev.millrace.model.RawValue;
import dev.millrace.source.mongo.fields.FieldSample;
import dev.millrace.source.mongo.privacy.PrivateFieldRewriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the values in a collection's documents that a {@link Doubt} concerns. It compares each
 * field name with the doubts only once, and remembers the result in a tree, so that a further
 * document of the same shape costs one comparison of bytes for each field. Not thread-safe.
 */
final class FieldTree {
  /** Only an object that is used as a map has more names. */
  private static final int MAX_REMEMBERED_NAMES = 1_000;

  private final List<Doubt> doubts;
  private final Predicate<List<String>> isHidden;
  private final Findings findings;
  private final Node root;

  /** Receives what the documents show. */
  interface Findings {
    /** A field has exactly the name of this rule. */
    void applies(Doubt.Rule rule);

    /**
     * A readable value is in a field that the doubt concerns.
     *
     * @return true to end the search
     */
    boolean shows(Doubt doubt, List<String> field);
  }

  private record Match(Doubt doubt, List<String> field) {}

  /**
   * @param isHidden tests whether the settings hide the value at a path
   */
  FieldTree(List<Doubt> doubts, Predicate<List<String>> isHidden, Findings findings) {
    this.doubts = doubts;
    this.isHidden = isHidden;
    this.findings = findings;
    this.root = new Node(List.of(), List.of());
  }

  boolean isEmpty() {
    return doubts.isEmpty();
  }

  /** Searches all documents of a change, and returns whether {@link Findings#shows} ended that. */
  boolean search(Change.OnDocument change) {
    if (isEmpty()) {
      return false;
    }
    // A doubt about whole documents includes their ids, which every change has.
    return report(root)
        || switch (change) {
          case Change.Streamed it ->
              searchEvent(it.event().raw().bytes(), it.event().raw().offset());
          case Change.Read it -> search(it.document());
          case Change.Renewed it -> search(it.document());
          default -> false;
        };
  }

  /** As the other {@code search}, with the names in a sample. */
  boolean search(FieldSample sample) {
    return !isEmpty() && search(root, sample, List.of());
  }

  /**
   * Searches each row once. A {@link FieldSample} would decode all rows again for each path, which
   * takes minutes if their objects are maps.
   */
  boolean searchRows(Supplier<List<RawValue>> rows) {
    return !isEmpty() && rows.get().stream().anyMatch(this::search);
  }

  private boolean search(Node node, FieldSample sample, List<String> place) {
    for (String name : new TreeSet<>(sample.namesIn(place).orElse(Set.of()))) {
      if (name.equals(FieldSample.NOT_AN_OBJECT)) {
        if (report(node)) {
          return true;
        }
        continue;
      }
      Node child = node.child(name);
      if (child.matters
          && search(child, sample, Stream.concat(place.stream(), Stream.of(name)).toList())) {
        return true;
      }
    }
    return false;
  }

  private boolean search(@Nullable RawValue document) {
    return document != null
        && searchValue(root, BsonBytes.DOCUMENT, document.bytes(), document.offset());
  }

  /** Searches an event, or the description of an update in it. */
  private boolean searchEvent(byte[] bytes, int at) {
    for (int field = at + 4; bytes[field] != 0; ) {
      int name = field + 1;
      int value = BsonBytes.cstringEnd(bytes, name, bytes.length) + 1;
      if (bytes[field] == BsonBytes.DOCUMENT) {
        boolean hasEnded =
            PrivateFieldRewriter.isDescription(bytes, name, value)
                ? searchEvent(bytes, value)
                : PrivateFieldRewriter.hasFieldsOfDocument(bytes, name, value)
                    && searchValue(root, BsonBytes.DOCUMENT, bytes, value);
        if (hasEnded) {
          return true;
        }
      }
      field = PrivateFieldRewriter.end(bytes[field], bytes, value);
    }
    return false;
  }

  private boolean searchValue(Node node, byte type, byte[] bytes, int at) {
    if (type != BsonBytes.DOCUMENT && type != BsonBytes.ARRAY) {
      return type != BsonBytes.NULL && type != BsonBytes.UNDEFINED && report(node);
    }
    int index = 0;
    for (int field = at + 4; bytes[field] != 0; index++) {
      int name = field + 1;
      int value = BsonBytes.cstringEnd(bytes, name, bytes.length) + 1;
      Node child = type == BsonBytes.ARRAY ? node : node.child(index, bytes, name, value - 1);
      if (child.matters && searchValue(child, bytes[field], bytes, value)) {
        return true;
      }
      field = PrivateFieldRewriter.end(bytes[field], bytes, value);
    }
    return false;
  }

  private boolean report(Node node) {
    for (Match match : node.matches) {
      if (findings.shows(match.doubt(), match.field())) {
        return true;
      }
    }
    return false;
  }

  private static final class Recent {
    final byte[] name;
    final Node node;

    Recent(byte[] name, Node node) {
      this.name = name;
      this.node = node;
    }
  }

  /** One path in the documents. */
  private final class Node {
    private final List<String> path;

    /** The doubts that concern this field, or one around it. */
    private final List<Match> matches = new ArrayList<>();

    /** Whether a doubt can concern this field, or one inside it. */
    private final boolean matters;

    private final Map<String, Node> children = new HashMap<>();

    /** The fields of the previous object, in their order. */
    private final List<Recent> recent = new ArrayList<>();

    Node(List<String> path, List<Match> inherited) {
      this.path = path;
      boolean leadsFurther = false;
      matches.addAll(inherited);
      for (Doubt doubt : doubts) {
        if (doubt instanceof Doubt.MisspeltField(Doubt.FieldRule rule)) {
          leadsFurther |= compare(doubt, rule);
        } else if (doubt instanceof Doubt.LeftOutOfInput) {
          // A view can nest the documents that it reads at any depth, as $lookup does.
          leadsFurther = true;
          int depth = path.size() - doubt.path().size();
          if (depth >= 0 && path.subList(depth, path.size()).equals(doubt.path())) {
            matches.add(new Match(doubt, path));
          }
        } else if (!HidingRules.contains(doubt.path(), path)) {
          leadsFurther |= HidingRules.contains(path, doubt.path());
        } else if (inherited.stream().noneMatch(it -> it.doubt().equals(doubt))) {
          matches.add(new Match(doubt, doubt.path()));
        }
      }
      // The _id cannot be hidden, so no rule can be meant for it.
      if (!path.isEmpty() && (path.getFirst().equals("_id") || isHidden.test(path))) {
        matches.removeIf(it -> !it.field().isEmpty());
      }
      matters = leadsFurther || !matches.isEmpty();
    }

    /** Returns whether a field inside this one can have the rule's name, or a similar one. */
    private boolean compare(Doubt doubt, Doubt.FieldRule rule) {
      if (HidingRules.contains(doubt.path(), path)) {
        findings.applies(rule);
        return false;
      }
      if (HidingRules.contains(path, doubt.path())) {
        return true;
      }
      String dotted = String.join(".", path);
      if (Spelling.resembles(rule.written(), dotted)) {
        matches.add(new Match(doubt, path));
      }
      return Spelling.resemblesBeginning(rule.written(), dotted);
    }

    Node child(int index, byte[] bytes, int from, int to) {
      if (index < recent.size()) {
        Recent last = recent.get(index);
        if (Arrays.equals(last.name, 0, last.name.length, bytes, from, to)) {
          return last.node;
        }
      }
      byte[] name = Arrays.copyOfRange(bytes, from, to);
      Node child = child(new String(name, StandardCharsets.UTF_8));
      if (index < recent.size()) {
        recent.set(index, new Recent(name, child));
      } else if (index < MAX_REMEMBERED_NAMES) {
        recent.add(new Recent(name, child));
      }
      return child;
    }

    /** As in {@link PrivateFieldRewriter}, a name with dots is a path, and numbers are indexes. */
    Node child(String name) {
      Node child = children.get(name);
      if (child != null) {
        return child;
      }
      int dot = name.indexOf('.');
      if (dot >= 0) {
        child = child(name.substring(0, dot)).child(name.substring(dot + 1));
      } else if (!name.isEmpty() && name.chars().allMatch(it -> it >= '0' && it <= '9')) {
        child = this;
      } else {
        child = new Node(Stream.concat(path.stream(), Stream.of(name)).toList(), matches);
      }
      if (children.size() < MAX_REMEMBERED_NAMES) {
        children.put(name, child);
      }
      return child;
    }
  }
}
