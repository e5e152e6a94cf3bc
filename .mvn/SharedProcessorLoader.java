import java.net.URL;
import java.net.URLClassLoader;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Lets all compilations of one build share the classes of Error Prone. By itself, javac loads them
 * again for each source folder, and the JVM then needs seconds to make them fast again.
 *
 * <p>The profile {@code checks} names this class in javac's option {@code -XDprocloader}, and
 * {@code checked.sh} compiles it. If it is missing, javac uses its own loader.
 */
public final class SharedProcessorLoader extends ClassLoader {
  private static final Map<String, ClassLoader> BY_PATH = new ConcurrentHashMap<>();

  /** javac would close a {@link URLClassLoader} after one compilation, so it gets only a child. */
  public SharedProcessorLoader(URL[] path, ClassLoader parent) {
    super(BY_PATH.computeIfAbsent(Arrays.toString(path), _ -> new URLClassLoader(path, parent)));
  }
}
