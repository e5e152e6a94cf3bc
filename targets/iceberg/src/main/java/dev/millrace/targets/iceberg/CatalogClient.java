package dev.millrace.targets.iceberg;

import dev.millrace.sink.internal.Diagnosis;
import dev.millrace.sink.internal.Escalation;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.iceberg.CatalogProperties;
import org.apache.iceberg.exceptions.RESTException;
import org.apache.iceberg.rest.ErrorHandler;
import org.apache.iceberg.rest.HTTPClient;
import org.apache.iceberg.rest.RESTClient;
import org.apache.iceberg.rest.RESTUtil;
import org.apache.iceberg.rest.requests.UpdateTableRequest;
import org.apache.iceberg.rest.responses.ErrorResponse;
import org.jspecify.annotations.Nullable;

/**
 * Repeats the refused requests of a REST catalog, and recognizes answers that are about no table.
 * The library's exceptions lack the status and the body for that. It is a proxy, because the
 * client's interface has a method for each combination of arguments.
 */
final class CatalogClient implements InvocationHandler {
  private final RESTClient inner;
  private final Supplier<Escalation> escalation;

  /** The catalog is overloaded, or a gateway has answered in its place. */
  static final class UnavailableException extends RESTException {
    private final int status;

    UnavailableException(ErrorResponse answer) {
      super("HTTP status %d: %s", answer.code(), answer.message());
      this.status = answer.code();
    }

    int status() {
      return status;
    }
  }

  private CatalogClient(RESTClient inner, Supplier<Escalation> escalation) {
    this.inner = inner;
    this.escalation = escalation;
  }

  static RESTClient open(Map<String, String> properties, Supplier<Escalation> escalation) {
    return around(
        HTTPClient.builder(properties)
            .withHeaders(RESTUtil.configHeaders(properties))
            .uri(properties.get(CatalogProperties.URI))
            .build(),
        escalation);
  }

  private static RESTClient around(RESTClient inner, Supplier<Escalation> escalation) {
    return (RESTClient)
        Proxy.newProxyInstance(
            RESTClient.class.getClassLoader(),
            new Class<?>[] {RESTClient.class},
            new CatalogClient(inner, escalation));
  }

  @Override
  public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] given)
      throws Throwable {
    Escalation.Attempts attempts = escalation.get().attempts();
    while (true) {
      Request request = new Request(method, given == null ? new Object[0] : given);
      try {
        Object result = request.sendWith(inner);
        return result instanceof RESTClient session ? around(session, escalation) : result;
      } catch (InvocationTargetException e) {
        if (!request.mayRepeat || attempts.after(Diagnosis.PASSING) != Escalation.Cure.REPEAT) {
          throw e.getTargetException();
        }
      }
    }
  }

  /** One attempt. It sees an error before the library's handler does. */
  private static final class Request {
    private final Method method;
    private final Object[] arguments;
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

    private void examine(ErrorResponse answer) {
      boolean passes = IcebergFailures.passes(answer, !method.getName().equals("head"));
      // After a 5xx, the request may have been executed. A commit has conditions, but a drop or a
      // rename has none. The library has repeated a read already.
      mayRepeat =
          answer.code() >= 500
              ? Arrays.stream(arguments).anyMatch(UpdateTableRequest.class::isInstance)
              : passes || (answer.code() != 404 && answer.code() != 409);
      if (passes) {
        throw new UnavailableException(answer);
      }
    }
  }
}
