package dev.millrace.http;

import dev.millrace.settings.Secret;
import io.javalin.http.Context;
import io.javalin.http.HandlerType;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Optional;
import java.util.Set;

/** Requires the token for every request that can change something. */
final class WriteGuard {
  private static final int UNAUTHORIZED = 401;
  private static final int FORBIDDEN = 403;
  private static final String SCHEME = "Bearer ";
  private static final Set<HandlerType> READING =
      Set.of(HandlerType.GET, HandlerType.HEAD, HandlerType.OPTIONS);

  private WriteGuard() {}

  /** Returns the error response, or empty if the request is allowed. */
  static Optional<ApiResponse> refusal(Context context, ControlOptions control) {
    if (READING.contains(context.method())) {
      return Optional.empty();
    }
    Optional<Secret> token = control.token().get();
    if (token.isPresent()) {
      return refusalIfLacksToken(context, token.get());
    }
    Optional<GeneratedToken> generated = generatedFor(context, control);
    if (generated.filter(it -> hasToken(context, it.token())).isPresent()) {
      return Optional.empty();
    }
    String message =
        generated
            .flatMap(GeneratedToken::file)
            .map(
                "the HTTP API is read-only without the token in %s: run the command on the instance's machine as its user, or set HTTP_TOKEN and restart Millrace"
                    ::formatted)
            .orElse(
                "the HTTP API is read-only, because no token is configured: set HTTP_TOKEN and restart Millrace");
    boolean isWrong = generated.isPresent() && context.header("Authorization") != null;
    return Optional.of(
        new ApiResponse(
            FORBIDDEN,
            "MR-HTTP-READ-ONLY",
            isWrong ? "the token is wrong, and " + message : message));
  }

  /**
   * Returns the token that this instance generated for itself, if it may authorize this request.
   * That token must not reach another instance, so it applies only to direct requests to {@code
   * /api/}, never to those that are forwarded to the leader.
   */
  static Optional<GeneratedToken> generatedFor(Context context, ControlOptions control) {
    return control
        .generated()
        .filter(any ->
            context.path().startsWith("/api/") && context.header(ClusterRoutes.RELAYED) == null);
  }

  /** Returns an error response if the request lacks this token. */
  static Optional<ApiResponse> refusalIfLacksToken(Context context, Secret token) {
    if (hasToken(context, token)) {
      return Optional.empty();
    }
    context.header("WWW-Authenticate", SCHEME.strip());
    return Optional.of(
        new ApiResponse(
            UNAUTHORIZED,
            "MR-HTTP-TOKEN",
            "the token is missing or wrong: use the HTTP_TOKEN of the running instance (header Authorization: Bearer TOKEN)"));
  }

  private static boolean hasToken(Context context, Secret token) {
    String presented = Optional.ofNullable(context.header("Authorization")).orElse("");
    return presented.regionMatches(true, 0, SCHEME, 0, SCHEME.length())
        && same(presented.substring(SCHEME.length()).strip(), token);
  }

  /** Compares in constant time, so that the timing does not reveal the token. */
  private static boolean same(String presented, Secret token) {
    return MessageDigest.isEqual(
        presented.getBytes(StandardCharsets.UTF_8),
        token.reveal().getBytes(StandardCharsets.UTF_8));
  }
}
