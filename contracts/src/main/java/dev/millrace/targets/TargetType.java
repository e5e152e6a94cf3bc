package dev.millrace.targets;

import dev.millrace.settings.Setting;
import dev.millrace.settings.Settings;
import java.util.List;
import java.util.Optional;

/**
 * A kind of target, such as a database. To add one, implement this and name the class in {@code
 * META-INF/services/dev.millrace.targets.TargetType}: nothing else in Millrace has to know of it.
 *
 * <p>Methods may be called from any thread, and must not contact a server.
 */
public interface TargetType {
  /** The value of {@code sink.type} in a configuration: a short word in lower case. */
  String name();

  /** Aliases of the name in a configuration, such as the product's full name. */
  default List<String> otherNames() {
    return List.of();
  }

  /** The name for display, such as {@code PostgreSQL}. */
  default String title() {
    return name();
  }

  /**
   * Recognizes this type's addresses, for {@code millrace copy} and {@code millrace init}. It need
   * not validate them, because {@link #configure} reads the result. Without this method, users
   * write the type's name and a colon, and give each setting with {@code --set}.
   *
   * @param database the database of the source
   * @return empty if the address is not one of this type
   * @throws dev.millrace.model.MillraceException if it is one, but its meaning is unclear
   */
  default Optional<TargetAddress> recognize(String address, String database) {
    return Optional.empty();
  }

  /** An address of this type, for help and error messages. */
  default String exampleAddress() {
    return name() + ":";
  }

  /** Each key that {@code sink} may have beside {@code type}, in the order of the manual. */
  List<Setting<?>> settings();

  /**
   * Reads the configuration of one pipeline.
   *
   * <p>Report errors with {@link Settings#fault}. Millrace uses the result only if there is no
   * error.
   */
  Target configure(Settings settings, TargetContext pipeline);
}
