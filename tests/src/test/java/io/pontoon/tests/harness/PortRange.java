package io.pontoon.tests.harness;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;

/**
 * Ports for the processes of one cluster, which no other has while it lives: tests run side by
 * side, and a port is free for a moment whenever a node is killed.
 */
final class PortRange {
  private static final int FIRST = 20_000;
  private static final int PORTS = 500;
  private static final int RANGES = 20;

  private static final BlockingQueue<Integer> FREE =
      new LinkedBlockingQueue<>(
          IntStream.range(0, RANGES).mapToObj(i -> FIRST + i * PORTS).toList());

  /** For clusters that a test creates in its own JVM. */
  static final String OF_THIS_JVM = "30000-31999";

  private final int first;

  private PortRange(int first) {
    this.first = first;
  }

  static PortRange take() {
    Integer first = FREE.poll();
    if (first == null) {
      throw new IllegalStateException("more than " + RANGES + " clusters at a time");
    }
    return new PortRange(first);
  }

  /** What the build wants of JVMs that tests start, and these ports. */
  String javaOptions() {
    return System.getenv().getOrDefault("PONTOON_JAVA_OPTS", "")
        + (" -Dpontoon.ports=" + first + "-" + (first + PORTS - 1));
  }

  void giveBack() {
    FREE.add(first);
  }
}
