package io.pontoon.ops.transfer;

import io.pontoon.ops.source.KeyReader;
import io.pontoon.ops.source.Timer;
import io.pontoon.ops.transfer.key.TransferException;
import io.pontoon.ops.transfer.key.TransferReport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * A live import from {@code pontoon mirror}, which keeps a standby cluster at the mirror's last
 * cut. The mirror may be lost at any time, so these rules keep a whole cut in the standby:
 *
 * <ul>
 *   <li>A dump or a batch is written only after all of it has arrived, and is then finished even if
 *       the mirror is gone. The standby is flushed only for a dump that has been checked.
 *   <li>No key is read again, because a mirror has no reads and its commands have exact results. A
 *       refused write therefore ends the import, whose restart loads a new dump.
 *   <li>However the import ends, it says whether the standby holds a whole cut.
 *   <li>The {@link StandbyFence} admits each dump, and keeps other imports out.
 * </ul>
 */
@NullMarked
final class StandbyImport {
  static final String UNCHANGED = "stopped before the first key; Pontoon is unchanged";

  private static final int POLL_MILLIS = 50;
  private static final int IDLE_POLL_MILLIS = 200;
  private static final int MEASURE_MILLIS = 1_000;

  /** How long a stopped import goes on to catch up, before it ends after the current batch. */
  private static final int STOP_MILLIS = 5_000;

  private final ImportRun run;
  private final TransferReport report;
  private final BooleanSupplier isStopped;
  private final ExpiryLease lease;
  private final StandbyFence fence;
  private Shards.Lag lag = new Shards.Lag(0, "");

  StandbyImport(ImportRun run, StandbyFence fence, BooleanSupplier isStopped) {
    this.fence = fence;
    this.run = run;
    this.report = run.report();
    this.isStopped = isStopped;
    this.lease = new ExpiryLease(run.target().place());
  }

  void run() {
    Admission admission = new Admission(run);
    try (lease) {
      prepare();
      Shards shards = new Shards(run, admission);
      try {
        follow(shards, admission);
      } catch (TransferException failed) {
        // A promotion also fences a dump that is waiting to be loaded, which is no failure.
        if (!fence.isPromoted()) {
          throw failed;
        }
      } finally {
        shards.close();
        lag = shards.remaining(lag);
        fence.end(holdsCut(shards), shards.cutTime());
        conclude(admission.hasBegun(), holdsCut(shards));
      }
      if (fence.isPromoted()) {
        return;
      }
      lease.requireUnbroken();
      if (report.isWhole() && mustCompare()) {
        new FileComparison(report, run.options(), run.messages()).compare(run, () -> false);
      }
    } finally {
      if (lease.mayOutlast() && !fence.isSuperseded()) {
        report.note("expiry resumes within 31 s, or with CONFIG SET expiry-paused-until 0");
      }
    }
  }

  private boolean holdsCut(Shards shards) {
    return shards.holdCut() && report.isWhole() && !lease.hasLapsed();
  }

  private boolean mustCompare() {
    return run.has(ImportOptions.Flag.VERIFY) || run.has(ImportOptions.Flag.COMPARE);
  }

  private void prepare() {
    if (run.has(ImportOptions.Flag.SCAN)) {
      throw new TransferException("a mirror cannot be read key by key; remove --scan");
    }
    run.state().requireRedisSemantics();
    if (mustCompare()) {
      try (KeyReader target = run.targetReader()) {
        Comparison.requireRights(target, run.options());
      }
    }
    String unpaused = lease.acquire();
    if (unpaused != null) {
      throw new TransferException(
          "nothing was imported: keys whose TTL is renewed would be lost, because "
              + unpaused
              + "; allow +config|get +config|set for the Pontoon user");
    }
    String user = run.target().place().access().user();
    if (run.has(ImportOptions.Flag.FLUSH)
        && !fence.isFenced()
        && (user == null || user.equals("default"))) {
      run.messages()
          .say(
              "warning: the default user cannot be deleted, so a restarted import could flush this"
                  + " cluster after its promotion; name another with --user");
    }
  }

  private void follow(Shards shards, Admission admission) {
    while (!shards.areSurveyed() && !isStopped.getAsBoolean()) {
      poll(shards, POLL_MILLIS);
    }
    if (isStopped.getAsBoolean() || !admission.decide(isStopped)) {
      return;
    }
    boolean untilCaughtUp = run.has(ImportOptions.Flag.UNTIL_CAUGHT_UP);
    while (!isStopped.getAsBoolean() && report.isWhole() && !(untilCaughtUp && lag.isZero())) {
      poll(shards, lag.isZero() ? IDLE_POLL_MILLIS : POLL_MILLIS);
      if (fence.isPromoted()) {
        return;
      }
    }
    Timer stopping = new Timer();
    do {
      poll(shards, lag.isZero() ? 0 : POLL_MILLIS);
    } while (!lag.isZero()
        && (lag.unknown() == null || !shards.holdCut())
        && report.isWhole()
        && stopping.millis() < STOP_MILLIS);
    run.state().reportLastEvictions(report);
  }

  private void poll(Shards shards, long pauseMillis) {
    Timer.pause(pauseMillis);
    fence.report(
        shards.cutTime(),
        () -> {
          run.state().reportEvictions(report);
          return holdsCut(shards);
        });
    if (fence.isSuperseded() || (fence.isHeld() && shards.areSurveyed())) {
      return;
    }
    boolean wasZero = lag.isZero();
    lag = shards.measure(MEASURE_MILLIS);
    lease.requireUnbroken();
    if (shards.refusal() != null) {
      throw new TransferException(shards.refusal() + "; check the mirror's log");
    } else if (run.messages().isProgressDue() || (lag.isZero() && !wasZero)) {
      run.state().reportEvictions(report);
      // Without the lag after a refused write, because the runbook waits for a lag of 0.
      String state = report.isWhole() ? lag.toString() : "";
      boolean isHeld = report.isWhole() && lag.unknown() != null && shards.holdCut();
      run.messages()
          .progress(shards.progress(state) + (isHeld ? "; Pontoon holds a whole cut" : ""));
    }
  }

  private void conclude(boolean hasBegun, boolean holdsCut) {
    if (fence.isPromoted()) {
      run.messages().say("the standby has been promoted, so this import ends; do not restart it");
    } else if (fence.isSuperseded()) {
      lease.handOver();
      report.incomplete("this import is fenced; INFO standby shows what Pontoon holds");
    } else if (!hasBegun) {
      report.incomplete(UNCHANGED);
    } else if (!holdsCut) {
      report.incomplete(
          "Pontoon does not hold a whole cut, and a mirror cannot be read key by key; do not"
              + " promote it before an import with --flush has loaded a new dump");
    } else if (lag.isZero()) {
      run.messages().say("Pontoon holds a whole cut; 0 bytes behind");
    } else {
      report.incomplete(
          "Pontoon holds a whole cut, but may lack the mirror's last writes"
              + (lag.toString().isEmpty() ? "" : " (" + lag + ")"));
    }
  }
}
