package io.pontoon.tests.harness;

import java.util.List;
import java.util.stream.Stream;

/**
 * The numbers of groups that the client and conformance suites run with. With one group a router
 * forwards every command whole; with several it splits commands and runs transactions, which is
 * different code. {@code -Dtest.groups=1} or {@code -Dtest.groups=6} selects one.
 */
public final class GroupCounts {
  /** The name of the method that supplies the group counts, for use in {@code @MethodSource}. */
  public static final String SOURCE = "io.pontoon.tests.harness.GroupCounts#all";

  private GroupCounts() {}

  public static List<Integer> all() {
    return Stream.of(System.getProperty("test.groups", "6,1").split(",", -1))
        .map(count -> Integer.valueOf(count.strip()))
        .toList();
  }
}
