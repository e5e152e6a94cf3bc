package dev.millrace.http;

import dev.millrace.testing.SystemTest;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirDeletionStrategy.IgnoreFailures;

/** The web page, in a real browser. The groups are nested here so that they share one browser. */
@SystemTest
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class PageSuite {
  private Browser shared;

  abstract Browser newBrowser(Path profile) throws IOException;

  /** A process of the browser that is ending can still write into the profile. */
  @BeforeAll
  void startBrowser(@TempDir(deletionStrategy = IgnoreFailures.class) Path profile)
      throws IOException {
    shared = newBrowser(profile);
  }

  @AfterAll
  void stopBrowser() {
    shared.close();
  }

  @Nested
  class States extends PageStateCases {
    States() {
      super(shared);
    }
  }

  @Nested
  class Alerts extends PageAlertCases {
    Alerts() {
      super(shared);
    }
  }

  @Nested
  class Answers extends PageAnswerCases {
    Answers() {
      super(shared);
    }
  }

  @Nested
  class Tokens extends PageTokenCases {
    Tokens() {
      super(shared);
    }
  }

  @Nested
  class DeadLetters extends PageDeadLetterCases {
    DeadLetters() {
      super(shared);
    }
  }

  @Nested
  class Details extends PageDetailCases {
    Details() {
      super(shared);
    }
  }

  @Nested
  class Layout extends PageLayoutCases {
    Layout() {
      super(shared);
    }
  }
}
