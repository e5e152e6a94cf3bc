package dev.millrace.cli.verify;

import dev.millrace.cli.common.Console;
import dev.millrace.config.MillraceConfig;
import dev.millrace.model.Namespace;
import java.util.List;
import org.bson.BsonValue;

/** A pipeline that runs in this process, to repair rows while no instance runs it. */
public interface LocalPipeline extends AutoCloseable {

  /** Starts the only pipeline of a configuration. */
  interface Starter {
    LocalPipeline start(MillraceConfig config, boolean hasAddresses, Console console);
  }

  /** Waits until the target has all changes up to the start, and no snapshot is pending. */
  void settle();

  /** Delivers these documents again, and waits until the target has stored them. */
  void refresh(Namespace collection, List<BsonValue> ids);

  @Override
  void close();
}
