package io.pontoon.tests.sim;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Arrays;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs a test of a {@link DistantScenario} for a mutation variant. */
public final class DistantScenarios {
  private DistantScenarios() {}

  /**
   * Returns the first line of the failure, or null if the test passes.
   *
   * @param test the simple name of its class, "#", and the name of its method
   */
  public static String run(long seed, String test, int seconds)
      throws ReflectiveOperationException {
    Method method = find(test);
    if (method.getParameterCount() == 0) {
      return failureOf(method);
    }
    for (int value : method.getAnnotation(ValueSource.class).ints()) {
      String failure = failureOf(method, value);
      if (failure != null) {
        return failure;
      }
    }
    return null;
  }

  /** Finds a test that has no parameter, or takes the integers of a {@link ValueSource}. */
  public static Method find(String test) throws ReflectiveOperationException {
    String[] names = test.split("#", -1);
    Class<?> type = Class.forName(DistantScenario.class.getPackageName() + "." + names[0]);
    return Arrays.stream(type.getDeclaredMethods())
        .filter(method -> method.getName().equals(names[1]))
        .filter(method -> method.getParameterCount() == 0 || takesIntegers(method))
        .findFirst()
        .orElseThrow(() -> new NoSuchMethodException(test));
  }

  private static boolean takesIntegers(Method method) {
    ValueSource values = method.getAnnotation(ValueSource.class);
    return values != null && values.ints().length > 0;
  }

  private static String failureOf(Method method, Object... arguments)
      throws ReflectiveOperationException {
    DistantScenario scenario =
        method
            .getDeclaringClass()
            .asSubclass(DistantScenario.class)
            .getDeclaredConstructor()
            .newInstance();
    try {
      method.invoke(scenario, arguments);
      return null;
    } catch (InvocationTargetException failed) {
      return String.valueOf(failed.getCause().getMessage());
    } finally {
      scenario.close();
    }
  }
}
