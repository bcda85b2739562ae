package io.pontoon.tests.sim;

import java.lang.reflect.InvocationTargetException;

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
    String[] names = test.split("#", -1);
    Class<? extends DistantScenario> type =
        Class.forName(DistantScenario.class.getPackageName() + "." + names[0])
            .asSubclass(DistantScenario.class);
    DistantScenario scenario = type.getDeclaredConstructor().newInstance();
    try {
      type.getDeclaredMethod(names[1]).invoke(scenario);
      return null;
    } catch (InvocationTargetException failed) {
      return String.valueOf(failed.getCause().getMessage());
    } finally {
      scenario.close();
    }
  }
}
