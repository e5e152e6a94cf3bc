package dev.millrace.testing;

import dev.millrace.lab.TemporaryFolders;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDirFactory;

/** Puts each {@code @TempDir} where the servers of tests have their files. */
public final class TempDirs implements TempDirFactory {
  @Override
  public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext test)
      throws IOException {
    return TemporaryFolders.create("junit-");
  }
}
