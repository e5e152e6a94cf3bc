package dev.millrace.cli.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.testing.Repository;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The scripts give Maven the folder that they find as JAVA_HOME, so it must be a real JDK. */
class FindJdkTest {
  @TempDir Path usr;

  /** The script acts like /usr/bin/java of macOS, but ends where that would start itself. */
  @ParameterizedTest
  @CsvSource({"bin, false", "bin, true", "shims, false"})
  void findsTheJdkThatAWrapperStarts(String folder, boolean isJavaHome) throws Exception {
    String jdk = System.getProperty("java.home");
    Path programs = Files.createDirectory(usr.resolve(folder));
    Path wrapper =
        Files.writeString(
            programs.resolve("java"),
            """
            #!/bin/sh
            echo "JAVA_HOME=$JAVA_HOME" >>"$HOME/calls"
            [ -z "$JAVA_HOME" ] && exec '%s/bin/java' "$@"
            """
                .formatted(jdk));
    Files.setPosixFilePermissions(wrapper, PosixFilePermissions.fromString("rwx------"));
    ProcessBuilder shell =
        new ProcessBuilder("bash", "-euo", "pipefail", "-c", ". .mvn/find-jdk.sh; find_jdk")
            .directory(Repository.root().toFile())
            .redirectErrorStream(true);
    shell.environment().clear();
    shell.environment().put("PATH", programs + ":" + System.getenv("PATH"));
    shell.environment().put("HOME", usr.toString());
    if (isJavaHome) {
      shell.environment().put("JAVA_HOME", usr.toString());
    }

    String found = new String(shell.start().getInputStream().readAllBytes(), UTF_8);

    assertThat(found).isEqualTo(jdk + "\n");
    assertThat(usr.resolve("calls")).hasContent("JAVA_HOME=");
  }
}
