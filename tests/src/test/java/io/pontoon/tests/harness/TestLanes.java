package io.pontoon.tests.harness;

/**
 * Decides how many lanes the nodes of a process test have. Half of the test classes get several,
 * chosen by the class's name, so a test has the same number in every build and on every machine.
 * {@code -Dtest.lanes=N} gives all of them N lanes.
 */
final class TestLanes {
  private static final int SEVERAL = 2;

  private TestLanes() {}

  /** The lanes for processes that the calling test class starts; one if no test class calls. */
  static int ofCallingTest() {
    return StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
        .walk(
            frames ->
                frames
                    .map(frame -> frame.getDeclaringClass().getNestHost().getSimpleName())
                    .filter(name -> name.endsWith("Test"))
                    .findFirst())
        .map(TestLanes::ofClass)
        .orElseGet(() -> unlessOverridden(1));
  }

  static int ofClass(String simpleName) {
    return unlessOverridden(simpleName.hashCode() % 2 == 0 ? SEVERAL : 1);
  }

  /** The lanes of a cluster that test classes share. A single group could not use several. */
  static int ofSharedCluster(int groups) {
    return unlessOverridden(groups > 1 ? SEVERAL : 1);
  }

  /** The JVM option with which a node has this many lanes by default: one for two processors. */
  static String javaOption(int lanes) {
    return "-XX:ActiveProcessorCount=" + 2 * lanes;
  }

  private static int unlessOverridden(int lanes) {
    return Integer.getInteger("test.lanes", lanes);
  }
}
