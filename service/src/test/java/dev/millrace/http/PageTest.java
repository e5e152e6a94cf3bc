package dev.millrace.http;

import dev.millrace.testing.SystemTest;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirDeletionStrategy.IgnoreFailures;

/** The web page, in a real browser. The groups are nested here so that they share one browser. */
@EnabledIf("hasBrowser")
@SystemTest
class PageTest {
  private static Browser browser;

  static boolean hasBrowser() {
    return Browser.program().isPresent();
  }

  /** A process of the browser that is ending can still write into the profile. */
  @BeforeAll
  static void startBrowser(@TempDir(deletionStrategy = IgnoreFailures.class) Path profile)
      throws Exception {
    browser = new Browser(profile, 1100, 900);
    browser.timeZone("Asia/Kolkata");
  }

  @AfterAll
  static void stopBrowser() {
    browser.close();
  }

  @Nested
  class States extends PageStateCases {
    States() {
      super(PageTest.browser);
    }
  }

  @Nested
  class DeadLetters extends PageDeadLetterCases {
    DeadLetters() {
      super(PageTest.browser);
    }
  }

  @Nested
  class Details extends PageDetailCases {
    Details() {
      super(PageTest.browser);
    }
  }

  @Nested
  class Layout extends PageLayoutCases {
    Layout() {
      super(PageTest.browser);
    }
  }
}
