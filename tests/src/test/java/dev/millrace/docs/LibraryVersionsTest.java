package dev.millrace.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.testing.Repository;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** If a page names the version of a library, an update of that library must change the page too. */
class LibraryVersionsTest {
  @Test
  void theStorageBundlesHaveTheVersionOfIceberg() {
    assertThat(versions("targets/iceberg/README.md", "-bundle-"))
        .isEqualTo(versions("targets/iceberg/pom.xml", "<iceberg.version>"));
  }

  @Test
  void theReplacedConnectorsHaveTheVersionsThatTheTestsRun() {
    assertThat(versions("connect/docs/FROM_DEBEZIUM.md", "Debezium\\s"))
        .isEqualTo(testedVersions("debezium-connector-mongodb"));
    assertThat(versions("connect/docs/FROM_MONGO_KAFKA.md", "mongo-kafka\\s"))
        .isEqualTo(testedVersions("mongo-kafka-connect"));
  }

  private static List<String> testedVersions(String artifact) {
    return versions("connect/pom.xml", artifact + "</artifactId>\\s*<version>");
  }

  /**
   * Returns the different versions that follow this pattern in the file, and fails if there is
   * none.
   */
  private static List<String> versions(String file, String before) {
    List<String> found =
        Pattern.compile(before + "(\\d+\\.\\d+\\.\\d+)")
            .matcher(Repository.read(Repository.root().resolve(file)))
            .results()
            .map(it -> it.group(1))
            .distinct()
            .toList();
    assertThat(found).as("versions after %s in %s", before, file).isNotEmpty();
    return found;
  }
}
