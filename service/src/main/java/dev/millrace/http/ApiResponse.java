package dev.millrace.http;

import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import java.util.Set;
import java.util.concurrent.CompletionException;

/**
 * The response to a request that changes something, or to one that has failed.
 *
 * @param code the error code; empty on success
 */
record ApiResponse(int status, String code, String message) {
  private static final int DONE = 200;
  private static final int ACCEPTED = 202;
  private static final int BAD_REQUEST = 400;
  private static final int NOT_FOUND = 404;
  private static final int CONFLICT = 409;
  private static final int INTERNAL_ERROR = 500;
  private static final int UNAVAILABLE = 503;

  /** The error codes that mean a mistake of the client (status 400). */
  private static final Set<String> CLIENT_ERRORS =
      Set.of(RequestBody.CODE, "MR-CONFIG", "MR-COLLECTION-UNKNOWN");

  static ApiResponse done(String message) {
    return new ApiResponse(DONE, "", message);
  }

  static ApiResponse accepted() {
    return new ApiResponse(
        ACCEPTED,
        "",
        "accepted, but not saved yet: `millrace status` shows when it takes effect; if Millrace stops before that, repeat the request");
  }

  static ApiResponse targetHasNotAnswered() {
    return new ApiResponse(ACCEPTED, "", "the target has not answered yet: repeat the request");
  }

  static ApiResponse unknownRequest() {
    return new ApiResponse(
        NOT_FOUND,
        RequestBody.CODE,
        "this instance does not know the request, for example because it was restarted: send the request again");
  }

  static ApiResponse noPipeline(String name) {
    return new ApiResponse(NOT_FOUND, "MR-PIPELINE", "there is no pipeline named " + name);
  }

  ApiResponse as(Disclosure shown) {
    return new ApiResponse(status, code, shown.message(code, message));
  }

  static ApiResponse of(Throwable thrown) {
    Throwable cause =
        thrown instanceof CompletionException && thrown.getCause() != null
            ? thrown.getCause()
            : thrown;
    if (!(cause instanceof MillraceException failed)) {
      return new ApiResponse(INTERNAL_ERROR, "MR-INTERNAL", "internal error in Millrace: " + cause);
    }
    Failure failure = failed.failure();
    int status =
        switch (failure) {
          case Failure.Transient t -> UNAVAILABLE;
          case Failure.Again a -> UNAVAILABLE;
          case Failure.PositionLost p -> CONFLICT;
          case Failure.Fenced f -> CONFLICT;
          case Failure.Outdated o -> CONFLICT;
          case Failure.Fatal f -> CLIENT_ERRORS.contains(f.code()) ? BAD_REQUEST : CONFLICT;
        };
    return new ApiResponse(status, failure.code(), failure.message());
  }
}
