package dev.millrace.targets.iceberg;

import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.stream.Stream;
import org.apache.avro.InvalidAvroMagicException;
import org.apache.iceberg.exceptions.AlreadyExistsException;
import org.apache.iceberg.exceptions.BadRequestException;
import org.apache.iceberg.exceptions.ForbiddenException;
import org.apache.iceberg.exceptions.NoSuchTableException;
import org.apache.iceberg.exceptions.NotAuthorizedException;
import org.apache.iceberg.exceptions.NotFoundException;
import org.apache.iceberg.exceptions.ValidationException;
import org.apache.parquet.io.ParquetDecodingException;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.s3.model.NoSuchBucketException;

/** Translates the exceptions of Iceberg, JDBC and S3. An unknown one is retried. */
final class IcebergFailures {
  private static final int LONGEST_REASON = 600;
  private static final int MOST_CAUSES = 10;

  private final CatalogSettings settings;

  IcebergFailures(CatalogSettings settings) {
    this.settings = settings;
  }

  static MillraceException retry(String message) {
    return Failure.transientFailure("MR-ICEBERG-UNAVAILABLE", message, null);
  }

  /** The error for a table's problem in a pipeline that cannot repair a suspension. */
  static MillraceException withoutSnapshots(String reason) {
    return Failure.fatal(
        TableException.CODE,
        reason
            + ". With `snapshot: never` Millrace takes no snapshot: undo the cause and run `millrace restart`, or set `snapshot: initial`");
  }

  /** The result has no cause, because a library's message can contain a secret. */
  MillraceException of(RuntimeException e) {
    if (e instanceof MillraceException known) {
      return known;
    }
    if (e instanceof TableException) {
      return Failure.fatal(TableException.CODE, reason(e));
    }
    if (causes(e).anyMatch(IcebergFailures::isRefusal)) {
      return Failure.fatal(
          "MR-ICEBERG-ACCESS",
          "Millrace has no access to %s or its files: %s. Check `sink.warehouse`, the credentials in `sink.catalog`, and their permissions"
              .formatted(settings.describe(), reason(e)));
    }
    return retry("cannot use %s or its files: %s".formatted(settings.describe(), reason(e)));
  }

  /**
   * Returns the reason for suspending a collection, after work on its table has failed.
   *
   * @throws RuntimeException if a retry can help or the other tables will fail too
   */
  String suspension(RuntimeException e, String table, boolean takesSnapshots) {
    if (e instanceof TableException) {
      return reason(e);
    }
    if (e instanceof NoSuchTableException) {
      return reason(TableException.missing(table));
    }
    // Without snapshots a suspension is final, so the pipeline waits for the permission instead.
    boolean isOfTable =
        isDamagedFile(e)
            || (isRejection(e) && (!(e instanceof ForbiddenException) || takesSnapshots));
    if (!isOfTable) {
      throw e instanceof MillraceException ? e : new IllegalStateException("table " + table, e);
    }
    return "table %s cannot be written: %s. Fix that, or drop the table to have it created again"
        .formatted(table, reason(e));
  }

  /** Whether the catalog works, but the same request would fail again. */
  private static boolean isRejection(RuntimeException e) {
    return e instanceof ForbiddenException
        || e instanceof BadRequestException
        || e instanceof ValidationException
        || e instanceof AlreadyExistsException
        || e instanceof NotFoundException
        || e instanceof IllegalArgumentException
        || e instanceof UnsupportedOperationException;
  }

  /** Parquet has no exception of its own for a missing footer. An I/O error below can pass. */
  private static boolean isDamagedFile(RuntimeException e) {
    return String.valueOf(e.getMessage()).contains("is not a Parquet file")
        || causes(e).anyMatch(InvalidAvroMagicException.class::isInstance)
        || (e instanceof ParquetDecodingException
            && causes(e).noneMatch(IOException.class::isInstance));
  }

  private static boolean isRefusal(Throwable e) {
    return e instanceof NotAuthorizedException
        || e instanceof ForbiddenException
        || e instanceof AccessDeniedException
        || e instanceof NoSuchBucketException
        || (e instanceof AwsServiceException aws && aws.statusCode() == 403)
        || (e instanceof SQLException sql
            && String.valueOf(sql.getSQLState()).matches("28...|42501"));
  }

  String reason(RuntimeException e) {
    StringJoiner all = new StringJoiner(": ");
    causes(e)
        .map(it -> Objects.requireNonNullElse(it.getMessage(), it.getClass().getSimpleName()))
        .map(it -> settings.redact(it).lines().findFirst().orElse(""))
        .filter(it -> !all.toString().contains(it))
        .forEachOrdered(all::add);
    return all.length() <= LONGEST_REASON
        ? all.toString()
        : all.toString().substring(0, LONGEST_REASON) + "…";
  }

  private static Stream<Throwable> causes(Throwable e) {
    List<Throwable> causes = new ArrayList<>();
    for (Throwable each = e; each != null && causes.size() < MOST_CAUSES; each = each.getCause()) {
      causes.add(each);
    }
    return causes.stream();
  }
}
