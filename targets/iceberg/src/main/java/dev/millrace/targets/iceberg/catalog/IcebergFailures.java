package dev.millrace.targets.iceberg.catalog;

import dev.millrace.internal.NativeLibraries;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.sink.internal.Diagnosis;
import dev.millrace.sink.internal.sweep.SweepCheck;
import dev.millrace.targets.iceberg.settings.CatalogSettings;
import dev.millrace.targets.iceberg.storage.CheckedFileIO;
import dev.millrace.targets.iceberg.storage.StorageClients;
import dev.millrace.targets.iceberg.table.TableException;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.file.AccessDeniedException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.avro.InvalidAvroMagicException;
import org.apache.iceberg.exceptions.BadRequestException;
import org.apache.iceberg.exceptions.CommitFailedException;
import org.apache.iceberg.exceptions.ForbiddenException;
import org.apache.iceberg.exceptions.NoSuchWarehouseException;
import org.apache.iceberg.exceptions.NotAuthorizedException;
import org.apache.iceberg.rest.responses.ErrorResponse;
import org.apache.parquet.io.ParquetDecodingException;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.services.s3.model.NoSuchBucketException;

/** Translates the exceptions of Iceberg, JDBC and AWS. An unknown one is retried. */
public final class IcebergFailures {

  private static final int MAX_REASON_LENGTH = 600;
  private static final int MAX_CAUSES = 10;

  /** AWS Glue throttles with status 400, so only the words show it. */
  private static final Pattern THROTTLING =
      Pattern.compile("(?i)ThrottlingException|rate exceeded|rate limit|too many requests");

  /** Glue refuses with status 400. */
  private static final Pattern AWS_REFUSAL =
      Pattern.compile("(AccessDenied|UnrecognizedClient|InvalidSignature)Exception");

  /** What STS or single sign-on has answered, within the SDK's list of sources. */
  private static final Pattern AWS_LOGIN_REFUSAL =
      Pattern.compile("(?<=\\): )[^()]+(?=\\(Service: S)");

  private static final Pattern OAUTH_REFUSAL =
      Pattern.compile("invalid_(scope|grant)|unauthorized_client");

  private final CatalogSettings settings;

  IcebergFailures(CatalogSettings settings) {
    this.settings = settings;
  }

  public static MillraceException retry(String message) {
    return Failure.transientFailure("MR-ICEBERG-UNAVAILABLE", message, null);
  }

  public static MillraceException closed() {
    return retry("the connection to Iceberg was closed");
  }

  /** The error for a table's problem in a pipeline that cannot repair a suspension. */
  public static MillraceException withoutSnapshots(String reason) {
    return Failure.fatal(
        TableException.CODE,
        reason
            + ". With `snapshot: never` Millrace takes no snapshot: undo the cause and run `millrace restart`, or set `snapshot: initial`");
  }

  /** The result has no cause, because a library's message can contain a secret. */
  public MillraceException of(RuntimeException e) {
    if (e instanceof MillraceException known) {
      return known;
    }
    if (e.getCause() instanceof MillraceException known
        && known.failure().code().equals(StorageClients.UNSUPPORTED)) {
      return known;
    }
    if (NativeLibraries.isCauseOf(e)) {
      return NativeLibraries.failure(e);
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
    return retry(
        "cannot use %s or its files: %s"
            .formatted(settings.describe(), missingAwsSetting(e).orElseGet(() -> reason(e))));
  }

  /** The SDK's own message lists each place where it has looked, on more than a screen. */
  private static Optional<String> missingAwsSetting(RuntimeException e) {
    String message =
        causes(e)
            .filter(SdkClientException.class::isInstance)
            .map(Throwable::getMessage)
            .collect(Collectors.joining());
    if (message.startsWith("Unable to load region")) {
      return Optional.of(
          "no AWS region is set. Set AWS_REGION, or `client.region` in `sink.catalog`, and `rest.signing-region` for SigV4");
    }
    if (!message.startsWith("Unable to load credentials")) {
      return Optional.empty();
    }
    String refusal =
        AWS_LOGIN_REFUSAL
            .matcher(message)
            .results()
            .map(it -> " (" + it.group().strip() + ")")
            .findFirst()
            .orElse("");
    return Optional.of(
        "Millrace has found no valid AWS keys%s. Give its machine or pod a role, set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or set AWS_PROFILE and run `aws sso login`"
            .formatted(refusal));
  }

  /**
   * Classifies an error in the work on a collection's table. A refused request does not prove that
   * the table is the cause: even a 403 can come from an expired login.
   */
  public static Diagnosis diagnose(RuntimeException e, Namespace collection) {
    if (causes(e).anyMatch(IcebergFailures::isOverload) || isConflict(e)) {
      return Diagnosis.PASSING;
    }
    if (SweepCheck.isSourceError(e) || causes(e).anyMatch(IcebergFailures::isDisconnection)) {
      return Diagnosis.DISCONNECTED;
    }
    return e instanceof TableException || isDamagedFile(e) || isNotOffered(e)
        ? Diagnosis.REJECTED
        : new Diagnosis.Unexplained(collection);
  }

  /**
   * Whether a REST error comes from overload or a gateway, and so says nothing about a table.
   *
   * @param hasBody whether the catalog would name the type of the error, unlike a gateway
   */
  static boolean isTransient(ErrorResponse answer, boolean hasBody) {
    return switch (answer.code()) {
      case 408, 419, 429, 502, 503, 504 -> true;
      case 404 -> hasBody && answer.type() == null;
      case 409 -> false;
      default -> THROTTLING.matcher(answer.type() + " " + answer.message()).find();
    };
  }

  static boolean isExpiredLogin(ErrorResponse answer) {
    return answer.code() == 401
        || answer.code() == 419
        || (answer.code() == 403 && String.valueOf(answer.message()).contains("expired"));
  }

  /** Whether another commit was faster. */
  public static boolean isConflict(RuntimeException e) {
    return causes(e).anyMatch(CommitFailedException.class::isInstance);
  }

  static boolean isTimeout(RuntimeException e) {
    return causes(e).anyMatch(SocketTimeoutException.class::isInstance);
  }

  /** Whether the catalog lacks the operation, according to its answer or its list of endpoints. */
  static boolean isNotOffered(RuntimeException e) {
    return e instanceof CatalogClient.NotOfferedException
        || (e instanceof UnsupportedOperationException
            && String.valueOf(e.getMessage()).contains("does not support endpoint"));
  }

  private static boolean isOverload(Throwable e) {
    return e instanceof CatalogClient.UnavailableException
        || (e instanceof AwsServiceException aws
            && (aws.isThrottlingException() || aws.statusCode() >= 500));
  }

  /**
   * Whether the error concerns the connection. Each SQL error does, because a JDBC catalog lists
   * all Iceberg tables in one SQL table.
   */
  private static boolean isDisconnection(Throwable e) {
    boolean isOfOneFile =
        e instanceof AccessDeniedException
            || causes(e).anyMatch(AwsServiceException.class::isInstance)
            || e instanceof InvalidAvroMagicException
            || e instanceof CheckedFileIO.ShortFileException;
    return e instanceof MillraceException
        || e instanceof NotAuthorizedException
        || e instanceof InterruptedException
        || e instanceof SQLException
        || e instanceof SdkClientException
        || (e instanceof IOException && !isOfOneFile);
  }

  /** The reason for suspending a collection whose table has this error. */
  String suspension(RuntimeException e, String table) {
    return e instanceof TableException
        ? reason(e)
        : "table %s cannot be written: %s. Fix that, or drop the table to have it created again"
            .formatted(table, reason(e));
  }

  /**
   * Parquet reports a missing footer only by its message. A decoding error that an I/O error caused
   * is no damage.
   */
  private static boolean isDamagedFile(RuntimeException e) {
    return String.valueOf(e.getMessage()).contains("is not a Parquet file")
        || causes(e).anyMatch(InvalidAvroMagicException.class::isInstance)
        || (e instanceof ParquetDecodingException
            && causes(e)
                .noneMatch(it -> it instanceof IOException || it instanceof AwsServiceException));
  }

  private static boolean isRefusal(Throwable e) {
    return e instanceof NotAuthorizedException
        || e instanceof ForbiddenException
        || e instanceof AccessDeniedException
        || e instanceof NoSuchBucketException
        || e instanceof NoSuchWarehouseException
        || (e instanceof BadRequestException
            && OAUTH_REFUSAL.matcher(String.valueOf(e.getMessage())).find())
        || (e instanceof AwsServiceException aws
            && !aws.isThrottlingException()
            && isAwsRefusal(aws))
        || (e instanceof SQLException sql
            && String.valueOf(sql.getSQLState()).matches("28...|42501"));
  }

  private static boolean isAwsRefusal(AwsServiceException e) {
    return e.statusCode() == 403
        || (e.awsErrorDetails() != null
            && AWS_REFUSAL.matcher(String.valueOf(e.awsErrorDetails().errorCode())).matches());
  }

  public String reason(RuntimeException e) {
    StringJoiner all = new StringJoiner(": ");
    causes(e)
        .map(IcebergFailures::message)
        .map(it -> settings.redact(it).lines().findFirst().orElse(""))
        .filter(it -> !all.toString().contains(it))
        .forEachOrdered(all::add);
    return all.length() <= MAX_REASON_LENGTH
        ? all.toString()
        : all.toString().substring(0, MAX_REASON_LENGTH) + "…";
  }

  private static String message(Throwable e) {
    // The library's words read like a task for the user.
    if (e instanceof CommitFailedException
        && "Table metadata refresh is required".equals(e.getMessage())) {
      return "another commit, or a repeated request, reached the table while Millrace was changing its columns. The next attempt loads the table again";
    }
    return Objects.requireNonNullElse(e.getMessage(), e.getClass().getSimpleName());
  }

  private static Stream<Throwable> causes(Throwable e) {
    List<Throwable> causes = new ArrayList<>();
    for (Throwable each = e; each != null && causes.size() < MAX_CAUSES; each = each.getCause()) {
      causes.add(each);
    }
    return causes.stream();
  }
}
