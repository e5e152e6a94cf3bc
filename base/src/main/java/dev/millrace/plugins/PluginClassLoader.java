package dev.millrace.plugins;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.Enumeration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Loads the classes of one plugin. The plugin's own version of a library takes precedence over
 * Millrace's version. The exceptions are the JDK, and the packages whose types Millrace and the
 * plugin pass to each other.
 */
final class PluginClassLoader extends URLClassLoader {
  /**
   * The packages whose classes are looked up in Millrace first: its own, and those of the libraries
   * in its API.
   */
  private static final List<String> SHARED =
      List.of("dev.millrace.", "org.bson.", "com.mongodb.", "org.slf4j.", "org.jspecify.");

  private final List<String> shared;

  /**
   * @param alsoShared further prefixes of packages, as in {@link #SHARED}
   */
  PluginClassLoader(URL[] jars, ClassLoader program, String... alsoShared) {
    super(jars, program);
    this.shared = Stream.concat(SHARED.stream(), Stream.of(alsoShared)).toList();
  }

  /** The service files of Millrace's version of a library would not fit the plugin's version. */
  @Override
  public Enumeration<URL> getResources(String name) throws IOException {
    return findResource(name) == null ? super.getResources(name) : findResources(name);
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    if (shared.stream().anyMatch(name::startsWith)) {
      return super.loadClass(name, resolve);
    }
    synchronized (getClassLoadingLock(name)) {
      Class<?> loaded = findLoadedClass(name);
      return loaded != null ? loaded : loadOwn(name, resolve);
    }
  }

  private Class<?> loadOwn(String name, boolean resolve) throws ClassNotFoundException {
    try {
      return getPlatformClassLoader().loadClass(name);
    } catch (ClassNotFoundException notOfTheJdk) {
      try {
        return findClass(name);
      } catch (ClassNotFoundException notOfThePlugin) {
        return super.loadClass(name, resolve);
      }
    }
  }
}
