package dev.millrace.plugins;

import java.net.URL;
import java.net.URLClassLoader;
import java.util.List;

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

  PluginClassLoader(URL[] jars, ClassLoader program) {
    super(jars, program);
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    if (SHARED.stream().anyMatch(name::startsWith)) {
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
