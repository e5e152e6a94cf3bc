package dev.millrace.targets.iceberg.catalog;

import dev.millrace.sink.internal.Diagnosis;
import dev.millrace.sink.internal.Escalation;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.iceberg.CatalogProperties;
import org.apache.iceberg.exceptions.NoSuchTableException;
import org.apache.iceberg.exceptions.RESTException;
import org.apache.iceberg.rest.ErrorHandler;
import org.apache.iceberg.rest.HTTPClient;
import org.apache.iceberg.rest.RESTClient;
import org.apache.iceberg.rest.RESTUtil;
import org.apache.iceberg.rest.auth.AuthSession;
import org.apache.iceberg.rest.auth.OAuth2Util;
import org.apache.iceberg.rest.requests.UpdateTableRequest;
import org.apache.iceberg.rest.responses.ErrorResponse;
import org.jspecify.annotations.Nullable;

/**
 * Repeats the refused requests of a REST catalog, renews an expired login, and recognizes errors
 * that come from overload or a gateway. The library's exceptions lack the status and the body for
 * that. It is a proxy, because the client's interface has a method for each combination of
 * arguments.
 */
public final class CatalogClient implements InvocationHandler {
  private final RESTClient inner;
  private final AuthSession session;
  private final AccessDelegation delegation;
  private final Supplier<Escalation> escalation;

  /** The catalog is overloaded, or a gateway has answered in its place. */
  public static final class UnavailableException extends RESTException {
    private final int status;

    UnavailableException(int status, String message) {
      super("%s", message);
      this.status = status;
    }

    public int status() {
      return status;
    }
  }

  /** The catalog has no such operation, so repeating cannot help. */
  static final class NotOfferedException extends UnsupportedOperationException {
    NotOfferedException(String message) {
      super(message);
    }
  }

  private CatalogClient(
      RESTClient inner,
      AuthSession session,
      AccessDelegation delegation,
      Supplier<Escalation> escalation) {
    this.inner = inner;
    this.session = session;
    this.delegation = delegation;
    this.escalation = escalation;
  }

  static RESTClient open(
      Map<String, String> properties,
      AccessDelegation delegation,
      Supplier<Escalation> escalation) {
    RESTClient http =
        HTTPClient.builder(properties)
            .withHeaders(RESTUtil.configHeaders(properties))
            .uri(properties.get(CatalogProperties.URI))
            .build();
    return new CatalogClient(http, AuthSession.EMPTY, delegation, escalation).proxy();
  }

  private RESTClient proxy() {
    return (RESTClient)
        Proxy.newProxyInstance(
            RESTClient.class.getClassLoader(), new Class<?>[] {RESTClient.class}, this);
  }

  @Override
  public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] given)
      throws Throwable {
    Object[] arguments = given == null ? new Object[0] : given;
    Object first = arguments.length == 0 ? "" : arguments[0];
    if (first instanceof AuthSession next) {
      return new CatalogClient(
              inner.withAuthSession(delegation.around(next)), next, delegation, escalation)
          .proxy();
    }
    String path = String.valueOf(first);
    if (path.contains("/namespaces//tables/")) {
      // The library takes a missing `shop.history` for the history of a table `shop`.
      throw new NoSuchTableException("a table needs a namespace");
    }
    return send(method, path, arguments);
  }

  private @Nullable Object send(Method method, String path, Object[] arguments) throws Throwable {
    Escalation.Attempts attempts = escalation.get().attempts();
    Optional<String> renewable = isLogin(method) ? Optional.empty() : token();
    while (true) {
      Request request = new Request(method, arguments);
      int asked = delegation.level(path);
      try {
        return request.sendWith(inner);
      } catch (InvocationTargetException e) {
        ErrorResponse refusal = request.refusal;
        if (refusal != null && delegation.lowerAfter(refusal, path, asked)) {
          continue;
        }
        if (refusal != null && renewable.isPresent() && IcebergFailures.isExpiredLogin(refusal)) {
          logInAgain(renewable.get());
          renewable = Optional.empty();
        } else if (!request.mayRepeat
            || attempts.after(Diagnosis.PASSING) != Escalation.Cure.REPEAT) {
          delegation.reset(path);
          throw e.getTargetException();
        }
      }
    }
  }

  private static boolean isLogin(Method method) {
    return method.getName().equals("postForm");
  }

  /** The session's OAuth2 token; empty if there is no credential with which to get a new one. */
  private Optional<String> token() {
    return session instanceof OAuth2Util.AuthSession login && login.credential() != null
        ? Optional.ofNullable(login.token())
        : Optional.empty();
  }

  /** The library renews a token only if it knows its lifetime, and never again after one outage. */
  private void logInAgain(String refusedToken) {
    synchronized (session) {
      if (session instanceof OAuth2Util.AuthSession login && refusedToken.equals(login.token())) {
        login.refresh(inner.withAuthSession(AuthSession.EMPTY));
      }
    }
  }

  /** One attempt. It sees an error before the library's handler does. */
  private static final class Request {
    private final Method method;
    private final Object[] arguments;
    private @Nullable ErrorResponse refusal;
    private boolean mayRepeat;

    Request(Method method, Object[] arguments) {
      this.method = method;
      this.arguments = arguments;
    }

    @Nullable Object sendWith(RESTClient client) throws ReflectiveOperationException {
      return method.invoke(
          client,
          Arrays.stream(arguments)
              .map(it -> it instanceof ErrorHandler handler ? before(handler) : it)
              .toArray());
    }

    private ErrorHandler before(ErrorHandler library) {
      return new ErrorHandler() {
        @Override
        public ErrorResponse parseResponse(int status, String body) {
          return library.parseResponse(status, body);
        }

        @Override
        public void accept(ErrorResponse answer) {
          examine(answer);
          library.accept(answer);
        }
      };
    }

    private String describe(ErrorResponse answer) {
      String origin = isLogin(method) ? " from the login server (`oauth2-server-uri`)" : "";
      return "HTTP status %d%s: %s".formatted(answer.code(), origin, answer.message());
    }

    private void examine(ErrorResponse answer) {
      refusal = answer;
      if (Set.of(405, 406, 501).contains(answer.code())) {
        throw new NotOfferedException(describe(answer));
      }
      boolean isTransient = IcebergFailures.isTransient(answer, !method.getName().equals("head"));
      // After a 5xx, the request may have been executed. A commit has conditions, but a drop or a
      // rename has none. The library has repeated a read already.
      mayRepeat =
          answer.code() >= 500
              ? Arrays.stream(arguments).anyMatch(UpdateTableRequest.class::isInstance)
              : isTransient || (answer.code() != 404 && answer.code() != 409);
      if (isTransient) {
        throw new UnavailableException(answer.code(), describe(answer));
      }
    }
  }
}
