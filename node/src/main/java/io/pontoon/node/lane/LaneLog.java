package io.pontoon.node.lane;

import io.pontoon.node.lane.replicas.SharedSync;
import io.pontoon.node.raft.Entry;
import io.pontoon.node.raft.Message;
import io.pontoon.node.raft.Ready.Persist;
import io.pontoon.node.replica.Replica;
import io.pontoon.node.snapshot.SnapshotId;
import io.pontoon.node.wal.Wal;
import io.pontoon.node.wal.WalBatch;
import io.pontoon.node.wal.WalGroup;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * A lane's access to the WAL: gathers the writes of its replicas in one cycle, submits them
 * together at the cycle's end, and tells the replicas when they are durable.
 */
public final class LaneLog {
  /** How a log entry's kind is recorded: its position in {@link Entry.Kind}. */
  private static final byte[] KINDS = {0, 1, 2};

  private final Lane lane;
  private final Wal wal;
  private final Runnable askLogThread;
  private final Runnable handOver;
  private final ArrayDeque<Submission> free = new ArrayDeque<>();
  private final SharedSync sharedSync = new SharedSync();
  private Submission open;
  private boolean planned;
  private boolean timerArmed;
  private int underWay;
  private long waitingSince;
  private boolean anyCompleted;

  /** The writes of one cycle and the replicas that wait for them; reused once it has completed. */
  static final class Submission {
    private final WalBatch batch;
    private final List<Replica> replicas = new ArrayList<>();
    private final List<Persist> persists = new ArrayList<>();

    private Submission(Lane lane, Wal wal) {
      batch = wal.newBatch((done, failure) -> lane.tell(new LaneMessage.Written(this, failure)));
    }
  }

  /** {@code askLogThread}: see {@link Lane}. */
  LaneLog(Lane lane, Wal wal, Runnable askLogThread) {
    this.lane = lane;
    this.wal = wal;
    this.askLogThread = askLogThread;
    Runnable work = this::handOver;
    this.handOver = () -> lane.guarded(work);
    this.open = new Submission(lane, wal);
  }

  /** Adds a replica's write; {@link #completed} follows when it is durable. */
  void add(Replica replica, Persist persist) {
    WalBatch batch = open.batch;
    int group = replica.group();
    if (persist.hardState() != null) {
      batch.hardState(group, persist.hardState().term(), persist.hardState().votedFor());
    }
    if (persist.install() != null) {
      batch.install(group, persist.install().index(), persist.install().term());
    }
    List<Entry> entries = persist.entries();
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      batch.entry(
          group, entry.index(), entry.term(), KINDS[entry.kind().ordinal()], entry.payload());
    }
    // Applied entries were submitted to the WAL before, and are committed: after a restart they may
    // be applied without asking other replicas.
    batch.settled(group, replica.appliedIndex());
    if (askLogThread != null && !entries.isEmpty()) {
      sharedSync.wrote(replica.leaderNode(), lane.now());
    }
    open.replicas.add(replica);
    open.persists.add(persist);
  }

  /**
   * Records that a snapshot is durable: the WAL may be truncated behind it, and the group's log
   * continues there.
   */
  void mark(SnapshotId id) {
    open.batch.mark(id.group(), id.index(), id.term());
  }

  /** The group's log begins anew after a durable snapshot. */
  void install(SnapshotId id) {
    open.batch.install(id.group(), id.index(), id.term());
  }

  /** See {@link io.pontoon.node.replica.ReplicaHost#startsBehind}. */
  void startsBehind(SnapshotId id, boolean logFollows) {
    if (logFollows) {
      mark(id);
    } else {
      install(id);
    }
  }

  /** Records which replica the group's log belongs to from here on. */
  public void belongs(int group, int replica) {
    open.batch.metadata(group, ByteBuffer.allocate(4).putInt(replica).array());
  }

  /** The replica that {@link #belongs} recorded: the first record of every log. */
  public static int owner(WalGroup found) {
    return ByteBuffer.wrap(found.metadata()).getInt();
  }

  /** Removes the group: nothing of it is recovered at the next start. */
  public void forget(int group) {
    open.batch.forget(group);
  }

  /**
   * Submits what has gathered. If the queue is full, it stays for the next cycle. Replicas may wait
   * for a submission without any write: they wait for earlier ones.
   */
  void submit() {
    boolean anything = !open.batch.isEmpty() || !open.replicas.isEmpty();
    if (anything && wal.submit(open.batch)) {
      waitingSince = underWay == 0 ? lane.now() : waitingSince;
      underWay++;
      open = free.isEmpty() ? new Submission(lane, wal) : free.poll();
    }
  }

  /**
   * If the WAL's thread works only when asked, schedules the request as the last task on this
   * thread. One sync then covers all cycles of this turn of the loop.
   */
  void write() {
    if (askLogThread != null && !planned) {
      planned = true;
      lane.loop().executeLast(handOver);
    }
  }

  /** See {@link SharedSync#announce}. */
  void expectRound() {
    sharedSync.announce();
  }

  /** How long submissions have waited without any of them completing. */
  long stalledNanos(long now) {
    return underWay == 0 ? 0 : now - waitingSince;
  }

  /** Whether all submissions have completed. */
  boolean isIdle() {
    return underWay == 0;
  }

  /** Whether a submission has completed since the last call. */
  boolean takeCompleted() {
    boolean any = anyCompleted;
    anyCompleted = false;
    return any;
  }

  /**
   * Wakes the WAL's thread. The lane never writes or syncs itself, however fast the disk has been,
   * because any call can hang, and reads and heartbeats would wait with it.
   */
  private void handOver() {
    planned = false;
    long delay = sharedSync.delay(lane.monotonicNanos());
    if (delay > 0) {
      wakeAfter(delay);
      return;
    }
    if (wal.hasWork()) {
      askLogThread.run();
    }
    sharedSync.synced(wal.awaitedSyncNanos());
  }

  private void wakeAfter(long nanos) {
    if (!timerArmed) {
      timerArmed = true;
      lane.loop()
          .schedule(
              () -> {
                timerArmed = false;
                write();
              },
              nanos);
    }
  }

  /** A submission is durable: sends the messages that waited for it, and tells its replicas. */
  void completed(Submission done) {
    underWay--;
    waitingSince = lane.now();
    anyCompleted = true;
    for (int i = 0; i < done.replicas.size(); i++) {
      Replica replica = done.replicas.get(i);
      Persist persist = done.persists.get(i);
      List<Message> messages = persist.thenSend();
      for (int m = 0; m < messages.size(); m++) {
        lane.send(replica, messages.get(m));
      }
      lane.persisted(replica, persist.number());
    }
    done.batch.clear();
    done.replicas.clear();
    done.persists.clear();
    free.add(done);
  }
}
