package dev.millrace.http;

import dev.millrace.settings.Secret;
import io.javalin.http.Context;
import io.javalin.http.HandlerType;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Optional;
import java.util.Set;

/** Checks the token, which a request needs to change something or to read from documents. */
final class TokenGuard {
  private static final int UNAUTHORIZED = 401;
  private static final int FORBIDDEN = 403;
  private static final String SCHEME = "Bearer ";
  private static final Set<HandlerType> READING =
      Set.of(HandlerType.GET, HandlerType.HEAD, HandlerType.OPTIONS);

  private static final String WRONG_TOKEN =
      "the token is missing or wrong: use the HTTP_TOKEN of the running instance (header Authorization: Bearer TOKEN)";

  private TokenGuard() {}

  /** Decides what the answer to a request of the API may show. */
  static void disclose(Context context, ControlOptions control) {
    (hasToken(context, control) ? Disclosure.ALL : Disclosure.PUBLIC).applyTo(context);
  }

  /** Returns the error response to a request for a document or an {@code _id} without the token. */
  static ApiResponse documentRefusal(Context context, ControlOptions control) {
    if (control.token().get().isPresent()) {
      return unauthorized(context, WRONG_TOKEN);
    }
    return unauthorized(
        context,
        generatedFor(context, control)
            .flatMap(GeneratedToken::file)
            .map(
                "documents and their _ids require the token: send the content of %s (header Authorization: Bearer TOKEN), or run `millrace deadletters list`"
                    ::formatted)
            .orElse(
                "documents and their _ids require a token, but none is configured: set HTTP_TOKEN and restart Millrace, or run `millrace deadletters list`"));
  }

  /** Returns the error response to a change without the token, or else empty. */
  static Optional<ApiResponse> refusal(Context context, ControlOptions control) {
    if (READING.contains(context.method()) || hasToken(context, control)) {
      return Optional.empty();
    }
    if (control.token().get().isPresent()) {
      return Optional.of(unauthorized(context, WRONG_TOKEN));
    }
    Optional<GeneratedToken> generated = generatedFor(context, control);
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

  private static ApiResponse unauthorized(Context context, String message) {
    context.header("WWW-Authenticate", SCHEME.strip());
    return new ApiResponse(UNAUTHORIZED, "MR-HTTP-TOKEN", message);
  }

  private static boolean hasToken(Context context, ControlOptions control) {
    return control
        .token()
        .get()
        .or(() -> generatedFor(context, control).map(GeneratedToken::token))
        .filter(it -> hasToken(context, it))
        .isPresent();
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
