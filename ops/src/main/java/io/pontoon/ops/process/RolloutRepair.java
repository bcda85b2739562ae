package io.pontoon.ops.process;

import io.pontoon.ops.kubernetes.Pod;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a rolling update repair a StatefulSet in which no pod works, as after an install with a
 * wrong image. Kubernetes replaces one pod and waits until that pod is ready. But a node cannot be
 * ready without a majority, so the update would never continue. The new pod therefore reports
 * itself as ready while none of the old pods is ready. That is safe, because the update then has no
 * serving node to take down.
 */
@NullMarked
final class RolloutRepair {
  private static final Logger log = LoggerFactory.getLogger(RolloutRepair.class);

  /**
   * The delay before the first check. It is longer than a normal start, so that a normal start
   * never creates the HTTPS client.
   */
  private static final int FIRST_CHECK_MILLIS = 10_000;

  private static final int CHECK_MILLIS = 3_000;

  private volatile boolean readyAnyway;

  private RolloutRepair() {}

  /**
   * Watches the StatefulSet until the node is ready. The returned supplier, which any thread may
   * call, says whether the pod should report itself as ready.
   */
  static BooleanSupplier watch(Pod pod, BooleanSupplier ready, Shutdown shutdown) {
    RolloutRepair repair = new RolloutRepair();
    Thread.ofVirtual().name("rollout").start(() -> repair.run(pod, ready, shutdown));
    return () -> repair.readyAnyway;
  }

  private void run(Pod pod, BooleanSupplier ready, Shutdown shutdown) {
    int pause = FIRST_CHECK_MILLIS;
    while (!shutdown.askedWithin(pause) && !ready.getAsBoolean()) {
      boolean blocks = pod.blocksRepair(readyAnyway);
      if (blocks && !readyAnyway) {
        log.warn("no pod of the old revision is ready; reporting ready so that they are replaced");
      }
      readyAnyway = blocks;
      pause = CHECK_MILLIS;
    }
    readyAnyway = false;
  }
}
