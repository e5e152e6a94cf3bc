package dev.millrace.config;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Reads one value from a file of its own, as Kubernetes, Docker and systemd provide secrets. Each
 * read follows links again, because Kubernetes replaces a link to rotate a secret.
 */
final class SecretFile {
  private static final int MAX_MIB = 1;

  private SecretFile() {}

  /**
   * Returns the text without a byte-order mark and the line ends after it.
   *
   * @param fault receives what was found and what was expected; neither shows the content
   */
  static Optional<String> read(Path file, BiConsumer<String, String> fault) {
    String found;
    try {
      String text = withoutLineEnds(SavedText.of(SavedText.bytesOf(file, MAX_MIB)));
      if (!text.isEmpty()) {
        return Optional.of(text);
      }
      found = "the empty file " + file;
    } catch (SavedText.TooLargeException e) {
      found = "the file %s, which is larger than %d MiB".formatted(file, MAX_MIB);
    } catch (CharacterCodingException e) {
      found = "the file %s, which is %s".formatted(file, SavedText.UNREADABLE);
    } catch (IOException e) {
      found = unreadable(file);
    }
    fault.accept(found, "a readable file that contains only this value");
    return Optional.empty();
  }

  private static String unreadable(Path file) {
    if (Files.isDirectory(file)) {
      return "the directory " + file;
    }
    if (Files.exists(file)) {
      return "the file %s, which Millrace may not read".formatted(file);
    }
    // The user may have written the secret itself instead of its path, so hide a relative path.
    return file.isAbsolute()
        ? "the path %s, which does not exist or is not accessible".formatted(file)
        : "a relative path that does not exist in " + Path.of("").toAbsolutePath();
  }

  private static String withoutLineEnds(String text) {
    int end = text.length();
    while (end > 0 && (text.charAt(end - 1) == '\n' || text.charAt(end - 1) == '\r')) {
      end--;
    }
    return text.substring(0, end);
  }
}
