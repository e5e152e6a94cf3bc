package dev.millrace.http;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.condition.EnabledIf;

@EnabledIf("hasChromium")
class ChromiumPageTest extends PageSuite {
  static boolean hasChromium() {
    return Chromium.program().isPresent();
  }

  @Override
  Browser newBrowser(Path profile) throws IOException {
    return new Chromium(profile);
  }
}
