package dev.millrace.http;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.condition.EnabledIf;

@EnabledIf("hasFirefox")
class FirefoxPageTest extends PageSuite {
  static boolean hasFirefox() {
    return Firefox.program().isPresent();
  }

  @Override
  Browser newBrowser(Path profile) throws IOException {
    return new Firefox(profile);
  }
}
