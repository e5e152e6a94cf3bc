package dev.millrace.lab;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/**
 * One build of a conda-forge package, for Linux on x86-64. A lock file in the resource folder
 * {@code conda} pins it and its libraries by checksum; {@code conda_install.py} writes such a file.
 *
 * @param title its name in messages
 */
record CondaPackage(String name, String title, String version, String build) {
  static final CondaPackage SEAWEEDFS =
      new CondaPackage("seaweedfs", "SeaweedFS", "4.18", "hfc2019e_0");

  static final CondaPackage OPENSEARCH =
      new CondaPackage("opensearch", "OpenSearch", "3.5.0", "hd8ed1ab_0");

  static final CondaPackage JDK_21 =
      new CondaPackage("openjdk", "OpenJDK", "21.0.10", "ha668962_0");

  static final CondaPackage GO = new CondaPackage("go", "Go", "1.26.3", "h1a1113d_0");

  /** Its lock file also has pgvector and PostGIS. */
  static final CondaPackage POSTGRES_18 =
      new CondaPackage("postgresql", "PostgreSQL", "18.6", "hcb5e64f_3");

  /** A library that installs conda packages, so that users need no conda. */
  private static final String INSTALLER = "py-rattler==0.30.2";

  private static final String SCRIPT = "conda_install.py";
  private static final int WRONG_CHECKSUM_STATUS = 3;

  /** One of its programs, from the cache or else installed into it. */
  Path program(Host host, String program) throws IOException {
    host.requirePinnedPlatform();
    return host.cache()
        .installed(
            fullName(),
            "bin/" + program,
            "fetching " + title + " " + version + " from conda-forge",
            folder -> install(host.tool("python3").toString(), folder));
  }

  private String fullName() {
    return name + "-" + version + "-" + build;
  }

  private static String extract(String resource, Path file) throws IOException {
    try (InputStream text = CondaPackage.class.getResourceAsStream(resource)) {
      Files.copy(Objects.requireNonNull(text, resource), file);
    }
    return file.toString();
  }

  private void install(String python, Path folder) throws IOException {
    // Python finds the installer because it lies beside the script.
    Path work = folder.resolve("installer");
    Processes.run(
            List.of(
                python,
                "-m",
                "pip",
                "install",
                "--quiet",
                "--no-input",
                "--no-compile",
                "--disable-pip-version-check",
                "--only-binary=:all:",
                "--target",
                work.toString(),
                INSTALLER),
            PackageCache.FETCH_DEADLINE)
        .requireSuccess("pip, which installs " + INSTALLER + ",");
    String script = extract(SCRIPT, work.resolve(SCRIPT));
    String lock = extract("conda/" + fullName() + ".sha256", work.resolve("lock"));
    Processes.Result result =
        Processes.run(
            List.of(python, script, "install", lock, folder.toString()),
            PackageCache.FETCH_DEADLINE);
    if (result.status() == WRONG_CHECKSUM_STATUS) {
      throw new ServerUnavailable(
          ServerUnavailable.WRONG_CHECKSUM,
          "A package for %s %s has another SHA-256 than expected (%s). Find out why your package index serves another file."
              .formatted(title, version, result.lastLine()));
    }
    result.requireSuccess("the download from conda-forge");
    Folders.delete(work);
  }
}
