package dev.millrace.targets.iceberg.storage;

import dev.millrace.model.MillraceException;
import dev.millrace.targets.iceberg.settings.StorageKind;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.iceberg.IcebergBuild;
import org.apache.iceberg.io.DelegateFileIO;

/**
 * Loads one of Iceberg's bundles from the folder of plugins. A bundle has only a cloud's SDK. The
 * {@code FileIO} that uses it comes with Millrace, and is defined here again so that it sees the
 * SDK.
 */
final class StorageBundle extends URLClassLoader {
  private static final Map<Path, StorageBundle> LOADED = new ConcurrentHashMap<>();

  private final String ownPackage;

  private StorageBundle(Path jar, String cloud) throws IOException {
    super(new URL[] {jar.toUri().toURL()}, StorageBundle.class.getClassLoader());
    this.ownPackage = "org.apache.iceberg." + cloud + ".";
  }

  static DelegateFileIO open(StorageKind kind, Path plugins, Map<String, String> properties) {
    String cloud = kind.name().toLowerCase(Locale.ROOT);
    String artifact = "iceberg-%s-bundle".formatted(cloud);
    Path jar = find(plugins, artifact).orElseThrow(() -> unusable(artifact, plugins, "is missing"));
    try {
      DelegateFileIO files =
          LOADED
              .computeIfAbsent(jar, it -> Unchecked.get(() -> new StorageBundle(it, cloud)))
              .loadClass(kind.className())
              .asSubclass(DelegateFileIO.class)
              .getConstructor()
              .newInstance();
      // Resolves the SDK's types in its signatures, so that a damaged jar fails here.
      var _ = files.getClass().getDeclaredMethods();
      files.initialize(properties);
      return files;
    } catch (ReflectiveOperationException | LinkageError e) {
      LOADED.remove(jar);
      throw unusable(artifact, plugins, "cannot be loaded from %s (%s)".formatted(jar, e));
    }
  }

  /** Prefers the library's own version to one that an upgrade has left. */
  private static Optional<Path> find(Path plugins, String artifact) {
    if (!Files.isDirectory(plugins)) {
      return Optional.empty();
    }
    return Unchecked.get(() -> {
      try (Stream<Path> files = Files.walk(plugins, 2, FileVisitOption.FOLLOW_LINKS)) {
        return files
            .filter(it -> String.valueOf(it.getFileName()).matches(artifact + ".*\\.jar"))
            .max(Comparator.comparing(it -> it.endsWith(jarName(artifact))));
      }
    });
  }

  private static String jarName(String artifact) {
    return "%s-%s.jar".formatted(artifact, IcebergBuild.version());
  }

  private static MillraceException unusable(String artifact, Path plugins, String problem) {
    return StorageClients.unsupported(
        "the storage of the Iceberg tables needs a library that %s. Put %s from Maven Central (group org.apache.iceberg) into the folder %s, and start Millrace again"
            .formatted(problem, jarName(artifact), plugins));
  }

  /** The bundle's versions of libraries come before Millrace's. */
  @Override
  protected synchronized Class<?> loadClass(String name, boolean resolve)
      throws ClassNotFoundException {
    Class<?> loaded = findLoadedClass(name);
    if (loaded != null) {
      return loaded;
    }
    String file = name.replace('.', '/') + ".class";
    if (!name.matches("(javax|org\\.slf4j)\\..*") && findResource(file) != null) {
      return findClass(name);
    }
    return name.startsWith(ownPackage) ? defineAgain(name, file) : super.loadClass(name, resolve);
  }

  private Class<?> defineAgain(String name, String file) throws ClassNotFoundException {
    try (InputStream in = getParent().getResourceAsStream(file)) {
      if (in == null) {
        throw new ClassNotFoundException(name);
      }
      byte[] code = in.readAllBytes();
      return defineClass(name, code, 0, code.length);
    } catch (IOException e) {
      throw new ClassNotFoundException(name, e);
    }
  }
}
