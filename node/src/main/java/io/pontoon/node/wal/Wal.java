package io.pontoon.node.wal;

import io.pontoon.common.env.Clock;
import io.pontoon.common.env.Disk;
import io.pontoon.common.env.Randomness;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The log of a node: all its groups in one sequence of segment files, one {@code fdatasync} for
 * whatever all lanes have submitted meanwhile.
 *
 * <p>Threads: {@link #submit}, {@link #status}, {@link #failure}, {@link #hasWork} any; {@link
 * #doWork} any but a lane, one after another; {@link #await}, {@link #close} the log's own thread;
 * {@link #maintain} one other, or the same. The log makes no threads: a runner is {@code while
 * (running) if (wal.doWork() == 0) wal.await(nanos)}, and the simulator calls {@code doWork} when
 * it likes. Never interrupt the log's thread or the one that maintains it: an interrupt during file
 * work closes the file under it. To stop, clear the runner's flag and let {@code await} run out.
 *
 * <p>The first failed write or sync kills the log: pending and later batches are told the failure,
 * nothing is tried again. After a failed sync the kernel may have dropped the bytes and still
 * report success next time, so a retry would acknowledge what is not there. A disk without space
 * for the next segment is no such failure, since that is noticed before anything is written there:
 * what waits goes on waiting, and is told nothing, until there is space.
 */
public final class Wal implements Closeable {
  private static final long SECOND = 1_000_000_000L;

  private final WalConfig config;
  private final Clock clock;
  private final WalListener listener;
  private final GroupTable groups;
  private final Segments segments;
  private final SpareSegments spareSegments;

  /** Bytes submitted since the log was opened, and those of them that were taken to be written. */
  private final AtomicLong submittedBytes = new AtomicLong();

  private final AtomicLong takenBytes = new AtomicLong();
  private final ArrayBlockingQueue<WalBatch> queue;

  /** Held by whoever writes. */
  private final ReentrantLock writing = new ReentrantLock();

  private final ArrayList<WalBatch> pending = new ArrayList<>();
  private final WalReplay replay;
  private final WalReader reader;
  private List<WalGroup> recovered;
  private WalBatch head; // taken from the queue while waiting

  /** The next record of the first batch in {@link #pending}: those before it have been written. */
  private int nextRecord;

  private volatile boolean stalled;
  private volatile long openBytes;

  private volatile boolean unsynced;
  private volatile long unsyncedSince;
  private boolean released;
  private volatile WalStatus status;
  private volatile Exception failure;
  private volatile boolean closed;

  private Wal(
      WalConfig config,
      Clock clock,
      WalListener listener,
      GroupTable groups,
      Segments segments,
      SpareSegments spareSegments,
      List<WalGroup> recovered,
      WalReplay replay,
      WalReader reader) {
    this.config = config;
    this.clock = clock;
    this.listener = listener;
    this.groups = groups;
    this.segments = segments;
    this.spareSegments = spareSegments;
    this.recovered = recovered;
    this.replay = replay;
    this.reader = reader;
    queue = new ArrayBlockingQueue<>(config.queueBatches());
    openBytes = segments.current().size - segments.writer().end();
    status = segments.status();
  }

  /**
   * Reads what is there, cuts a torn tail, and begins a new segment.
   *
   * @param disk a directory of its own, held exclusively by the caller
   * @throws WalDamagedException when bytes that had been synced are not what was written; for large
   *     entries, {@link #replay} may throw it instead
   * @throws IOException also when the log belongs to another cluster or node, or a segment is
   *     missing; the message is one line
   */
  public static Wal open(
      Disk disk, WalConfig config, Clock clock, Randomness randomness, WalListener listener)
      throws IOException {
    GroupTable groups = new GroupTable();
    Recovery recovery = new Recovery(disk, config, groups, true);
    List<WalGroup> recovered = recovery.run(listener);
    recovery.sealTail();
    SpareSegments spareSegments = new SpareSegments(disk, config.segmentBytes());
    spareSegments.recover();
    Segments segments =
        new Segments(disk, config, clock, randomness, listener, groups, spareSegments);
    segments.start(recovery);
    segments.collect();
    WalReplay replay = recovery.replay(segments.oldest().number);
    WalReader reader = new WalReader(disk, config, clock, groups);
    return new Wal(
        config, clock, listener, groups, segments, spareSegments, recovered, replay, reader);
  }

  /** Whether this is the name of a file that a log makes. */
  public static boolean isOwn(String name) {
    return name.matches("\\d{19}\\" + Segment.SUFFIX) || SpareSegments.isOwn(name);
  }

  /**
   * What was found, ascending by group. Given once: a second call returns an empty list, so that
   * the entries can be collected.
   */
  public List<WalGroup> takeRecovered() {
    List<WalGroup> taken = recovered;
    recovered = List.of();
    return taken;
  }

  /** The entries that {@link WalGroup} only counts; good until the log is first maintained. */
  public WalReplay replay() {
    return replay;
  }

  /** Reads entries for followers. Only for the thread that calls {@link #maintain}. */
  public WalReader reader() {
    return reader;
  }

  /** A batch to fill, submit and use again. */
  public WalBatch newBatch(WalBatch.Done done) {
    return new WalBatch(done, config.maxRecordBytes());
  }

  /**
   * Hands the batch over. False when the queue is full or the log is closed: the batch stays the
   * caller's, who tries again next cycle.
   */
  public boolean submit(WalBatch batch) {
    if (closed || !queue.offer(batch)) {
      return false;
    }
    submittedBytes.addAndGet(batch.bytes());
    return true;
  }

  /**
   * Whether {@link #doWork} has batches to write or a sync is due. A log that waits for space has
   * none, because its maintainer asks again when there may be some. Any thread.
   */
  public boolean hasWork() {
    return !stalled && (!queue.isEmpty() || nanosUntilSync() <= 0);
  }

  /** How long the last sync took, if batches wait for syncs; otherwise 0. Any thread. */
  public long awaitedSyncNanos() {
    return config.fsync() == Fsync.ALWAYS ? segments.lastSyncNanos() : 0;
  }

  /**
   * Writes and syncs all that waits, tells each batch. Returns how many batches that were; 0 when
   * there was nothing to do.
   */
  public int doWork() {
    writing.lock();
    try {
      return writeAll();
    } finally {
      writing.unlock();
    }
  }

  private int writeAll() {
    if (!stalled || failure != null) {
      takeUp();
    }
    int batches = pending.size();
    if (failure == null) {
      try {
        if (batches > 0) {
          batches = writePending(batches);
        }
        syncIfDue();
      } catch (IOException | RuntimeException e) {
        die(e);
        batches = pending.size();
      }
    }
    complete(batches);
    if (released && failure == null) {
      collect();
    }
    return batches;
  }

  private void takeUp() {
    int before = pending.size();
    if (head != null) {
      pending.add(head);
      head = null;
    }
    queue.drainTo(pending);
    for (int i = before; i < pending.size(); i++) {
      takenBytes.addAndGet(pending.get(i).bytes());
    }
  }

  /**
   * Waits until there is something for {@link #doWork}, at most so long, and not past the next due
   * sync.
   */
  public void await(long nanos) throws InterruptedException {
    if (stalled) {
      TimeUnit.NANOSECONDS.sleep(nanos);
    } else if (head == null) {
      head = queue.poll(Math.min(nanos, nanosUntilSync()), TimeUnit.NANOSECONDS);
    }
  }

  /**
   * Prepares the next segment file and drops freed ones, so that the log's thread need not. Call it
   * some ten times a second.
   */
  public void maintain() throws IOException {
    if (!closed && failure == null) {
      spareSegments.maintain();
      reader.dropIfIdle();
    }
  }

  /** Whether what was submitted waits for space on the disk. Any thread. */
  public boolean isStalled() {
    return stalled;
  }

  /** The position up to which the log is synced. No later start finds less. Any thread. */
  public long syncedEnd() {
    return segments.syncedEnd();
  }

  /** The position at which the log ended when it was opened; 0 for a new log. */
  public long recoveredEnd() {
    return segments.recoveredEnd();
  }

  /** Bytes submitted since the log was opened. Any thread. */
  public long submittedBytes() {
    return submittedBytes.get();
  }

  /** Of these, the bytes that were taken to be written. Any thread. */
  public long takenBytes() {
    return takenBytes.get();
  }

  /** At least so many bytes can be written without asking the disk for space. Any thread. */
  public long preparedBytes() {
    return spareSegments.readyBytes();
  }

  /** The bytes that are left in the segment that is being written. Any thread. */
  public long openBytes() {
    return openBytes;
  }

  /** Sets how many bytes of the disk the log must leave to others. Any thread. */
  public void leaveFree(long bytes) {
    spareSegments.leaveFree(bytes);
  }

  /** Sets how many bytes of freed segments are kept for reuse. For the maintaining thread. */
  public void keepSpare(long bytes) {
    spareSegments.keepSpare(bytes);
  }

  /** Batches handed over and not yet taken up. Any thread. */
  public int waiting() {
    return queue.size();
  }

  public WalStatus status() {
    return status;
  }

  /**
   * The last entry that a group still needs of this segment or an older one; else 0. Any thread.
   */
  public long lastNeeded(int group, long segment) {
    GroupState state = groups.find(group);
    return state == null ? 0 : state.lastNeeded(segment);
  }

  /** Why the log died, or null. */
  public Exception failure() {
    return failure;
  }

  /** Syncs and closes; batches still waiting are told a failure. Lanes must have stopped. */
  @Override
  public void close() throws IOException {
    if (closed) {
      return;
    }
    closed = true;
    try {
      if (failure == null) {
        segments.close();
        failure = new IOException("the log is closed");
      } else {
        segments.abandon();
      }
      spareSegments.close();
    } catch (IOException e) {
      failure = failure == null ? e : failure;
      throw e;
    } finally {
      doWork();
    }
  }

  /** Returns how many batches have been written: not all when the disk has no space for them. */
  private int writePending(int batches) throws IOException {
    RecordWriter writer = segments.writer();
    writer.resetCounts();
    long segment = segments.current().number;
    segments.freeing(stalled && WalBatch.anyFrees(pending, queue));
    int written = segments.putSynced() ? put(writer, batches) : 0;
    stalled = written < batches;
    writer.flush();
    segments.current().end = writer.end();
    openBytes = segments.current().size - writer.end();
    if (writer.records() > 0) {
      listener.written(written, writer.records(), writer.bytes());
    }
    if (config.fsync() == Fsync.ALWAYS) {
      segments.sync();
    } else if (!unsynced) {
      unsyncedSince = clock.monotonicNanos();
      unsynced = true;
    }
    if (segments.current().number != segment) {
      status = segments.status();
      released = true;
    }
    return written;
  }

  private int put(RecordWriter writer, int batches) throws IOException {
    for (int i = 0; i < batches; i++) {
      WalBatch batch = pending.get(i);
      while (nextRecord < batch.size) {
        int end = endOfReplacement(batch, nextRecord);
        if (!(end > nextRecord + 1
            ? replace(writer, batch, nextRecord, end)
            : put(writer, batch, nextRecord))) {
          return i;
        }
        nextRecord = Math.max(end, nextRecord + 1);
      }
      nextRecord = 0;
    }
    return batches;
  }

  /** The end of the entries from this record on that take the place of entries in the log. */
  private int endOfReplacement(WalBatch batch, int r) {
    GroupState group = batch.types[r] == Record.ENTRY ? groups.find(batch.groups[r]) : null;
    int end = group == null ? r : batch.endOfEntries(r, group.lastIndex);
    return batch.bytes(r, end) <= WalBatch.ATOMIC_BYTES_MAX ? end : r;
  }

  /**
   * The first entry supersedes all behind it. They may be the same entries, written again to free
   * an old segment, and then a power cut must not lose the later ones.
   */
  private boolean replace(RecordWriter writer, WalBatch batch, int from, int to)
      throws IOException {
    if (!segments.makeRoom((int) batch.bytes(from, to))) {
      return false;
    }
    GroupState group = groups.findOrAdd(batch.groups[from]);
    for (int r = from; r < to; r++) {
      refuse(group.refuseEntry(batch.first[r]));
      group.entry(batch.first[r], segments.current());
    }
    released = true;
    writer.putAtomically(batch, from, to);
    return true;
  }

  /** Returns false, and does nothing, when the disk has no space for it. */
  private boolean put(RecordWriter writer, WalBatch batch, int r) throws IOException {
    byte type = batch.types[r];
    int id = batch.groups[r];
    long a = batch.first[r];
    long b = batch.second[r];
    byte[] payload = batch.payloads[r];
    // Room first: a new segment begins with the states as they were before this record.
    if (!segments.makeRoom(Record.sizeOf(payload.length))) {
      return false;
    }
    switch (type) {
      case Record.ENTRY -> {
        GroupState group = groups.findOrAdd(id);
        refuse(group.refuseEntry(a));
        released |= a <= group.lastIndex; // Superseded entries may have held the oldest segment.
        group.entry(a, segments.current());
      }
      case Record.HARD_STATE -> {
        GroupState group = groups.findOrAdd(id);
        group.term = a;
        group.votedFor = (int) b;
      }
      case Record.SETTLED -> {
        GroupState group = groups.find(id);
        if (group == null || a <= group.settledIndex) {
          return true; // nothing new: not worth a record
        }
        refuse(group.refuseSettled(a));
        group.settled(a);
      }
      default -> putRare(type, id, a, b, payload);
    }
    writer.put(type, batch.kinds[r], id, a, b, payload);
    return true;
  }

  private void putRare(byte type, int id, long a, long b, byte[] payload) {
    switch (type) {
      case Record.MARK -> {
        refuse(groups.findOrAdd(id).refuseMark(a));
        groups.findOrAdd(id).mark(a, b);
        released = true;
      }
      case Record.INSTALL -> {
        groups.findOrAdd(id).install(a, b);
        released = true;
      }
      case Record.METADATA -> groups.findOrAdd(id).metadata = payload;
      case Record.FORGET -> {
        groups.remove(id);
        released = true;
      }
      default -> throw new IllegalStateException("record type " + type);
    }
  }

  /**
   * A lane that breaks the order of its log would leave one that cannot be read back: better to
   * stop now.
   */
  private static void refuse(String why) {
    if (why != null) {
      throw new IllegalStateException(why);
    }
  }

  private void syncIfDue() throws IOException {
    if (unsynced && nanosUntilSync() <= 0) {
      segments.sync();
      unsynced = false;
    }
  }

  private long nanosUntilSync() {
    if (config.fsync() != Fsync.EVERYSEC || !unsynced || failure != null) {
      return Long.MAX_VALUE;
    }
    return unsyncedSince + SECOND - clock.monotonicNanos();
  }

  private void complete(int batches) {
    for (int i = 0; i < batches; i++) {
      WalBatch batch = pending.get(i);
      batch.done.done(batch, failure);
    }
    pending.subList(0, batches).clear();
  }

  /** After the batches are told, so that nobody waits for it. */
  private void collect() {
    released = false;
    try {
      segments.collect();
      status = segments.status();
    } catch (IOException | RuntimeException e) {
      die(e);
    }
  }

  private void die(Exception cause) {
    failure = cause;
    stalled = false;
    listener.failed(cause);
  }
}
