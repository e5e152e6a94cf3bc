package dev.millrace.targets.iceberg.catalog;

import dev.millrace.targets.iceberg.settings.CatalogSettings;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.apache.iceberg.rest.HTTPHeaders;
import org.apache.iceberg.rest.HTTPRequest;
import org.apache.iceberg.rest.ImmutableHTTPRequest;
import org.apache.iceberg.rest.auth.AuthSession;
import org.apache.iceberg.rest.responses.ErrorResponse;

/**
 * Asks a REST catalog for access to the files of its tables. The specification lets a catalog
 * ignore that, but Polaris refuses the whole request if it cannot comply. Millrace then asks for
 * less.
 */
final class AccessDelegation {
  private static final String HEADER = "X-Iceberg-Access-Delegation";
  private static final List<String> HEADER_VALUES =
      List.of("vended-credentials,remote-signing", "vended-credentials");
  private static final Pattern REFUSAL = Pattern.compile("(?i)delegation|vend(ed|ing)");
  private static final Pattern USERS_CHOICE =
      Pattern.compile(
          "(?i)header\\."
              + HEADER
              + "|s3\\.access-key-id|client\\.(factory|credentials-provider|assume-role\\.arn)"
              + "|gcs\\.oauth2\\.token|adls\\.(sas-token|auth|token).*");

  private final boolean hasAccess;

  /**
   * How many header values the catalog has refused, by request path: privileges differ from table
   * to table.
   */
  private final Map<String, Integer> refusals = new ConcurrentHashMap<>();

  AccessDelegation(CatalogSettings settings) {
    // In AWS, the keys that sign the catalog's requests serve for the files too.
    hasAccess =
        settings.folder().isPresent()
            || settings.vendor().isAws()
            || settings.connection().properties().keySet().stream()
                .anyMatch(USERS_CHOICE.asMatchPredicate());
  }

  /**
   * The index of the header value to send for this path. Past the last value, no header is sent.
   */
  int level(String path) {
    return hasAccess ? HEADER_VALUES.size() : refusals.getOrDefault(path, 0);
  }

  /**
   * Returns whether the catalog refuses the header value of this level. If so, the next request
   * uses the next level.
   */
  boolean lowerAfter(ErrorResponse answer, String path, int asked) {
    boolean isRefusal =
        asked < HEADER_VALUES.size()
            && (answer.code() == 400 || answer.code() == 403)
            && REFUSAL.matcher(String.valueOf(answer.message())).find();
    if (isRefusal) {
      refusals.merge(path, asked + 1, Math::max);
    }
    return isRefusal;
  }

  /** Forgets the refusals for a path, after a request has failed even with less delegation. */
  void reset(String path) {
    refusals.remove(path);
  }

  /** Adds the header before the session signs a request. */
  AuthSession around(AuthSession session) {
    return new AuthSession() {
      @Override
      public HTTPRequest authenticate(HTTPRequest request) {
        return session.authenticate(withHeader(request));
      }

      @Override
      public void close() {
        session.close();
      }
    };
  }

  private HTTPRequest withHeader(HTTPRequest request) {
    int asked = level(request.path());
    return asked >= HEADER_VALUES.size()
        ? request
        : ImmutableHTTPRequest.builder()
            .from(request)
            .headers(
                request
                    .headers()
                    .putIfAbsent(HTTPHeaders.of(Map.of(HEADER, HEADER_VALUES.get(asked)))))
            .build();
  }
}
