package dev.millrace.targets.iceberg.storage;

import java.util.Map;
import java.util.function.Function;
import org.apache.iceberg.aws.s3.S3FileIOProperties;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.services.s3.DelegatingS3Client;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Request;

/**
 * Signs each request with the keys that its table has at that moment. A data file can be open for
 * longer than vended keys last.
 */
final class TableS3Client extends DelegatingS3Client {
  private final TableFileIO table;
  private final String location;

  TableS3Client(S3Client shared, TableFileIO table, String location) {
    super(shared);
    this.table = table;
    this.location = location;
  }

  @Override
  protected <T extends S3Request, R> R invokeOperation(T request, Function<T, R> operation) {
    StorageAccess access = table.access();
    try {
      return operation.apply(withKeys(request, access));
    } catch (S3Exception e) {
      // Catalogs need not say when keys expire, and the answer to a HEAD names no reason.
      if ((e.statusCode() != 400 && e.statusCode() != 403) || !table.hasVendedKeys(location)) {
        throw e;
      }
      return operation.apply(withKeys(request, table.renew(access)));
    }
  }

  @SuppressWarnings("unchecked") // A request's builder builds a request of the same class.
  private <T extends S3Request> T withKeys(T request, StorageAccess access) {
    Map<String, String> properties = access.propertiesFor(location);
    String id = properties.getOrDefault(S3FileIOProperties.ACCESS_KEY_ID, "");
    String secret = properties.getOrDefault(S3FileIOProperties.SECRET_ACCESS_KEY, "");
    String token = properties.getOrDefault(S3FileIOProperties.SESSION_TOKEN, "");
    if (id.isEmpty() || secret.isEmpty() || !AwsLogin.isDefault(properties)) {
      return request;
    }
    AwsCredentials keys =
        token.isEmpty()
            ? AwsBasicCredentials.create(id, secret)
            : AwsSessionCredentials.create(id, secret, token);
    AwsRequestOverrideConfiguration signing =
        request
            .overrideConfiguration()
            .map(AwsRequestOverrideConfiguration::toBuilder)
            .orElseGet(AwsRequestOverrideConfiguration::builder)
            .credentialsProvider(StaticCredentialsProvider.create(keys))
            .build();
    return (T) request.toBuilder().overrideConfiguration(signing).build();
  }

  @Override
  public void close() {
    // Other tables use the shared client.
  }
}
