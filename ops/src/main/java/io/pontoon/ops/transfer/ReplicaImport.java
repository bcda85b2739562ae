package io.pontoon.ops.transfer;

import io.pontoon.ops.source.KeyReader;
import io.pontoon.ops.source.SourceLayout;
import io.pontoon.ops.source.Timer;
import io.pontoon.ops.transfer.command.Defaults;
import io.pontoon.ops.transfer.key.TransferReport;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A live import that replicates from the source, as a Redis replica does, until clients switch to
 * Pontoon.
 */
@NullMarked
final class ReplicaImport {
  private static final int POLL_MILLIS = 200;
  private static final int MEASURE_MILLIS = 1_000;

  /**
   * At the end of the import, how long to wait for the replication lag to decrease further before
   * giving up.
   */
  private static final int DRAIN_MILLIS = 10_000;

  /**
   * How long the import watches for writes after it was told to stop. A write in this time shows
   * that clients are still writing to the source.
   */
  static final int WATCH_MILLIS = 300;

  static final String STILL_WRITTEN =
      "the source is still being written to, and later writes are missing in Pontoon; import"
          + " again with --flush, and stop the writers before Ctrl-C";

  private final ImportRun run;
  private final TransferReport report;
  private final BooleanSupplier isStopped;
  private final ExpiryLease lease;
  private @Nullable String unpaused;

  /**
   * Why the source's keys cannot be read with ordinary commands, or null if they can. If they
   * cannot, Pontoon is compared with a second snapshot of the source.
   */
  private @Nullable String unreadable;

  private Shards.Lag lag = new Shards.Lag(0, "");

  ReplicaImport(ImportRun run, BooleanSupplier isStopped) {
    this.run = run;
    this.report = run.report();
    this.isStopped = isStopped;
    this.lease = new ExpiryLease(run.target().place());
  }

  /**
   * Runs the import. If the source does not allow replication, writes nothing and returns the
   * source's reason. Otherwise returns null.
   */
  @Nullable String run() {
    try (lease) {
      unpaused = lease.acquire();
      Admission admission = new Admission(run);
      try (Shards shards = new Shards(run, admission)) {
        while (!shards.areSurveyed() && shards.refusal() == null && !isStopped.getAsBoolean()) {
          poll(shards, POLL_MILLIS / 4);
        }
        if (shards.refusal() != null) {
          return shards.refusal();
        } else if (isStopped.getAsBoolean()) {
          report.incomplete("stopped before the first key");
        } else {
          requireReadRights();
          if (admission.decide(isStopped)) {
            follow(shards);
          }
        }
      }
    }
    return null;
  }

  private void requireReadRights() {
    if (run.has(ImportOptions.Flag.VERIFY)) {
      try (KeyReader source = run.sourceReader();
          KeyReader target = run.targetReader()) {
        unreadable = Comparison.missingRight(source, run.options());
        Comparison.requireRights(target, run.options());
      }
    }
  }

  private void follow(Shards shards) {
    if (unpaused != null) {
      run.messages()
          .say(
              "warning: "
                  + unpaused
                  + ". A key whose TTL is renewed may be lost, so if any key has a TTL, all are"
                  + " compared at the end");
    }
    while (!lag.isZero() && !isStopped.getAsBoolean()) {
      poll(shards, POLL_MILLIS / 4);
    }
    try (KeyReader source = run.sourceReader();
        KeyReader target = run.targetReader()) {
      Set<String> failedIndexes = new HashSet<>();
      run.copyIndexes(source, failedIndexes);
      Comparison comparison =
          new Comparison(report, run.options(), run.messages())
              .beside(() -> drain(shards), () -> shards.measure(0), run.stale());
      boolean untilCaughtUp = run.has(ImportOptions.Flag.UNTIL_CAUGHT_UP);
      SourceLayout before = SourceLayout.of(run.source());
      boolean isCompared =
          lag.isZero() && run.has(ImportOptions.Flag.COMPARE) && unreadable == null;
      if (isCompared) {
        comparison.compare(source, target);
      }
      if (!untilCaughtUp) {
        followUntilStopped(shards);
        before = SourceLayout.of(run.source());
      }
      if (!finish(shards)) {
        return;
      }
      long writes = shards.dataWrites();
      compareAtSwitch(shards, comparison, source, target, isCompared);
      boolean isDecided = comparison.finish(source, target);
      if (!drain(shards)) {
        reportMissingWrites();
      } else if (!untilCaughtUp && (!isDecided || shards.dataWrites() != writes)) {
        report.incomplete(STILL_WRITTEN);
      }
      shards.close();
      // Copy the search indexes again, because loading a new snapshot may have dropped them.
      run.copyIndexes(source, failedIndexes);
      if (report.isWhole()) {
        new KeyRepair(run, source, target).run();
      }
      before.requireSameMasters(SourceLayout.of(run.source()), report::incomplete);
      lease.requireUnbroken();
    }
  }

  /**
   * Compares the source with Pontoon at the end of the import. Even with {@code --skip-compare}, it
   * compares the keys of the data types that the replay is known not to reproduce exactly.
   */
  private void compareAtSwitch(
      Shards shards,
      Comparison comparison,
      KeyReader source,
      KeyReader target,
      boolean isCompared) {
    Set<String> types =
        run.stale().suspectedTypes(Defaults.read(run.source(), run.target().place()));
    if (!types.isEmpty() && !run.has(ImportOptions.Flag.VERIFY)) {
      unreadable = Comparison.missingRight(source, run.options());
    }
    boolean isFinal = isCompared && run.has(ImportOptions.Flag.UNTIL_CAUGHT_UP);
    if (unreadable != null) {
      compareSnapshots(shards);
    } else if (mustCompare(shards)
        || (!isFinal && run.has(ImportOptions.Flag.VERIFY) && report.isWhole())
        || (!isCompared && run.has(ImportOptions.Flag.COMPARE))) {
      comparison.compare(source, target);
    } else if (!isFinal && !types.isEmpty() && report.isWhole()) {
      comparison.compareTypes(source, target, types);
    }
  }

  private void compareSnapshots(Shards shards) {
    if (!report.isWhole()) {
      return;
    }
    long writes = shards.dataWrites();
    // The comparison copies differing keys again. That is safe only while no write is waiting to be
    // replayed, which the lambda checks.
    new FileComparison(report, run.options(), run.messages())
        .compare(run, () -> drain(shards) && shards.dataWrites() == writes);
    if (!report.isWhole() && shards.dataWrites() != writes) {
      report.incomplete(
          "the source was written to during the comparison; stop the writers, or let the import"
              + " read keys: "
              + unreadable);
    }
  }

  private boolean mustCompare(Shards shards) {
    return unpaused != null && shards.hasDeadlines();
  }

  private void followUntilStopped(Shards shards) {
    boolean wasSafe = false;
    // Poll before the first iteration: the last measured lag is out of date if a comparison has run
    // since.
    for (poll(shards, 0); !isStopped.getAsBoolean(); poll(shards, POLL_MILLIS)) {
      if (!wasSafe && lag.isZero() && report.isWhole()) {
        run.state().reportEvictions(report);
      }
      boolean isSafe = report.isWhole() && (lag.isZero() || (wasSafe && shards.areReplaying()));
      if (isSafe && !wasSafe) {
        run.messages().progress(progress(shards));
        run.messages()
            .say(
                mustCompare(shards)
                    ? "Caught up. Stop the writers, then press Ctrl-C for the final comparison."
                    : ImportRun.SAFE.formatted("wait until the lag is 0"));
      } else if (wasSafe && !isSafe) {
        run.messages().say("Do not switch now" + (report.isWhole() ? "." : report.problems()));
      }
      wasSafe = isSafe;
    }
  }

  /**
   * Ends the replication, and returns whether everything that the source has executed is in
   * Pontoon.
   */
  private boolean finish(Shards shards) {
    if (!shards.areReplaying()) {
      report.incomplete("stopped before all keys were copied; import again with --flush");
      return false;
    }
    shards.distrustSilence();
    boolean isLevel = drain(shards);
    if (isLevel && !run.has(ImportOptions.Flag.UNTIL_CAUGHT_UP)) {
      long writes = shards.dataWrites();
      Timer.pause(WATCH_MILLIS);
      isLevel = drain(shards);
      if (shards.dataWrites() != writes) {
        report.incomplete(STILL_WRITTEN);
      }
    }
    run.messages().progress(progress(shards));
    run.state().reportLastEvictions(report);
    if (!isLevel) {
      reportMissingWrites();
    }
    return isLevel;
  }

  private void reportMissingWrites() {
    report.incomplete(
        "stopped without the source's last writes (%s); import again with --flush".formatted(lag));
  }

  /** Waits while the replication lag keeps decreasing; returns whether it has reached zero. */
  private boolean drain(Shards shards) {
    long least = Long.MAX_VALUE;
    Timer sinceLeast = new Timer();
    for (poll(shards, 0); !lag.isZero(); poll(shards, POLL_MILLIS / 4)) {
      if (lag.unknown() == null && lag.bytes() < least) {
        least = lag.bytes();
        sinceLeast.reset();
      } else if (sinceLeast.millis() > DRAIN_MILLIS) {
        return false;
      }
    }
    return true;
  }

  private void poll(Shards shards, long pauseMillis) {
    Timer.pause(pauseMillis);
    lag = shards.measure(MEASURE_MILLIS);
    lease.requireUnbroken();
    if (run.messages().isProgressDue()) {
      run.state().reportEvictions(report);
      run.messages().progress(progress(shards));
    }
  }

  private String progress(Shards shards) {
    return shards.progress(lag.toString());
  }
}
