package io.pontoon.router.transaction.plan;

import io.pontoon.router.transaction.TransactionCoordinator;
import io.pontoon.router.transaction.TransactionLoop;
import io.pontoon.router.transaction.TransactionQueue;
import io.pontoon.router.transaction.TransactionQueue.Batch;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Where procedures of one loop begin. Those that declare the same keys would only spoil each
 * other's plans, so they wait here and leave as one {@link PlannedBatch}.
 */
public final class PlannedQueue {
  /** For so long at most a batch keeps others waiting: its groups may not be theirs. */
  private static final long TURN_NANOS = 1_000_000_000;

  private static final String HELD =
      "BUSY scripts hold its keys for longer than the deadline; not executed";

  private final TransactionCoordinator coordinator;
  private final TransactionLoop loop;
  private final TransactionQueue<PlannedTransaction> queue = new TransactionQueue<>();

  /** The batches for which others may wait, the oldest first. */
  private final Map<Batch<PlannedTransaction>, Turn> turns = new LinkedHashMap<>();

  private boolean timerArmed;

  private record Turn(PlannedBatch batch, long end) {}

  public PlannedQueue(TransactionCoordinator coordinator) {
    this.coordinator = coordinator;
    this.loop = coordinator.context().loop;
  }

  /** The caller sees to it that no other command of the same client is under way. */
  public void run(PlannedTransaction transaction) {
    transaction.deadline = loop.now() + loop.clusterClient().deadline();
    add(transaction);
  }

  /** Queues one whose deadline is set. */
  void add(PlannedTransaction transaction) {
    Batch<PlannedTransaction> batch = queue.add(transaction);
    if (batch != null) {
      begin(batch);
    } else {
      armTimer();
    }
  }

  private void begin(Batch<PlannedTransaction> batch) {
    PlannedBatch planned = new PlannedBatch(coordinator, this, batch.members(), () -> end(batch));
    turns.put(batch, new Turn(planned, loop.now() + TURN_NANOS));
    planned.begin(HELD);
  }

  private void end(Batch<PlannedTransaction> batch) {
    turns.remove(batch);
    queue.end(batch).forEach(next -> loop.later(0, () -> begin(next)));
  }

  private void armTimer() {
    if (!timerArmed && !queue.isEmpty()) {
      timerArmed = true;
      loop.later(TURN_NANOS / 10, this::onTimer);
    }
  }

  private void onTimer() {
    timerArmed = false;
    turns.values().stream()
        .takeWhile(turn -> loop.now() >= turn.end())
        .toList()
        .forEach(turn -> turn.batch().release());
    armTimer();
  }
}
