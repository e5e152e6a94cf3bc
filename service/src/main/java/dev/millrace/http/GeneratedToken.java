package dev.millrace.http;

import dev.millrace.client.TokenProof;
import dev.millrace.settings.Secret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A random token for an instance that has none configured, in a file that only its user can read.
 * Each process generates its own, so the file of a killed process grants no access. Thread-safe.
 */
public final class GeneratedToken implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(GeneratedToken.class);
  private static final Set<PosixFilePermission> OWNER_ONLY =
      PosixFilePermissions.fromString("rw-------");

  private final List<Path> folders;
  private final String name;
  private final Secret token;
  private Optional<Path> written = Optional.empty();
  private boolean closed;

  /**
   * @param folders the candidates for the token file's folder; the first one that can keep the file
   *     private is used
   * @param address the instance's address. The file is named after it, so the next start replaces a
   *     file that a killed process has left
   */
  GeneratedToken(List<Path> folders, String address) {
    byte[] random = new byte[TokenProof.TOKEN_BYTES];
    new SecureRandom().nextBytes(random);
    this.token = new Secret(HexFormat.of().formatHex(random));
    this.folders = List.copyOf(folders);
    this.name = ("millrace-" + address).replaceAll("[^\\w.]+", "-");
  }

  /**
   * Uses the state folder, or else a temporary folder that a container with a read-only root can
   * write to.
   */
  public static GeneratedToken of(Optional<Path> state, String address) {
    List<Path> folders = new ArrayList<>();
    state.ifPresent(folders::add);
    folders.add(Path.of(System.getProperty("java.io.tmpdir")));
    Optional.of(Path.of("/dev/shm")).filter(Files::isDirectory).ifPresent(folders::add);
    return new GeneratedToken(folders, address);
  }

  Secret token() {
    return token;
  }

  /**
   * Returns the token file, or empty if no folder can store it. Writes the file again if it is
   * missing or lacks the token, because operating systems delete old temporary files.
   */
  public synchronized Optional<Path> file() {
    written = written.filter(this::hasToken);
    for (Path folder : folders) {
      if (written.isEmpty() && !closed) {
        try {
          written = Optional.of(writeInto(folder.toAbsolutePath()));
        } catch (IOException | UnsupportedOperationException e) {
          LOG.debug("cannot write the token file into {}: {}", folder, e.toString());
        }
      }
    }
    return written;
  }

  private boolean hasToken(Path file) {
    return TokenProof.tokenIn(file).equals(Optional.of(token));
  }

  /** Always creates a new file: in a shared folder, another user may control an existing one. */
  private Path writeInto(Path folder) throws IOException {
    Files.createDirectories(folder);
    Path fresh =
        Files.createTempFile(
            folder,
            name + "-",
            TokenProof.FILE_SUFFIX,
            PosixFilePermissions.asFileAttribute(OWNER_ONLY));
    try {
      if (!OWNER_ONLY.containsAll(Files.getPosixFilePermissions(fresh))) {
        throw new IOException("the file system ignores permissions");
      }
      Files.writeString(fresh, token.reveal() + "\n");
    } catch (IOException e) {
      Files.deleteIfExists(fresh);
      throw e;
    }
    try {
      return Files.move(
          fresh, folder.resolve(name + TokenProof.FILE_SUFFIX), StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException nameIsTaken) {
      return fresh;
    }
  }

  /** Deletes the file, unless another instance has replaced it. */
  @Override
  public synchronized void close() {
    closed = true;
    try {
      if (written.isPresent() && hasToken(written.get())) {
        Files.delete(written.get());
      }
    } catch (IOException e) {
      LOG.debug("cannot delete the token file", e);
    }
  }
}
