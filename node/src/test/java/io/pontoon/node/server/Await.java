package io.pontoon.node.server;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Waits for what real nodes do in their own time: the patience bounds a hang and proves nothing.
 */
public final class Await {
  private Await() {}

  public static void until(String what, int seconds, BooleanSupplier condition)
      throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    while (!condition.getAsBoolean()) {
      assertTrue(System.nanoTime() < deadline, "never came: " + what);
      TimeUnit.MILLISECONDS.sleep(5);
    }
  }

  /**
   * Until each of these knows that all belong to the cluster. Two of three take writes before that,
   * and one that is stopped by then may leave the third outside.
   */
  static void founded(List<Node> nodes) throws InterruptedException {
    for (Node node : nodes) {
      until(
          "the cluster is founded",
          300,
          () ->
              node.isMember()
                  && node.map().clusterId() != 0
                  && node.map().nodes().stream().allMatch(each -> each.store() != 0));
    }
  }
}
