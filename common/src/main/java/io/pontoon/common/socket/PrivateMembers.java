package io.pontoon.common.socket;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.reflect.Method;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the private members of Netty that two workarounds need. Any Netty release may rename them,
 * and that must not block an update: a missing member is logged, and the caller falls back.
 */
@NullMarked
public final class PrivateMembers {
  private static final Logger log = LoggerFactory.getLogger(PrivateMembers.class);

  private PrivateMembers() {}

  /** Finds a method. {@code fallback} describes for the log what happens without it. */
  static Optional<Method> method(String type, String name, Class<?> parameter, String fallback) {
    try {
      Method method = Class.forName(type).getDeclaredMethod(name, parameter);
      method.setAccessible(true);
      return Optional.of(method);
    } catch (ReflectiveOperationException | RuntimeException | LinkageError missing) {
      return missing(missing, fallback);
    }
  }

  /** Finds a field. {@code fallback} describes for the log what happens without it. */
  public static Optional<VarHandle> field(
      Class<?> owner, String name, Class<?> type, String fallback) {
    try {
      return Optional.of(
          MethodHandles.privateLookupIn(owner, MethodHandles.lookup())
              .findVarHandle(owner, name, type));
    } catch (ReflectiveOperationException | RuntimeException | LinkageError missing) {
      return missing(missing, fallback);
    }
  }

  private static <T> Optional<T> missing(Throwable cause, String fallback) {
    log.warn("this Netty version lacks a private member ({}); {}", cause.toString(), fallback);
    return Optional.empty();
  }
}
