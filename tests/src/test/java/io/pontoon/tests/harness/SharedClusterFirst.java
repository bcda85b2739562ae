package io.pontoon.tests.harness;

import java.util.Comparator;
import org.junit.jupiter.api.ClassDescriptor;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.ClassOrdererContext;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Orders the test classes so that neither of JUnit's two threads waits for the other. One thread
 * takes classes from the front and one from the end. Those that share a cluster take turns, so they
 * all stand in front; they mostly wait for processes, so the simulations, which only compute, run
 * beside them.
 */
public final class SharedClusterFirst implements ClassOrderer {
  @Override
  public void orderClasses(ClassOrdererContext context) {
    context
        .getClassDescriptors()
        .sort(
            Comparator.comparingInt(SharedClusterFirst::rank)
                .thenComparing(each -> each.getTestClass().getName()));
  }

  private static int rank(ClassDescriptor test) {
    if (test.isAnnotated(ResourceLock.class)) {
      return 0;
    }
    return switch (test.getTestClass().getPackageName()) {
      case "io.pontoon.tests.e2e" -> 1;
      case "io.pontoon.tests.sim",
          "io.pontoon.tests.sim.blocking",
          "io.pontoon.tests.sim.large",
          "io.pontoon.tests.sim.run",
          "io.pontoon.tests.variant" ->
          3;
      default -> 2;
    };
  }
}
