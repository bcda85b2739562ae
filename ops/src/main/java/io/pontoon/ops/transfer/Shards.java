package io.pontoon.ops.transfer;

import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.ServerException;
import io.pontoon.ops.source.ClusterNodes;
import io.pontoon.ops.source.Timer;
import io.pontoon.ops.transfer.key.MovedSlots;
import io.pontoon.ops.transfer.key.TransferReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiPredicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link ShardFollower} and a thread for each master of a source. It keeps one follower for
 * each shard through failovers and resharding. Used by one thread.
 */
@NullMarked
final class Shards implements AutoCloseable {
  private static final int POLL_MILLIS = 10;
  private static final int END_MILLIS = 8_000;

  /**
   * How far Pontoon is behind.
   *
   * @param unknown why the lag is unknown (possibly an empty text), or null if it is known
   */
  record Lag(long bytes, @Nullable String unknown) {
    boolean isZero() {
      return unknown == null && bytes == 0;
    }

    @Override
    public String toString() {
      return unknown == null ? bytes + " bytes behind" : unknown;
    }
  }

  private static final class Shard {
    final ShardFollower follower;
    final ShardLag lag;
    final Thread thread;
    String masterId = "";
    Set<String> members = Set.of();

    Shard(ShardFollower follower, Thread thread) {
      this.follower = follower;
      this.lag = new ShardLag(follower);
      this.thread = thread;
    }
  }

  private final ImportRun run;
  private final Admission admission;
  private final MovedSlots moved;
  private final List<Shard> shards = new ArrayList<>();
  private final List<Shard> retired = new ArrayList<>();
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
  private @Nullable Thread refresher;
  private int numbered;
  private boolean hadDeadlines;
  private volatile boolean isClosed;

  Shards(ImportRun run, Admission admission) {
    this.run = run;
    this.admission = admission;
    ClusterNodes nodes = run.source().nodes();
    this.moved = new MovedSlots(run.source().isCluster(), nodes.masters());
    nodes.masters().forEach(master -> add(nodes, master));
    if (run.source().isCluster()) {
      refresher = start("refresh", new KeyRefresher(run, moved, () -> isClosed)::run);
    }
  }

  private Thread start(String name, Runnable work) {
    return Thread.ofPlatform()
        .name(name)
        .daemon()
        .uncaughtExceptionHandler((thread, e) -> failure.compareAndSet(null, e))
        .start(work);
  }

  private void add(ClusterNodes nodes, ClusterNodes.Node master) {
    Endpoint from = run.source().at(master.place());
    ShardFollower follower = new ShardFollower(run, numbered++, from, moved, admission);
    Shard shard = new Shard(follower, start("follow " + master.place(), follower::run));
    shard.masterId = master.id();
    shard.members = nodes.shardOf(master);
    shards.add(shard);
  }

  /** Throws the exception that stopped one of the threads, if any. */
  void check() {
    shards.forEach(shard -> failure.compareAndSet(null, shard.follower.feed().failure()));
    switch (failure.get()) {
      case null -> {}
      case RuntimeException e -> throw e;
      case Error e -> throw e;
      case Throwable e -> throw new IllegalStateException(e);
    }
  }

  /** Why a master does not allow replication; null if none has said so. */
  @Nullable String refusal() {
    for (Shard shard : shards) {
      if (shard.follower.feed().refusal() != null) {
        return shard.follower.place()
            + " does not allow replication: "
            + shard.follower.feed().refusal();
      }
    }
    return null;
  }

  boolean areSurveyed() {
    return shards.stream().allMatch(shard -> shard.follower.isSurveyed());
  }

  boolean areReplaying() {
    return shards.stream().allMatch(shard -> shard.follower.replay() != null);
  }

  /** Whether Pontoon has a whole snapshot and whole transactions after it, and no other writes. */
  boolean holdCut() {
    return shards.stream().allMatch(shard -> shard.follower.holdsCut());
  }

  /** See {@link ShardLag#cutTime}. A mirror has one shard. */
  long cutTime() {
    return shards.getFirst().lag.cutTime();
  }

  /** The progress line, which ends with {@code state} unless that is empty. */
  String progress(String state) {
    TransferReport report = run.report();
    return TransferReport.shown(report.keys())
        + " keys"
        + (areReplaying() ? ", then " + TransferReport.shown(report.commands()) + " commands" : "")
        + (state.isEmpty() ? "" : "; " + state);
  }

  boolean hasDeadlines() {
    return hadDeadlines || shards.stream().anyMatch(shard -> shard.follower.hasDeadlines());
  }

  long dataWrites() {
    return shards.stream()
        .map(shard -> shard.follower.replay())
        .mapToLong(replay -> replay == null ? 0 : replay.dataWrites())
        .sum();
  }

  void distrustSilence() {
    shards.forEach(shard -> shard.lag.distrustSilence());
  }

  /**
   * Measures the lag. Records the source's current replication offsets, and waits up to {@code
   * millis} for Pontoon to reach them. Returns how many bytes are then still missing.
   */
  Lag measure(long millis) {
    check();
    String unknown = followTopology();
    for (Shard shard : shards) {
      String why = shard.lag.mark();
      unknown = unknown == null || unknown.isEmpty() ? (why == null ? unknown : why) : unknown;
    }
    if (unknown != null) {
      return new Lag(0, unknown);
    }
    Timer timer = new Timer();
    long bytes = behind();
    for (; bytes > 0 && timer.millis() < millis; bytes = behind()) {
      Timer.pause(POLL_MILLIS);
    }
    long ticket = moved.ticket();
    while (bytes == 0 && !moved.isDone(ticket)) {
      if (timer.millis() > 2 * millis) {
        return new Lag(0, "reading the keys of slots that have moved");
      }
      Timer.pause(POLL_MILLIS);
    }
    check();
    return new Lag(bytes, null);
  }

  /** Updates the last {@link #measure} after {@link #close}, which may have finished a batch. */
  Lag remaining(Lag last) {
    long bytes = shards.stream().mapToLong(shard -> shard.lag.unapplied()).sum();
    return last.unknown() == null ? new Lag(bytes, null) : last;
  }

  private long behind() {
    return shards.stream().mapToLong(shard -> shard.lag.behind()).sum();
  }

  /**
   * Updates the followers to match the source's current masters. Returns null, or why they do not
   * cover the whole cluster at the moment.
   */
  private @Nullable String followTopology() {
    ClusterNodes nodes;
    try {
      nodes = run.source().refresh();
    } catch (ServerException e) {
      return e.getMessage();
    }

    assign(nodes);
    // Some writes of a removed shard may be missing, so its slots must be read from the source
    // again. That starts only after the shard's thread has ended, when none of its writes are in
    // flight.
    for (Shard shard : List.copyOf(retired)) {
      if (!shard.thread.isAlive()) {
        moved.moveAllOf(shard.follower.shard());
        retired.remove(shard);
      }
    }
    return retired.isEmpty() ? null : "a shard has left the cluster";
  }

  /**
   * Assigns each of the cluster's masters to a follower. A wrong assignment is safe: the master
   * cannot continue that follower's stream, and sends a new snapshot instead.
   */
  private void assign(ClusterNodes nodes) {
    List<ClusterNodes.Node> free = new ArrayList<>(nodes.masters());
    List<Shard> orphans = new ArrayList<>(shards);
    List<BiPredicate<Shard, ClusterNodes.Node>> matches =
        List.of(
            (shard, master) -> shard.masterId.equals(master.id()),
            (shard, master) -> shard.members.contains(master.id()));
    for (BiPredicate<Shard, ClusterNodes.Node> match : matches) {
      for (Shard shard : List.copyOf(orphans)) {
        free.stream()
            .filter(master -> match.test(shard, master))
            .findFirst()
            .ifPresent(master -> {
              free.remove(master);
              orphans.remove(shard);
              follow(shard, nodes, master);
            });
      }
    }
    orphans.forEach(this::retire);
    free.forEach(master -> add(nodes, master));
  }

  private void follow(Shard shard, ClusterNodes nodes, ClusterNodes.Node master) {
    shard.masterId = master.id();
    shard.members = nodes.shardOf(master);
    if (!shard.follower.place().equals(master.place())) {
      run.messages().say("following " + master.place() + " in place of " + shard.follower.place());
      shard.follower.feed().moveTo(run.source().at(master.place()));
    }
  }

  private void retire(Shard shard) {
    hadDeadlines |= shard.follower.hasDeadlines();
    shard.follower.end();
    shard.follower.feed().close();
    shard.lag.close();
    shards.remove(shard);
    retired.add(shard);
  }

  /** Waits a little until the writes in flight are answered, and for all of a mirror's batch. */
  @Override
  public void close() {
    if (isClosed) {
      return;
    }
    isClosed = true;
    shards.forEach(shard -> shard.follower.end());
    List<Thread> threads = new ArrayList<>(shards.stream().map(shard -> shard.thread).toList());
    if (refresher != null) {
      threads.add(refresher);
    }
    Timer timer = new Timer();
    while (threads.stream().anyMatch(Thread::isAlive)
        && (timer.millis() < END_MILLIS
            || shards.stream().anyMatch(shard -> shard.follower.isReplayingMirror()))) {
      Timer.pause(POLL_MILLIS);
    }
    for (Shard shard : shards) {
      shard.follower.feed().close();
      shard.lag.close();
    }
  }
}
