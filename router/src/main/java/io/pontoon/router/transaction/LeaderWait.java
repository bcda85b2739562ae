package io.pontoon.router.transaction;

import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.cluster.reply.Timing;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Waits until the leaders of some groups have answered this router. A transaction does so before it
 * locks any key. Otherwise a router that cannot reach one group would keep the keys of the other
 * groups locked until the deadline, for the clients of all routers.
 */
@NullMarked
final class LeaderWait {
  private final Endings endings;
  private final Supplier<Timing> timing;
  private final Runnable answered;
  private final BiConsumer<Integer, Veto> failed;
  private int missing;
  private boolean hasFailed;

  /**
   * Creates a wait that has not started.
   *
   * @param answered runs when all leaders have answered
   * @param failed receives the first group whose leader has not answered in time
   */
  LeaderWait(
      Endings endings,
      Supplier<Timing> timing,
      Runnable answered,
      BiConsumer<Integer, Veto> failed) {
    this.endings = endings;
    this.timing = timing;
    this.answered = answered;
    this.failed = failed;
  }

  void start(List<Integer> groups) {
    missing = groups.size();
    for (int group : groups) {
      if (!hasFailed && !endings.probe(group, new Probe(group))) {
        fail(group, new Veto.QueueFull());
      }
    }
  }

  private void succeed() {
    if (--missing == 0 && !hasFailed) {
      answered.run();
    }
  }

  private void fail(int group, Veto veto) {
    if (!hasFailed) {
      hasFailed = true;
      failed.accept(group, veto);
    }
  }

  private final class Probe implements ReplySink {
    private final int group;

    Probe(int group) {
      this.group = group;
    }

    @Override
    public Timing timing() {
      return timing.get();
    }

    @Override
    public void onReply(byte[] from, int offset, int length) {
      succeed();
    }

    @Override
    public void onError(Failure failure) {
      // A probe changes no data, so the transaction is not in doubt even if the probe is.
      fail(group, new Veto.Failed(failure.isIndeterminate() ? Failure.silent(group) : failure));
    }

    @Override
    public void onMoved() {
      succeed(); // The group's part will be refused in turn, and the transaction is then retried.
    }

    @Override
    public boolean isCancelled() {
      return hasFailed;
    }

    @Override
    public boolean isForClient() {
      return false;
    }
  }
}
