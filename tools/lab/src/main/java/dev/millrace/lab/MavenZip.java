package dev.millrace.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** A server or a plugin in a Maven repository, pinned by version and content. */
record MavenZip(String group, String artifact, String version, String sha256)
    implements PinnedPackage {
  /** It has logins, but lacks {@code GET /}, API keys, and most analyzers. */
  static final MavenZip ELASTICSEARCH =
      new MavenZip(
          "org.elasticsearch.distribution.integ-test-zip",
          "elasticsearch",
          "8.19.21",
          "215d5f3dbf0609a149f6218a9e47b6ae2df34ebbff3c5754e35f15a5e5393c8a");

  /** It lacks native libraries, so only its engine {@code lucene} works. */
  static final MavenZip OPENSEARCH_KNN =
      new MavenZip(
          "org.opensearch.plugin",
          "opensearch-knn",
          CondaPackage.OPENSEARCH.version() + ".0",
          "99fdf3ac9ef95974e276298b83a58532bf21ba13bd5fd96a4b59465b7e613309");

  @Override
  public String requirement() {
    return String.join(":", group, artifact, version, "zip");
  }

  @Override
  public String fileName() {
    return artifact + "-" + version;
  }

  @Override
  public String binary() {
    return fileName() + "/bin/" + artifact;
  }

  @Override
  public void unpack(Path file, Path folder) throws IOException {
    extract(file, folder);
    Files.setPosixFilePermissions(
        folder.resolve(binary()), PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  /** Downloads a plugin, and unpacks it in a server's folder of plugins. */
  void installIn(Path plugins, Path maven) throws IOException {
    Path folder = Files.createDirectories(plugins.resolve(artifact));
    MavenJar.download(this, maven, folder);
    Path file = folder.resolve(fileName() + ".zip");
    try {
      PackageCache.verify(this, file);
      extract(file, folder);
    } finally {
      Files.delete(file);
    }
  }

  private static void extract(Path file, Path folder) throws IOException {
    try (ZipFile zip = new ZipFile(file.toFile())) {
      for (ZipEntry entry : zip.stream().toList()) {
        Path target = folder.resolve(entry.getName());
        Files.createDirectories(entry.isDirectory() ? target : target.getParent());
        if (!entry.isDirectory()) {
          Files.copy(zip.getInputStream(entry), target);
        }
      }
    }
  }
}
