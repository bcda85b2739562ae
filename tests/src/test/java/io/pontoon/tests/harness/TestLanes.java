package io.pontoon.tests.harness;

/**
 * Decides how many lanes the nodes of a process test have. Half of the test classes get several,
 * chosen by the class's name, so a test has the same number in every build and on every machine.
 * {@code -Dtest.lanes=N} gives all of them N lanes.
 */
final class TestLanes {
  private static final int SEVERAL = 2;

  private TestLanes() {}

  /**
   * The number of lanes for the processes that the calling test class starts; 1 if the caller is
   * not a test class.
   */
  static int ofCallingTest() {
    return StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
        .walk(frames ->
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

  /**
   * The number of lanes for a cluster that test classes share. A cluster with one group gets one
   * lane, since it cannot use more.
   */
  static int ofSharedCluster(int groups) {
    return unlessOverridden(groups > 1 ? SEVERAL : 1);
  }

  /**
   * The JVM option that makes a node default to this many lanes. A node starts one lane for every
   * two processors.
   */
  static String javaOption(int lanes) {
    return "-XX:ActiveProcessorCount=" + 2 * lanes;
  }

  private static int unlessOverridden(int lanes) {
    return Integer.getInteger("test.lanes", lanes);
  }
}
