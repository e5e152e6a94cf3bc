package dev.millrace.tap.singer;

import dev.millrace.json.JsonBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The JSON Schema of a Singer stream, derived from the documents. It has two modes:
 *
 * <ul>
 *   <li>Without {@code columns}, it describes only times and fractions (doubles and decimals), and
 *       the objects and arrays that contain them. It only grows, and each field also accepts any
 *       other value ({@code anyOf: [… , {}]}). So every record fits the current schema and all
 *       later ones.
 *   <li>With {@code columns}, it gives every field {@link SingerColumns one type}, for targets that
 *       create columns from the schema.
 * </ul>
 *
 * <p>If documents use data, such as ids, as field names, the schema would grow for ever. So the
 * first mode describes at most {@value #MAX_PROPERTIES} fields; the second has its own limit.
 */
public final class SingerSchema {
  /** Limits the schema, because it is sent again in full each time it grows. */
  static final int MAX_PROPERTIES = 2_000;

  private static final int MAX_LINEAR_SEARCH = 16;

  private final Properties root = new Properties(null);
  private final @Nullable SingerColumns columns;
  private int properties;
  private boolean grew;

  /**
   * @param everyField whether the schema gives every field one type
   */
  public SingerSchema(boolean everyField) {
    this(everyField ? new SingerColumns(false) : null);
  }

  /**
   * @param columns the types of all fields; null to describe only times and fractions
   */
  public SingerSchema(@Nullable SingerColumns columns) {
    this.columns = columns;
  }

  @Nullable SingerColumns columns() {
    return columns;
  }

  /** Whether the schema has grown since the last call. */
  public boolean grew() {
    if (columns != null) {
      return columns.grew();
    }
    boolean before = grew;
    grew = false;
    return before;
  }

  /** Whether the schema has reached its limit of fields. */
  public boolean isFull() {
    return columns != null ? columns.isFull() : properties >= MAX_PROPERTIES;
  }

  /** Adds a top-level time field that is not part of the documents. */
  public void time(String name) {
    if (columns != null) {
      columns.time(name);
    } else {
      Optional.ofNullable(root.ofText(name)).ifPresent(AnyOf::time);
    }
  }

  Properties root() {
    return root;
  }

  /** Appends the schema as one JSON object. */
  public void write(JsonBuffer out) {
    if (columns != null) {
      columns.write(out);
    } else {
      root.write(out);
    }
  }

  /**
   * The fields of an object. A search begins after the previous match, because documents usually
   * have the same field order.
   */
  final class Properties {
    private final @Nullable AnyOf owner;
    private final List<byte[]> names = new ArrayList<>();
    private final List<AnyOf> values = new ArrayList<>();
    private final Map<String, AnyOf> byName = new HashMap<>();
    private int searchStart;

    private Properties(@Nullable AnyOf owner) {
      this.owner = owner;
    }

    /**
     * Returns the schema of the field whose name is in these bytes, and adds the field if it is
     * new. Returns null if it is new and the limit of fields is reached.
     */
    @Nullable AnyOf of(byte[] bson, int from, int to) {
      int size = names.size();
      for (int i = 0, at = searchStart; i < Math.min(size, MAX_LINEAR_SEARCH); i++, at++) {
        if (at >= size) {
          at = 0;
        }
        byte[] name = names.get(at);
        if (Arrays.equals(bson, from, to, name, 0, name.length)) {
          searchStart = at + 1;
          return values.get(at);
        }
      }
      return ofText(new String(bson, from, to - from, StandardCharsets.UTF_8));
    }

    private @Nullable AnyOf ofText(String name) {
      AnyOf known = byName.get(name);
      if (known != null || isFull()) {
        return known;
      }
      AnyOf created = new AnyOf(owner, false);
      names.add(name.getBytes(StandardCharsets.UTF_8));
      values.add(created);
      byName.put(name, created);
      properties++;
      return created;
    }

    private void write(JsonBuffer out) {
      out.ascii("{\"type\": \"object\", \"properties\": {");
      for (int i = 0; i < names.size(); i++) {
        if (i > 0) {
          out.comma();
        }
        byte[] name = names.get(i);
        out.quoted(name, 0, name.length).ascii(": ");
        values.get(i).write(out);
      }
      out.ascii("}}");
    }
  }

  /** The types that were seen in one field, or in the elements of one array. */
  final class AnyOf {
    /** The schema of the enclosing object or array; null at the top level. */
    private final @Nullable AnyOf up;

    private final boolean element;
    private boolean time;
    private boolean fraction;
    private @Nullable Properties object;
    private @Nullable AnyOf items;

    /**
     * An object or array is written to the schema only once it contains a time or a fraction. If a
     * field has both an object and an array, the first to contain such a value is written first.
     */
    private boolean objectShown;

    private boolean itemsShown;
    private boolean itemsFirst;

    private AnyOf(@Nullable AnyOf up, boolean element) {
      this.up = up;
      this.element = element;
    }

    void time() {
      if (!time) {
        time = true;
        grow();
      }
    }

    void fraction() {
      if (!fraction) {
        fraction = true;
        grow();
      }
    }

    Properties object() {
      Properties known = object;
      if (known == null) {
        known = new Properties(this);
        object = known;
      }
      return known;
    }

    AnyOf items() {
      AnyOf known = items;
      if (known == null) {
        known = new AnyOf(this, true);
        items = known;
      }
      return known;
    }

    private void grow() {
      grew = true;
      AnyOf child = this;
      for (AnyOf parent = up; parent != null; child = parent, parent = parent.up) {
        if (child.element) {
          parent.itemsFirst |= !parent.objectShown;
          parent.itemsShown = true;
        } else {
          parent.objectShown = true;
        }
      }
    }

    private void write(JsonBuffer out) {
      out.ascii("{\"anyOf\": [");
      if (time) {
        out.ascii("{\"type\": \"string\", \"format\": \"date-time\"}, ");
      }
      if (fraction) {
        out.ascii("{\"type\": \"number\"}, ");
      }
      if (itemsFirst) {
        items(out);
      }
      if (objectShown && object != null) {
        object.write(out);
        out.comma();
      }
      if (!itemsFirst) {
        items(out);
      }
      out.ascii("{}]}");
    }

    private void items(JsonBuffer out) {
      if (itemsShown && items != null) {
        out.ascii("{\"type\": \"array\", \"items\": ");
        items.write(out);
        out.ascii("}, ");
      }
    }
  }
}
