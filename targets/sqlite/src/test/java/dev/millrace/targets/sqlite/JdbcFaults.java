package dev.millrace.targets.sqlite;

import dev.millrace.testing.faults.Fault;
import dev.millrace.testing.faults.FaultTrigger;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/** Fails the statements of a SQLite connection as a trigger decides. */
record JdbcFaults(FaultTrigger trigger) {
  Connection around(Connection connection) {
    return (Connection) wrap(Connection.class, connection, "");
  }

  private Object wrap(Class<?> type, Object real, String prepared) {
    return Proxy.newProxyInstance(
        getClass().getClassLoader(),
        new Class<?>[] {type},
        (proxy, method, arguments) -> {
          String sql = arguments != null && arguments[0] instanceof String text ? text : prepared;
          Fault fault =
              method.getName().startsWith("execute")
                  ? trigger.next(sql.strip().split("\\s", 2)[0]).orElse(null)
                  : null;
          if (fault instanceof Fault.Refused(String code)) {
            throw error(code);
          }
          Object result = invoke(method, real, arguments);
          if (fault instanceof Fault.AnswerReplaced(String code)) {
            throw error(code);
          }
          return result instanceof Statement ? wrap(method.getReturnType(), result, sql) : result;
        });
  }

  private static Object invoke(Method method, Object real, Object[] arguments) throws Throwable {
    try {
      return method.invoke(real, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  private static SQLException error(String code) {
    return new SQLiteException(code, SQLiteErrorCode.valueOf("SQLITE_" + code));
  }
}
