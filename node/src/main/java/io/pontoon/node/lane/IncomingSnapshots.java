package io.pontoon.node.lane;

import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.lane.capacity.DiskSpace;
import io.pontoon.node.lane.wire.SnapshotChunk;
import io.pontoon.node.lane.wire.SnapshotChunk.Reply.State;
import io.pontoon.node.raft.config.GroupConfig;
import io.pontoon.node.replica.Replica;
import io.pontoon.node.replica.machine.StateMachine;
import io.pontoon.node.snapshot.SnapshotId;
import io.pontoon.node.snapshot.SnapshotReader;
import io.pontoon.node.snapshot.SnapshotReceiver;
import io.pontoon.node.store.Tiering;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Snapshots received from leaders, at most one for each group. Each is checked and stored as it
 * arrives, then loaded into a new state machine beside the one in use. Both happen on the disk
 * thread, a little at a time: the lane keeps sending heartbeats, and only has to swap the state
 * machines. A partly received file survives broken connections and restarts.
 */
final class IncomingSnapshots {
  private static final Logger log = LoggerFactory.getLogger(IncomingSnapshots.class);

  /** A transfer is given up when its leader has sent nothing for this long. */
  private static final long TIMEOUT_NANOS = 60_000_000_000L;

  /** Receiving gets this multiple of the disk share, since a group lacks a replica meanwhile. */
  private static final int RECEIVED_PRIORITY = 3;

  /** Loaded in one go; other tasks of the disk thread run in between. */
  private static final int SLICE_BYTES = 256 << 10;

  /** An offer that does not fit is failed this often, to free the sender's turn for others. */
  private static final long GIVE_WAY_NANOS = 5_000_000_000L;

  private final LaneContext parts;
  private final Consumer<LaneMessage> tell;
  private final Replies replies;
  private final Map<Integer, Stream> streams = new LinkedHashMap<>();

  /** Stored chunks that are not acknowledged yet, since the disk's rate limit does not allow it. */
  private final ArrayDeque<LaneMessage.ChunkStored> unacknowledged = new ArrayDeque<>();

  /** By group: snapshots that did not fit this node's memory. */
  private final Map<Integer, Refusal> refusals = new HashMap<>();

  /** {@code bytes}: the least that the group is known to need; {@code at}: the last FAILED. */
  private record Refusal(long bytes, long at) {}

  /** Whether this node leads any group. Otherwise no client waits for its disk alone. */
  private boolean servesClients = true;

  /** Sends replies to a leader. */
  interface Replies {
    void send(Stream stream, long position, State state);
  }

  /** One snapshot being received. */
  static final class Stream {
    final Replica replica;
    final SnapshotId id;
    final long fingerprint;
    final long size;
    int from;
    int to;
    long term;
    SnapshotReceiver receiver; // used by the disk thread
    SnapshotReader reader; // used by the disk thread
    StateMachine machine; // used by the disk thread while it loads

    /** The memory of the state that this snapshot replaces. */
    final long replacedBytes;

    /** Null if the disk has no space for it. */
    DiskSpace.Claim claim;

    /** The part of it that cannot go cold; 0 without tiering. */
    final long replacedFixedBytes;

    /** Set by the disk thread: how much of the file is loaded, and the memory that takes. */
    volatile long loadedBytes;

    volatile long usedBytes;
    volatile boolean overflowed;

    /** Whether the part received earlier has been checked. */
    boolean ready;

    /** The offset of the next chunk to be stored. */
    long announced;

    boolean gapTold;
    boolean loading;
    long heardAt;

    Stream(Replica replica, SnapshotChunk offer) {
      this.replica = replica;
      this.id = offer.id();
      this.fingerprint = offer.fingerprint();
      this.size = offer.size();
      this.replacedBytes = replica.machine().usedBytes();
      Tiering tiering = replica.machine().tiering();
      this.replacedFixedBytes = tiering == null ? 0 : tiering.usage().fixedBytes();
    }

    void releaseClaim() {
      if (claim != null) {
        claim.release(false);
      }
    }

    boolean isOf(SnapshotChunk chunk) {
      return id.equals(chunk.id()) && fingerprint == chunk.fingerprint() && size == chunk.size();
    }
  }

  IncomingSnapshots(LaneContext parts, Consumer<LaneMessage> tell, Replies replies) {
    this.parts = parts;
    this.tell = tell;
    this.replies = replies;
  }

  void onChunk(Replica replica, SnapshotChunk chunk, long now) {
    Stream stream = streams.get(replica.group());
    boolean known = stream != null && stream.isOf(chunk);
    if (chunk.isOffer()) {
      onOffer(replica, chunk, known ? stream : null, now);
    } else if (known && stream.ready && chunk.term() == stream.term) {
      stream.heardAt = now;
      onBytes(stream, chunk);
    } // otherwise a late chunk of a transfer that was given up
  }

  private void onOffer(Replica replica, SnapshotChunk offer, Stream known, long now) {
    Stream stream = known;
    if (stream == null) {
      Stream old = streams.get(replica.group());
      if (old != null && offer.term() < old.term) {
        return; // from a former leader
      }
      stream = new Stream(replica, offer);
      if (old != null) {
        drop(old, false);
      }
      address(stream, offer, now);
      if (!reserveMemory(stream, now)) {
        return;
      }
      stream.claim = parts.diskSpace().claimReceived(replica, offer.size());
      if (stream.claim == null || !parts.transfers().takeIn()) {
        stream.releaseClaim();
        parts.snapshotMemory().release(replica.group());
        replies.send(stream, 0, State.LATER);
        return;
      }
      begin(stream);
      return;
    }
    address(stream, offer, now);
    if (stream.loading) {
      replies.send(stream, stream.size, State.LOADING);
    } else if (stream.ready) {
      Stream asked = stream;
      parts.disk().execute(() -> tell.accept(stored(asked, State.GO_ON_FROM, null)));
    }
  }

  /**
   * Reserves memory for an offered snapshot, or refuses it. A state is no smaller than its file.
   */
  private boolean reserveMemory(Stream stream, long now) {
    int group = stream.replica.group();
    Refusal before = refusals.get(group);
    long bytes = Math.max(stream.size, before == null ? 0 : before.bytes);
    // The old state stays until the new one is loaded, so the machine must hold both.
    long missing = parts.memory().room().missingForSnapshot(bytes);
    if (group == GroupInfo.META
        || (missing == 0 && parts.snapshotMemory().reserve(group, bytes - stream.replacedBytes))) {
      refusals.remove(group);
      return true;
    }
    if (before == null) {
      log.warn(
          "group {}: refusing a snapshot of {} bytes, which {}", group, bytes, misfit(missing));
      refusals.put(group, new Refusal(0, now));
    }
    boolean givesWay = before != null && now - before.at >= GIVE_WAY_NANOS;
    if (givesWay) {
      refusals.put(group, new Refusal(before.bytes, now));
    }
    replies.send(stream, 0, givesWay ? State.FAILED : State.LATER);
    return false;
  }

  /** {@code missing} is what the machine lacks; 0 if the node's own limit is in the way. */
  private static String misfit(long missing) {
    return missing == 0
        ? "does not fit memory.max; raise that and any tiering.data-max, or add a node"
        : "does not fit this machine or container: at least "
            + Math.ceilDiv(missing, 1 << 20)
            + " MiB are missing; restart the node with more memory, or add a node";
  }

  /** The share of a group's snapshot that is received and loaded; -1 if none is on its way. */
  double received(int group) {
    Stream stream = streams.get(group);
    if (stream == null) {
      return refusals.containsKey(group) ? 0 : -1;
    }
    long stored = stream.loading ? stream.size : stream.announced;
    return Math.min(1, (stored + stream.loadedBytes) / (2.0 * Math.max(1, stream.size)));
  }

  /** The leader may be another than the one that began the transfer. */
  private static void address(Stream stream, SnapshotChunk offer, long now) {
    stream.from = offer.from();
    stream.to = offer.to();
    stream.term = offer.term();
    stream.heardAt = now;
  }

  private void begin(Stream stream) {
    streams.put(stream.replica.group(), stream);
    log.info(
        "group {}: receiving the snapshot of index {}, {} bytes",
        stream.replica.group(),
        stream.id.index(),
        stream.size);
    parts.disk().execute(() -> recheck(stream));
  }

  private void recheck(Stream stream) {
    try {
      if (stream.receiver == null) {
        stream.receiver = parts.snapshots().receive(stream.id, stream.fingerprint, stream.size);
      }
      if (stream.receiver.recheck()) {
        State state = stream.receiver.complete() ? State.LOADING : State.GO_ON_FROM;
        tell.accept(stored(stream, state, null));
      } else {
        parts.disk().execute(() -> recheck(stream));
      }
    } catch (IOException failed) {
      tell.accept(stored(stream, State.FAILED, failed));
    }
  }

  private static LaneMessage.ChunkStored stored(Stream stream, State state, Exception failure) {
    long position = stream.receiver == null ? 0 : stream.receiver.position();
    return new LaneMessage.ChunkStored(stream, 0, position, state, failure);
  }

  private void onBytes(Stream stream, SnapshotChunk chunk) {
    if (chunk.offset() == stream.announced) {
      stream.announced += chunk.bytes().length;
      stream.claim.wrote(chunk.bytes().length);
      stream.gapTold = false;
      parts.disk().execute(() -> store(stream, chunk));
    } else if (chunk.offset() > stream.announced && !stream.gapTold) {
      stream.gapTold = true; // once for all chunks under way after the gap
      replies.send(stream, stream.announced, State.GO_ON_FROM);
    }
  }

  private void store(Stream stream, SnapshotChunk chunk) {
    State state = State.GOING_ON;
    Exception failure = null;
    long before = parts.clock().monotonicNanos();
    try {
      stream.receiver.chunk(chunk.offset(), chunk.bytes());
      state = stream.receiver.complete() ? State.LOADING : State.GOING_ON;
    } catch (IOException failed) {
      state = State.FAILED;
      failure = failed;
    }
    int bytes = chunk.bytes().length;
    parts.share().wrote(bytes, parts.clock().monotonicNanos() - before);
    tell.accept(
        new LaneMessage.ChunkStored(stream, bytes, stream.receiver.position(), state, failure));
  }

  void onStored(LaneMessage.ChunkStored stored, long now) {
    Stream stream = stored.stream();
    // Repeated chunks report completion again. A second load would share the first one's reader,
    // and at its end free the state that the replica is using.
    if (streams.get(stream.replica.group()) != stream || stream.loading) {
      return;
    }
    switch (stored.state()) {
      case GOING_ON -> {
        parts.share().draw(servesClients ? stored.bytes() / RECEIVED_PRIORITY : 0);
        unacknowledged.add(stored);
        pump(now);
      }
      case GO_ON_FROM -> {
        stream.ready = true;
        stream.announced = stored.position();
        stream.gapTold = false;
        replies.send(stream, stored.position(), State.GO_ON_FROM);
      }
      case LOADING -> {
        stream.ready = true;
        stream.loading = true;
        replies.send(stream, stored.position(), State.LOADING);
        StateMachine machine = stream.replica.machine().fresh();
        parts.disk().execute(() -> load(stream, machine));
      }
      default -> fail(stream, stored.failure());
    }
  }

  /**
   * Acknowledges stored chunks as the disk's rate limit allows: the leader sends no faster than
   * that.
   */
  void pump(long now) {
    while (!unacknowledged.isEmpty() && (!servesClients || parts.share().mayDraw(now))) {
      LaneMessage.ChunkStored stored = unacknowledged.poll();
      if (streams.get(stored.stream().replica.group()) == stored.stream()) {
        replies.send(stored.stream(), stored.position(), State.GOING_ON);
      }
    }
  }

  private void load(Stream stream, StateMachine machine) {
    try {
      if (stream.reader == null) {
        stream.machine = machine;
        stream.reader = stream.receiver.read();
      }
      int loaded = 0;
      while (loaded < SLICE_BYTES) {
        byte[] block = stream.reader.nextBlock();
        if (block == null) {
          machine.loaded();
          byte[] metadata = stream.reader.metadata();
          GroupConfig config = metadata.length == 0 ? null : GroupConfig.decode(metadata);
          stream.reader.close();
          stream.receiver.publish();
          parts.snapshots().deleteBefore(stream.id.group(), stream.id.index());
          tell.accept(new LaneMessage.SnapshotLoaded(stream, config, null));
          return;
        }
        machine.load(block);
        loaded += block.length;
      }
      checkMemory(stream, machine, loaded);
      parts.disk().execute(() -> load(stream, machine));
    } catch (IOException | IllegalArgumentException failed) {
      tell.accept(new LaneMessage.SnapshotLoaded(stream, null, failed));
    }
  }

  /** Small keys take several times their size in the file, which shows only while they load. */
  private void checkMemory(Stream stream, StateMachine machine, int loaded) throws IOException {
    stream.loadedBytes = stream.loadedBytes + loaded;
    stream.usedBytes = machine.usedBytes();
    long missing =
        stream.id.group() == GroupInfo.META ? 0 : parts.memory().room().missingForSnapshot(0);
    if (missing > 0
        || !parts.snapshotMemory().raise(stream.id.group(), stream.usedBytes - stream.replacedBytes)
        || (machine.tiering() != null
            && parts.snapshotMemory().exceedsMemory(stream.replacedFixedBytes))) {
      stream.overflowed = true;
      throw new IOException("it " + misfit(missing));
    }
  }

  /**
   * Returns the state machine that holds the snapshot, now owned by the caller; null when loading
   * failed.
   */
  StateMachine onLoaded(LaneMessage.SnapshotLoaded loaded) {
    Stream stream = loaded.stream();
    if (streams.get(stream.replica.group()) != stream) {
      parts.disk().execute(stream.machine::close);
      return null;
    }
    if (loaded.failure() != null) {
      if (stream.machine != null) {
        parts.disk().execute(stream.machine::close);
      }
      if (stream.overflowed) {
        refusals.put(stream.id.group(), new Refusal(stream.usedBytes, stream.heardAt));
      }
      fail(stream, loaded.failure());
      return null;
    }
    end(stream);
    replies.send(stream, stream.size, State.ARRIVED);
    return stream.machine;
  }

  private void fail(Stream stream, Exception failure) {
    log.warn(
        "group {}: receiving the snapshot of index {} failed: {}",
        stream.id.group(),
        stream.id.index(),
        failure.getMessage());
    drop(stream, true);
    replies.send(stream, 0, State.FAILED);
  }

  /** Gives up transfers whose leader has stopped sending; the part received stays on disk. */
  void tick(long now, int node) {
    servesClients = streams.isEmpty() || parts.leaderBroadcast().leadsAny(node);
    refusals.values().removeIf(refusal -> now - refusal.at > TIMEOUT_NANOS);
    for (Stream stream : java.util.List.copyOf(streams.values())) {
      if (!stream.loading && now - stream.heardAt > TIMEOUT_NANOS) {
        drop(stream, false);
      }
    }
  }

  /** Accepts nothing more for this replica, and deletes what was received. */
  void drop(Replica replica) {
    refusals.remove(replica.group());
    Stream stream = streams.get(replica.group());
    if (stream != null && stream.replica == replica) {
      drop(stream, true);
    }
  }

  private void drop(Stream stream, boolean spoiled) {
    end(stream);
    parts.disk().execute(() -> close(stream, spoiled));
  }

  private void end(Stream stream) {
    streams.remove(stream.replica.group());
    stream.releaseClaim();
    parts.transfers().giveBackIn();
    parts.snapshotMemory().release(stream.replica.group());
  }

  private static void close(Stream stream, boolean spoiled) {
    try {
      if (stream.reader != null) {
        stream.reader.close();
      }
      if (stream.receiver != null && spoiled) {
        stream.receiver.discard();
      } else if (stream.receiver != null) {
        stream.receiver.close();
      }
    } catch (IOException failed) {
      log.debug("snapshot of group {}: {}", stream.id.group(), failed.getMessage());
    }
  }
}
