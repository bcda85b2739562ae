package io.pontoon.router.cluster.group;

import io.pontoon.common.protocol.ReadTerms;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.MovedCommand;
import io.pontoon.router.cluster.reply.ReplyConsumer;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.cluster.reply.Timing;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Handles the reads that a replica has returned because a transaction locks their keys. Most locks
 * are short, so the replicas are polled at first. Polling never succeeds while transactions follow
 * each other without a gap, so an older read queues for the lock through the leader's log.
 */
@NullMarked
final class LockedReads {
  private static final long POLL_NANOS = 50_000_000;

  /**
   * The size of the largest reply that is kept while a read at level ALL is sent a second time.
   * Kept replies do not count against the router's memory limit, so a larger reply is discarded and
   * read again.
   */
  private static final int HELD_BYTES_MAX = 64 << 10;

  private final int group;
  private final ClientSettings settings;
  private final NodeSender nodeSender;
  private final List<MovedCommand> taken = new ArrayList<>();

  LockedReads(int group, ClientSettings settings, NodeSender nodeSender) {
    this.group = group;
    this.settings = settings;
    this.nodeSender = nodeSender;
  }

  /**
   * Queues the read for the leader's log. Returns false, and does nothing, if the replicas should
   * be polled again. {@link #flush} must follow the last read of the batch.
   */
  boolean take(ReadBatch batch, MovedCommand read, long now) {
    if (read.sink() instanceof Queued queued && queued.release()) {
      return true;
    }
    long arrival = read.deadline() - settings.deadline();
    if (now - arrival < POLL_NANOS || batch.commands.epoch != nodeSender.epoch()) {
      return false;
    }
    taken.add(read.to(new Queued(read, batch.mode == ReadTerms.Mode.ALL, now)));
    return true;
  }

  /**
   * Sends the reads that {@link #take} has queued to the leader's log, all together so that they
   * keep their order.
   */
  void flush(long now) {
    if (!taken.isEmpty()) {
      List<MovedCommand> reads = List.copyOf(taken);
      taken.clear();
      nodeSender.readThroughLog(group, reads, now);
    }
  }

  /**
   * Receives the reply to a read that went through the log. That reply satisfies every consistency
   * level except ALL. At ALL the reply is kept, and the read is sent a second time. The second read
   * proves that all voters have caught up, even if it finds the keys locked again.
   */
  private final class Queued implements ReplySink {
    private final MovedCommand read;
    private final boolean needsAllVoters;
    private final long queuedAt;
    private byte @Nullable [] held;

    Queued(MovedCommand read, boolean needsAllVoters, long queuedAt) {
      this.read = read;
      this.needsAllVoters = needsAllVoters;
      this.queuedAt = queuedAt;
    }

    /** Delivers the held reply; returns false if there is none. */
    boolean release() {
      if (held == null) {
        return false;
      }
      read.sink().onReply(held, 0, held.length);
      return true;
    }

    @Override
    public Timing timing() {
      return read.sink().timing();
    }

    @Override
    public void onReply(byte[] from, int offset, int length) {
      if (!needsAllVoters || held != null) {
        read.sink().onReply(from, offset, length);
      } else if (length > HELD_BYTES_MAX) {
        nodeSender.moved(read.by(ReadTerms.Mode.ALL), queuedAt);
      } else {
        held = Arrays.copyOfRange(from, offset, offset + length);
        nodeSender.moved(read.to(this).by(ReadTerms.Mode.ALL), queuedAt);
      }
    }

    @Override
    public void onError(Failure failure) {
      read.sink().onError(failure.isIndeterminate() ? Failure.silent(group) : failure);
    }

    @Override
    public void onMoved() {
      read.sink().onMoved();
    }

    @Override
    public ReplyConsumer consumer() {
      return read.sink().consumer();
    }

    @Override
    public boolean isForClient() {
      return read.sink().isForClient();
    }
  }
}
