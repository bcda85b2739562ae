package io.pontoon.ops.archive.run;

import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.protocol.archive.ArchiveReport;
import io.pontoon.common.protocol.archive.Cut;
import io.pontoon.common.protocol.archive.LogMark;
import io.pontoon.common.protocol.archive.ReplaySettings;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.ops.archive.Base;
import io.pontoon.ops.archive.LogHeader;
import io.pontoon.ops.archive.LogName;
import io.pontoon.ops.archive.Timeline;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The state shared by the tasks of one run. Each mutable field has one writer, or is atomic. */
@NullMarked
final class RunState {
  /** The value of a time field while no time is known. */
  static final long NEVER = 0;

  private static final int ERROR_LENGTH_MAX = 500;

  /** The newest log object in the store. */
  @SuppressWarnings("ArrayRecordComponent") // These records are never compared.
  record Head(LogName name, byte[] hash, LogHeader header) {}

  /** The cluster's version and settings, as reported with the latest cut. */
  record Facts(int clusterVersion, ReplaySettings settings) {}

  /** A cut, and the options that the router knew then. */
  record Taken(Cut cut, ClusterSettings options) {}

  final Timeline timeline;
  final String run;
  final byte[] map;
  final Schedule schedule;
  final Consumer<String> events;
  final ArchiveClock clock;
  final MarkerWriter marker;

  /** The cuts that wait to be stored by {@link LogWriter}. */
  final BlockingQueue<Taken> cuts;

  /**
   * Set when a different cluster may now be answering at the router's address. {@link LogWriter}
   * then compares the cluster's log with the archive again.
   */
  final AtomicBoolean disturbed = new AtomicBoolean(true);

  final AtomicLong gaps = new AtomicLong();
  final AtomicLong storeErrors = new AtomicLong();
  final AtomicLong voidCuts = new AtomicLong();

  /** The current error of each failing task. */
  final Map<String, String> errors = new ConcurrentSkipListMap<>();

  volatile Facts facts = new Facts(ClusterVersion.ARCHIVE, ReplaySettings.NONE);
  volatile @Nullable Head head;

  /** The time of the newest cut whose entries are stored. */
  volatile long loggedTime = NEVER;

  /** The newest base, and the range that it makes restorable. */
  volatile @Nullable Base base;

  volatile int rangeWithBase;

  /**
   * The store may have lost log objects up to this sequence number. A new base must begin at a
   * later log object.
   */
  volatile long lostUpTo;

  /**
   * The monotonic time at which the newest log object was stored, or else at which the run began.
   */
  volatile long storedAt;

  private final AtomicLong pointTime = new AtomicLong(NEVER);
  private volatile long reportedAt;

  RunState(Timeline timeline, String run, byte[] map, int cutsMax, Archiver.Ports ports) {
    this.timeline = timeline;
    this.run = run;
    this.map = map;
    this.schedule = ports.schedule();
    this.events = ports.events();
    this.marker = new MarkerWriter(timeline);
    this.clock = new ArchiveClock(ports.clock(), marker::add);
    this.cuts = new LinkedBlockingQueue<>(cutsMax);
    this.reportedAt = millis();
    this.storedAt = reportedAt;
  }

  /** The monotonic time in ms. */
  long millis() {
    return clock.monotonicMillis();
  }

  /** The current time according to the {@link ArchiveClock}. */
  long clusterTime() {
    return clock.now();
  }

  void restorableAt(long time) {
    pointTime.updateAndGet(known -> isAhead(known) ? time : Math.max(known, time));
  }

  /** Whether a time is in the future, which means that it came from a wrong clock. */
  private boolean isAhead(long time) {
    return time - clusterTime() > schedule.interval() + ArchiveClock.TOLERANCE_MILLIS;
  }

  /**
   * Called when the store has lost an object that the newest restorable point needs. Only a new
   * base makes the archive restorable again.
   */
  void onLoss(long sequence) {
    lostUpTo = sequence;
    rangeWithBase = 0;
    pointTime.set(NEVER);
  }

  /** Sets or clears a failure that persists, and tells the operator of a new one. */
  void setError(String name, String error) {
    if (error.isEmpty()) {
      errors.remove(name);
    } else if (!error.equals(errors.put(name, error))) {
      events.accept(error);
    }
  }

  boolean isRestorable() {
    Head stored = head;
    return stored != null && stored.name().range() == rangeWithBase;
  }

  long millisSinceReport() {
    return millis() - reportedAt;
  }

  /**
   * Tells the nodes which entries they may truncate, and the archive's status. Returns the router's
   * time.
   */
  long report(ClusterPort cluster) {
    // Read loggedTime before head, so that the time is never from a later range than the head.
    long logged = loggedTime;
    Head stored = head;
    Base newest = base;
    if (isRestorable()) {
      restorableAt(logged);
    }
    String error = errors.values().stream().findFirst().orElse("");
    ArchiveReport report =
        new ArchiveReport(
            run,
            stored == null
                ? List.of()
                : stored.header().positions().stream()
                    .map(at -> new LogMark(at.group(), at.index()))
                    .toList(),
            age(logged == NEVER ? NEVER : logged + schedule.interval()),
            age(pointTime.get()),
            age(newest == null ? NEVER : newest.name().time()),
            stored == null ? 0 : stored.name().range() - 1,
            new ArchiveReport.Counts(gaps.get(), storeErrors.get(), voidCuts.get()),
            error.substring(0, Math.min(ERROR_LENGTH_MAX, error.length())));
    reportedAt = millis();
    return cluster
        .ask(
            "ARCHIVE",
            "STORED",
            run,
            Base64.getEncoder().encodeToString(MessageCodec.encode(report)))
        .number();
  }

  private long age(long time) {
    return time == NEVER || isAhead(time) ? ArchiveReport.NEVER : Math.max(0, clusterTime() - time);
  }
}
