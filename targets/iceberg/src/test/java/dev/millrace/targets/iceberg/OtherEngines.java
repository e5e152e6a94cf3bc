package dev.millrace.targets.iceberg;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.Binaries;
import dev.millrace.lab.MavenJars;
import dev.millrace.lab.PythonProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Runs the scripts in the tests' resources, which use other programs on Millrace's tables. */
final class OtherEngines implements AutoCloseable {
  static final PythonProgram READERS =
      new PythonProgram(
          "pyiceberg",
          "0.12.0",
          List.of("pyiceberg[pyarrow,sql-sqlite]", "chdb==4.6.0", "duckdb==2.0.1"),
          "python");

  /** Its minor version must be that of Iceberg's runtime in {@link #SPARK_JARS}. */
  static final PythonProgram SPARK = new PythonProgram("pyspark", "4.1.4", List.of(), "python");

  private static final MavenJars SPARK_JARS =
      new MavenJars(
          "iceberg-spark",
          List.of(
              "org.apache.iceberg:iceberg-spark-runtime-4.1_2.13:1.12.0",
              "org.apache.iceberg:iceberg-aws-bundle:1.12.0",
              "org.xerial:sqlite-jdbc:3.54.1.0"),
          "07a8017cb506c4291560f6fbd9ec52d15fd5d39cb99b5dabeef2e50f07fd0124");

  private final Path folder;
  private final List<Process> started = new ArrayList<>();

  OtherEngines(Path folder) {
    this.folder = folder;
  }

  static String sparkJars() throws IOException {
    return Binaries.system().mavenJars(SPARK_JARS).toString();
  }

  Process start(PythonProgram environment, String script, String... arguments) throws IOException {
    Path python = Binaries.system().python(environment);
    ProcessBuilder builder =
        new ProcessBuilder(
                python.toString(),
                "-B",
                Path.of("src/test/resources", script).toAbsolutePath().toString())
            .directory(folder.toFile())
            .redirectError(folder.resolve("python.log").toFile());
    builder.command().addAll(List.of(arguments));
    // The libraries get all that they would otherwise ask a metadata service for.
    builder
        .environment()
        .putAll(
            Map.of(
                "AWS_EC2_METADATA_DISABLED",
                "true",
                "AWS_REGION",
                "us-east-1",
                "AWS_REQUEST_CHECKSUM_CALCULATION",
                "WHEN_REQUIRED",
                "SPARK_LOCAL_IP",
                "127.0.0.1",
                "PYSPARK_PYTHON",
                python.toString()));
    // Spark's Hadoop calls Subject.getSubject, which JDK 25 refuses.
    builder.environment().put("JAVA_HOME", Binaries.system().jdk21().toString());
    Process process = builder.start();
    started.add(process);
    return process;
  }

  void assertSuccess(Process process) throws Exception {
    assertThat(process.waitFor()).as("%s", Files.readString(folder.resolve("python.log"))).isZero();
  }

  @Override
  public void close() {
    started.forEach(Process::destroyForcibly);
  }
}
