package dev.millrace.targets.iceberg.storage;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.iceberg.aws.AwsClientProperties;
import org.apache.iceberg.aws.AwsProperties;
import org.apache.iceberg.util.PropertyUtil;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.profiles.ProfileFileSupplier;

/**
 * Gives all AWS clients of the process one source of keys for each login. The library would create
 * a source for each client and each signed request, and each source would ask STS. Public, because
 * the library loads it by name.
 */
public final class AwsLogin implements AwsCredentialsProvider {
  static final String PROVIDER = AwsClientProperties.CLIENT_CREDENTIALS_PROVIDER;

  private static final String LOGIN = "login.";
  private static final String ROLE_FACTORY = "org.apache.iceberg.aws.AssumeRoleAwsClientFactory";
  private static final Map<Map<String, String>, AwsLogin> LOGINS = new ConcurrentHashMap<>();

  /** Wrapped, because an AWS client would close this shared provider when the client closes. */
  private final AwsCredentialsProvider source;

  private AwsLogin(Map<String, String> login) {
    // Tools rewrite the files in ~/.aws when they renew keys. This supplier reads them again.
    source =
        login.keySet().stream().allMatch(it -> it.startsWith("http-client."))
            ? DefaultCredentialsProvider.builder()
                .profileFile(ProfileFileSupplier.defaultSupplier())
                .build()
            : new AwsProperties(login).restCredentialsProvider();
  }

  /**
   * Changes a catalog's properties so that its clients use this class, unless the user has named
   * another.
   *
   * @param withS3Keys whether the keys for S3 are those of the catalog too
   */
  public static void share(Map<String, String> properties, boolean withS3Keys) {
    if (properties.containsKey(PROVIDER)
        || !properties
            .getOrDefault(AwsProperties.CLIENT_FACTORY, ROLE_FACTORY)
            .equals(ROLE_FACTORY)) {
      return;
    }
    String roleRegion = properties.get(AwsProperties.CLIENT_ASSUME_ROLE_REGION);
    if (roleRegion != null && properties.remove(AwsProperties.CLIENT_FACTORY) != null) {
      properties.put(AwsClientProperties.CLIENT_REGION, roleRegion);
    }
    Map.copyOf(properties)
        .forEach((key, value) -> {
          if (key.matches("client\\.assume-role\\..*|http-client\\.(type|proxy.*)")) {
            properties.put(PROVIDER + "." + LOGIN + key, value);
          } else if (withS3Keys && StorageAccess.isS3Key(key)) {
            properties.put(PROVIDER + "." + LOGIN + key.replace("s3.", "rest."), value);
          }
        });
    properties.put(PROVIDER, AwsLogin.class.getName());
  }

  /** Whether the user has left the choice of keys for S3 to Millrace. */
  static boolean isDefault(Map<String, String> properties) {
    return AwsLogin.class.getName().equals(properties.get(PROVIDER))
        && !properties.containsKey(AwsProperties.CLIENT_ASSUME_ROLE_ARN);
  }

  /** The library calls it with the properties below {@link #PROVIDER}. */
  public static AwsLogin create(Map<String, String> properties) {
    return LOGINS.computeIfAbsent(
        PropertyUtil.propertiesWithPrefix(properties, LOGIN), AwsLogin::new);
  }

  /** One thread at a time, so that all use the keys that the first has fetched. */
  @Override
  public synchronized AwsCredentials resolveCredentials() {
    return source.resolveCredentials();
  }
}
