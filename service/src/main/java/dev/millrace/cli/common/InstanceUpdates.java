package dev.millrace.cli.common;

import dev.millrace.api.ApiRequest;
import dev.millrace.client.RunningInstance;
import dev.millrace.config.HttpConfig;
import dev.millrace.config.MillraceConfig;
import dev.millrace.model.MillraceException;
import dev.millrace.verify.record.VerifyRecord;
import dev.millrace.verify.record.VerifyRecordJson;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the instance of a configuration know what a command has found or changed, so that its
 * verdict agrees with the command. The command has done its work by then, so nothing here fails it.
 */
public final class InstanceUpdates {
  private static final Logger LOG = LoggerFactory.getLogger(InstanceUpdates.class);

  private InstanceUpdates() {}

  /** Call it after a change of the records of a pipeline that does not run. */
  public static void recordsChanged(HttpConfig http) {
    try {
      RunningInstance.quick(http).leading().pipelinesWithRecords(Optional.empty());
    } catch (MillraceException e) {
      LOG.debug("cannot ask the instance to read the records again", e);
    }
  }

  /**
   * Wakes the instance that runs a pipeline, after a request for a retype was stored in its target.
   *
   * @param ownerAddress of the owner that {@link PipelineOwners#running} has returned
   */
  public static void retypeRequested(String ownerAddress, HttpConfig http) {
    try {
      RunningInstance.patient(ownerAddress, http).reviewTypes();
    } catch (MillraceException e) {
      LOG.debug("cannot ask the instance to review the types of columns", e);
    }
  }

  /** Returns why the instance has refused the result; empty also if no instance runs. */
  public static Optional<String> verified(
      MillraceConfig config, String pipeline, VerifyRecord result) {
    try {
      if (InstanceSearch.of(config).quicklyAtPort() instanceof InstanceSearch.Result.Own own
          && !own.outdated().contains(pipeline)) {
        return own.leader()
            .ask(
                Instances.path(pipeline, "verified"),
                new ApiRequest.Verified(VerifyRecordJson.write(result)),
                config.http().token())
            .filter(RunningInstance.Response::isRefusal)
            .map(RunningInstance.Response::code);
      }
      return Optional.empty();
    } catch (MillraceException e) {
      return Optional.of(e.failure().code());
    }
  }
}
