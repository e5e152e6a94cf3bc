package dev.millrace.internal;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The optional parts of a sink, a target or a source, each under its interface. Immutable. Since it
 * need not know the parts, a wrapper that uses it cannot forget one.
 */
public final class PartSet {
  public static final PartSet EMPTY = new PartSet(Map.of());

  private final Map<Class<?>, Object> parts;

  /** Wraps a part, whatever its interface is. */
  public interface Wrapper {
    <T> T wrap(Class<T> type, T part);
  }

  private PartSet(Map<Class<?>, Object> parts) {
    this.parts = Map.copyOf(parts);
  }

  public <T> Optional<T> find(Class<T> type) {
    return Optional.ofNullable(type.cast(parts.get(type)));
  }

  /** Adds a part, or replaces the one that has this interface. */
  public <T> PartSet with(Class<T> type, T part) {
    Map<Class<?>, Object> changed = new HashMap<>(parts);
    changed.put(type, part);
    return new PartSet(changed);
  }

  public PartSet without(Class<?> type) {
    Map<Class<?>, Object> changed = new HashMap<>(parts);
    changed.remove(type);
    return new PartSet(changed);
  }

  public Set<Class<?>> types() {
    return parts.keySet();
  }

  public PartSet wrapEach(Wrapper wrapper) {
    Map<Class<?>, Object> wrapped = new HashMap<>();
    for (Class<?> type : types()) {
      wrapped.put(type, wrap(type, wrapper));
    }
    return new PartSet(wrapped);
  }

  private <T> T wrap(Class<T> type, Wrapper wrapper) {
    return wrapper.wrap(type, find(type).orElseThrow());
  }
}
