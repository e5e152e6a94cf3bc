package dev.millrace.cli.common;

import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.jar.Manifest;
import picocli.CommandLine.IVersionProvider;

/** Reads the version of Millrace from the manifest of the jar. */
public final class Version implements IVersionProvider {
  public static String number() {
    return Optional.ofNullable(Version.class.getPackage().getImplementationVersion())
        .orElse("development");
  }

  @Override
  public String[] getVersion() {
    return new String[] {"Millrace " + number() + commit()};
  }

  /**
   * The commit that the program was built from, in parentheses; empty if the build did not know it.
   */
  private static String commit() {
    try (InputStream manifest = Version.class.getResourceAsStream("/META-INF/MANIFEST.MF")) {
      String commit =
          manifest == null
              ? null
              : new Manifest(manifest).getMainAttributes().getValue("Implementation-Commit");
      return commit == null || commit.isBlank() ? "" : " (" + commit + ")";
    } catch (IOException e) {
      return "";
    }
  }
}
