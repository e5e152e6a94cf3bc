package dev.millrace.plugins;

import dev.millrace.internal.log.Warning;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.MalformedURLException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Finds the implementations of an interface: those on the class path, and those in the folder of
 * plugins. There, each jar and each folder of jars is one plugin with a class loader of its own, so
 * that a plugin can bring another version of a library than Millrace and other plugins.
 *
 * <p>A plugin that cannot be used is skipped with a warning, and does not affect the others.
 */
public final class Plugins {
  /** The system property that names the plugin folder. The launcher sets it. */
  public static final String PROPERTY = "millrace.plugins";

  /** The environment variable that names the plugin folder. It overrides the system property. */
  public static final String VARIABLE = "MILLRACE_PLUGINS";

  private static final String JAR = ".jar";
  private static final String SERVICES = "META-INF/services/dev.millrace.";

  /** A plugin's copy of the library, of any release, would register its services a second time. */
  private static final Pattern OWN_JAR =
      Pattern.compile("millrace-(base|contracts|source|engine|core|writer)-\\d.*");

  private static final Pattern LOGIN_CLASS =
      Pattern.compile("(LoginModule|CallbackHandler)\\.class$");

  private record Plugin(String name, ClassLoader loader) {
    /** Returns the plugin's own implementations, without those that it sees on the class path. */
    <S> List<S> implementations(Class<S> service) {
      List<S> own = new ArrayList<>();
      Iterator<ServiceLoader.Provider<S>> providers =
          ServiceLoader.load(service, loader).stream().iterator();
      while (providers.hasNext()) {
        ServiceLoader.Provider<S> provider = providers.next();
        if (loader.equals(provider.type().getClassLoader())) {
          own.add(provider.get());
        }
      }
      return own;
    }

    void leaveOut(String reason) {
      warnLeftOut(name, reason);
    }
  }

  private final List<Plugin> plugins;

  /** The jars that are neither part of a plugin nor a bundle. */
  private final List<Path> libraries = new ArrayList<>();

  /**
   * @param folder the plugin folder, which need not exist
   */
  Plugins(Optional<Path> folder) {
    this.plugins = folder.filter(Files::isDirectory).map(this::in).orElse(List.of());
  }

  /** Reads the plugin folder once, on first use. */
  private static final class Loaded {
    static final Plugins ALL = new Plugins(folder());

    static {
      String named = System.getenv(VARIABLE);
      if (named != null && !named.isBlank() && !Files.isDirectory(Path.of(named))) {
        Warning.of(
                "MR-PLUGIN",
                "Millrace continues without plugins, because there is no folder {},"
                    + " which {} names",
                named,
                VARIABLE)
            .log(Plugins.class);
      }
    }
  }

  /** Returns the plugin folder, which need not exist; empty if none is configured. */
  public static Optional<Path> folder() {
    return Optional.ofNullable(System.getenv(VARIABLE))
        .filter(text -> !text.isBlank())
        .or(() -> Optional.ofNullable(System.getProperty(PROPERTY)))
        .map(Path::of);
  }

  /**
   * Returns a new loader for the folder's libraries, such as a cloud's login; empty without any.
   *
   * @param shared the prefix of the packages whose classes the libraries extend
   */
  public static Optional<ClassLoader> libraries(String shared) {
    List<Path> jars = Loaded.ALL.libraries;
    return jars.isEmpty() ? Optional.empty() : Optional.of(loader(jars, shared));
  }

  /** Returns an instance of each implementation, those of the class path first. */
  public static <S> List<S> all(Class<S> service) {
    return all(service, any -> List.of());
  }

  /**
   * Returns an instance of each implementation, those of the class path first.
   *
   * @param names returns the names of an implementation, which must be unique. A plugin's
   *     implementation is skipped if one of its names is taken, or if this function fails for it.
   */
  public static <S> List<S> all(Class<S> service, Function<S, ? extends Collection<String>> names) {
    return Loaded.ALL.find(service, names);
  }

  <S> List<S> find(Class<S> service, Function<S, ? extends Collection<String>> names) {
    List<S> found = new ArrayList<>();
    Set<String> taken = new HashSet<>();
    for (S own : ServiceLoader.load(service, Plugins.class.getClassLoader())) {
      found.add(own);
      if (!plugins.isEmpty()) {
        taken.addAll(names.apply(own));
      }
    }
    for (Plugin plugin : plugins) {
      try {
        for (S each : plugin.implementations(service)) {
          Collection<String> its = names.apply(each);
          Optional<String> twice = its.stream().filter(taken::contains).findFirst();
          if (twice.isPresent()) {
            plugin.leaveOut("the name " + twice.get() + " is in use already");
          } else {
            found.add(each);
            taken.addAll(its);
          }
        }
      } catch (ServiceConfigurationError | LinkageError | RuntimeException e) {
        plugin.leaveOut(reason(e));
      }
    }
    return found;
  }

  private static void warnLeftOut(String name, String reason) {
    Warning.of("MR-PLUGIN", "Millrace continues without the plugin {}, because {}", name, reason)
        .log(Plugins.class);
  }

  private static String reason(Throwable e) {
    return e instanceof UnsupportedClassVersionError
        ? "it requires a newer Java than this one, which is %d: %s"
            .formatted(Runtime.version().feature(), e.getMessage())
        : "it cannot be loaded: " + e + (e.getCause() == null ? "" : ": " + e.getCause());
  }

  private List<Plugin> in(Path folder) {
    List<Plugin> plugins = new ArrayList<>();
    try (Stream<Path> entries = Files.list(folder)) {
      for (Path entry : entries.sorted().toList()) {
        List<Path> jars = jars(entry);
        if (!jars.isEmpty()) {
          Plugin plugin = new Plugin(String.valueOf(entry.getFileName()), loader(jars));
          if (isComplete(plugin, jars)) {
            plugins.add(plugin);
          }
        }
      }
    } catch (IOException | UncheckedIOException e) {
      Warning.of(
              "MR-PLUGIN",
              "Millrace cannot read the folder of plugins {}: {}",
              folder,
              e.toString())
          .log(Plugins.class);
    }
    return plugins;
  }

  /**
   * Whether all jars are readable and one of them registers a service. A class loader would
   * silently skip an unreadable jar.
   */
  private boolean isComplete(Plugin plugin, List<Path> jars) {
    boolean registers = false;
    boolean hasLogin = false;
    for (Path jar : jars) {
      try (ZipFile file = new ZipFile(jar.toFile())) {
        registers |= file.stream().anyMatch(entry -> entry.getName().startsWith(SERVICES));
        hasLogin |= file.stream().map(ZipEntry::getName).anyMatch(LOGIN_CLASS.asPredicate());
      } catch (IOException e) {
        plugin.leaveOut("%s is not a readable jar: %s".formatted(jar, e.getMessage()));
        return false;
      }
    }
    if (!registers && jars.stream().noneMatch(Plugins::isBundle)) {
      libraries.addAll(jars);
      if (!hasLogin) {
        plugin.leaveOut("it has no file " + SERVICES + "… that names its classes");
      }
    }
    return registers;
  }

  /** A bundle is an optional library, such as a cloud's SDK, that a target loads itself. */
  private static boolean isBundle(Path jar) {
    return String.valueOf(jar.getFileName()).contains("-bundle");
  }

  /** Returns the jars of one plugin; none, with a warning, if its folder is unreadable. */
  private static List<Path> jars(Path entry) {
    if (!Files.isDirectory(entry)) {
      return entry.toString().endsWith(JAR) ? List.of(entry) : List.of();
    }
    try (Stream<Path> files = Files.list(entry)) {
      return files
          .filter(file -> file.toString().endsWith(JAR))
          .filter(file -> !OWN_JAR.matcher(String.valueOf(file.getFileName())).matches())
          .sorted()
          .toList();
    } catch (IOException | UncheckedIOException e) {
      warnLeftOut(String.valueOf(entry.getFileName()), "its folder cannot be read: " + e);
      return List.of();
    }
  }

  private static ClassLoader loader(List<Path> jars, String... shared) {
    URL[] urls = jars.stream().map(Plugins::url).toArray(URL[]::new);
    return new PluginClassLoader(urls, Plugins.class.getClassLoader(), shared);
  }

  private static URL url(Path jar) {
    try {
      return jar.toUri().toURL();
    } catch (MalformedURLException e) {
      throw new UncheckedIOException(e);
    }
  }
}
