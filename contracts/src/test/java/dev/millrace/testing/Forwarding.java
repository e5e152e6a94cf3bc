package dev.millrace.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Array;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Checks that a wrapper passes each call, with its arguments, to the object that it wraps. The
 * compiler cannot check that for a default method. Results are not compared, because many wrappers
 * exist to change them.
 *
 * <pre>{@code
 * Forwarding.of(Source.class, Renamed::new)
 *     .declines("scope", "it has a scope of its own")
 *     .check();
 * }</pre>
 */
public final class Forwarding<T> {
  private final Class<T> type;
  private final Class<? extends T> wrapped;
  private final Function<T, ? extends T> wrap;
  private final Map<String, String> declined = new TreeMap<>();
  private final List<Object> samples =
      new ArrayList<>(List.of("text", Optional.empty(), List.of(), Set.of(), Map.of()));

  private record Call(String name, List<Class<?>> parameters, List<Object> arguments) {
    static Call of(Method method, Object[] arguments) {
      return new Call(
          method.getName(),
          List.of(method.getParameterTypes()),
          arguments == null ? List.of() : Arrays.asList(arguments));
    }
  }

  private Forwarding(Class<T> type, Class<? extends T> wrapped, Function<T, ? extends T> wrap) {
    this.type = type;
    this.wrapped = wrapped;
    this.wrap = wrap;
  }

  /**
   * @param wrap creates a wrapper around its argument; it is called again for each method
   */
  public static <T> Forwarding<T> of(Class<T> type, Function<T, ? extends T> wrap) {
    return new Forwarding<>(type, type, wrap);
  }

  /** As {@link #of(Class, Function)}, for a wrapper that needs an object of a subtype. */
  public static <T, W extends T> Forwarding<T> of(
      Class<T> type, Class<W> wrapped, Function<W, ? extends T> wrap) {
    return new Forwarding<>(type, wrapped, it -> wrap.apply(wrapped.cast(it)));
  }

  /** Names a method that the wrapper answers itself, or calls with other arguments. */
  public Forwarding<T> declines(String method, String reason) {
    declined.put(method, reason);
    return this;
  }

  /** Uses these values for arguments and results of their types, which may otherwise be null. */
  public Forwarding<T> using(Object... values) {
    samples.addAll(0, List.of(values));
    return this;
  }

  /** Also fails if something is declined needlessly, so that the reasons stay true. */
  public void check() {
    Map<String, String> missing = new TreeMap<>();
    for (Method method : type.getMethods()) {
      if (!Modifier.isStatic(method.getModifiers())) {
        problemOf(method).ifPresent(it -> missing.put(method.getName(), it));
      }
    }
    List<String> problems = new ArrayList<>();
    missing.forEach((name, problem) -> {
      if (!declined.containsKey(name)) {
        problems.add(name + " " + problem);
      }
    });
    declined.forEach((name, reason) -> {
      if (!missing.containsKey(name)) {
        problems.add(name + " is declined needlessly: " + reason);
      }
    });
    assertThat(problems).as("a wrapper of %s", type.getSimpleName()).isEmpty();
  }

  private Optional<String> problemOf(Method method) {
    List<Call> received = new CopyOnWriteArrayList<>();
    T wrapper = wrapper(received);
    // A call from the wrapper's constructor must not count as forwarded.
    received.clear();
    Object[] arguments = Stream.of(method.getParameterTypes()).map(this::sample).toArray();
    String problem = "is not forwarded";
    try {
      method.invoke(wrapper, arguments);
    } catch (InvocationTargetException e) {
      // A wrapper may fail on a null result after it has forwarded the call.
      problem += ", and throws " + e.getCause();
    } catch (IllegalAccessException e) {
      throw new IllegalArgumentException(method + " is not public", e);
    }
    return received.contains(Call.of(method, arguments)) ? Optional.empty() : Optional.of(problem);
  }

  private T wrapper(List<Call> received) {
    return wrap.apply(type.cast(recorder(received, wrapped)));
  }

  /**
   * Returns an object that does nothing, and answers with the given values where their types fit.
   */
  public static <T> T stub(Class<T> type, Object... results) {
    return of(type, it -> it).using(results).wrapper(new CopyOnWriteArrayList<>());
  }

  @SuppressWarnings("ReferenceEquality") // The proxy equals only itself.
  private Object recorder(List<Call> received, Class<?> recorded) {
    Object identity = new Object();
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          if (method.getDeclaringClass() == Object.class) {
            return method.getName().equals("equals")
                ? proxy == arguments[0]
                : method.invoke(identity);
          }
          received.add(Call.of(method, arguments));
          return sample(method.getReturnType());
        };
    return Proxy.newProxyInstance(
        Forwarding.class.getClassLoader(), new Class<?>[] {recorded}, handler);
  }

  private Object sample(Class<?> wanted) {
    if (wanted == void.class) {
      return null;
    }
    if (wanted == long.class) {
      return 7L;
    }
    if (wanted == int.class) {
      return 3;
    }
    if (wanted.isPrimitive()) {
      return Array.get(Array.newInstance(wanted, 1), 0);
    }
    return samples.stream()
        .filter(wanted::isInstance)
        .findFirst()
        .orElseGet(() ->
            wanted.isInterface() && !wanted.isSealed()
                ? recorder(new CopyOnWriteArrayList<>(), wanted)
                : null);
  }
}
