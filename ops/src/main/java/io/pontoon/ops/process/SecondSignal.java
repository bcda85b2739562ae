package io.pontoon.ops.process;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Who sends SIGINT or SIGTERM a second time does not want to wait: the process ends at once, as if
 * killed. By itself a JVM that is stopping ignores further signals. Its only interface for signals
 * is {@code sun.misc.Signal}, which the compiler warns of and other JVMs may lack.
 */
final class SecondSignal {
  /** Added to a signal's number it is the exit code of who was ended by it. */
  private static final int SIGNALLED = 128;

  private static final AtomicBoolean FIRST = new AtomicBoolean(true);

  private SecondSignal() {}

  static void endsAtOnce() {
    try {
      Class<?> signal = Class.forName("sun.misc.Signal");
      Class<?> handler = Class.forName("sun.misc.SignalHandler");
      Object own =
          Proxy.newProxyInstance(
              SecondSignal.class.getClassLoader(),
              new Class<?>[] {handler},
              (proxy, method, args) -> {
                if (method.getName().equals("handle")) {
                  onSignal((int) signal.getMethod("getNumber").invoke(args[0]));
                }
                return null;
              });
      for (String name : List.of("INT", "TERM")) {
        Object one = signal.getConstructor(String.class).newInstance(name);
        signal.getMethod("handle", signal, handler).invoke(null, one, own);
      }
    } catch (ClassNotFoundException
        | NoSuchMethodException
        | InstantiationException
        | IllegalAccessException
        | InvocationTargetException unavailable) {
      // Then the JVM's own way is left: the first signal counts, and no other.
    }
  }

  private static void onSignal(int number) {
    if (FIRST.getAndSet(false)) {
      // In a thread of its own: this one is needed for the next signal.
      Thread.ofPlatform().name("signal").start(() -> System.exit(SIGNALLED + number));
    } else {
      Runtime.getRuntime().halt(SIGNALLED + number);
    }
  }
}
