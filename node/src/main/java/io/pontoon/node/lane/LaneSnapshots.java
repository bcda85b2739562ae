package io.pontoon.node.lane;

import io.netty.buffer.ByteBuf;
import io.pontoon.common.env.Disk;
import io.pontoon.common.protocol.Frame;
import io.pontoon.node.lane.wire.SnapshotChunk;
import io.pontoon.node.raft.Message;
import io.pontoon.node.raft.Ready;
import io.pontoon.node.replica.Replica;
import io.pontoon.node.replica.machine.StateMachine;
import io.pontoon.node.snapshot.SnapshotId;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The snapshots of one lane: written to disk, sent to followers, received from leaders. Owned by
 * the lane's thread.
 */
final class LaneSnapshots {
  private static final Logger log = LoggerFactory.getLogger(LaneSnapshots.class);

  private final LaneContext parts;
  private final int nodeId;
  private final SnapshotTaker here;
  private final OutgoingSnapshots out;
  private final IncomingSnapshots in;
  private final BackupSnapshots backups;

  LaneSnapshots(LaneContext parts, int nodeId, Consumer<LaneMessage> tell) {
    this.parts = parts;
    this.nodeId = nodeId;
    this.here = new SnapshotTaker(parts, tell);
    this.out = new OutgoingSnapshots(parts, tell);
    this.in = new IncomingSnapshots(parts, tell, this::reply);
    this.backups = new BackupSnapshots(parts, nodeId, this, tell);
  }

  void tick(long now) {
    out.tick(now);
    in.tick(now, nodeId);
    backups.tick(now);
  }

  /** Continues wherever disk and connections are ready for more. */
  void pump(long now) {
    in.pump(now); // first at the disk's rate limit: until it has arrived, a replica is of no use
    here.pump(now);
    out.pump();
  }

  /** Those that belong to backups. */
  BackupSnapshots backups() {
    return backups;
  }

  /** Whether this snapshot is under way. */
  boolean isWriting(SnapshotId id) {
    return here.isWriting(id);
  }

  boolean mayWrite(long bytes) {
    return here.mayBegin(bytes);
  }

  /** See {@link IncomingSnapshots#received}. */
  double received(int group) {
    return in.received(group);
  }

  long heldBytes() {
    return here.heldBytes();
  }

  void write(Replica replica, SnapshotId id, StateMachine.SnapshotSource source) {
    here.begin(replica, id, source);
  }

  void onBlockWritten(LaneMessage.BlockWritten block) {
    failed(here.onBlockWritten(block), block.id(), block.failure());
  }

  /** Returns the replica whose snapshot is now durable; null when there is none. */
  Replica onWritten(LaneMessage.SnapshotWritten written) {
    Replica replica = here.onWritten(written.id(), written.failure() == null);
    if (replica != null && written.failure() != null) {
      failed(replica, written.id(), written.failure());
      return null;
    }
    if (replica != null) {
      parts.meters().snapshots().increment();
      replica.snapshots().onWritten(written.id(), true);
      backups.onWritten(written.id());
    }
    return replica;
  }

  /**
   * Without snapshots the WAL cannot be truncated, and a disk that fails to write one will soon
   * fail to write the WAL. A disk that is only full may have space again.
   */
  private void failed(Replica replica, SnapshotId id, Exception failure) {
    if (replica == null) {
      return;
    }
    replica.snapshots().onWritten(id, false);
    if (failure instanceof Disk.NoSpaceException) {
      log.warn("group {}: no snapshot was taken: {}", id.group(), failure.getMessage());
      here.onFull();
      replica.snapshots().want();
    } else if (failure instanceof SnapshotCopy.UnreadableException) {
      log.warn("group {}: no snapshot was taken: {}", id.group(), failure.getMessage());
      replica.snapshots().onUnreadable();
    } else {
      parts.fatal().accept(failure);
    }
  }

  /** The replica leaves this node: its transfers end without a message to anybody. */
  void drop(Replica replica) {
    here.drop(replica);
    out.drop(replica);
    in.drop(replica);
  }

  void send(Replica replica, Ready.Transfer transfer, long now) {
    out.begin(replica, transfer.to(), now);
  }

  void onChunkRead(LaneMessage.ChunkRead chunk, long now) {
    out.onRead(chunk, now);
  }

  void onReply(ByteBuf body, long now) {
    out.onReply(Frame.message(SnapshotChunk.Reply.class, body), now);
  }

  void onChunk(Replica replica, SnapshotChunk chunk, long now) {
    if (chunk.to() == replica.replica()) {
      in.onChunk(replica, chunk, now);
    }
  }

  void onChunkStored(LaneMessage.ChunkStored stored, long now) {
    in.onStored(stored, now);
  }

  /** Tells the leader how much of its snapshot has arrived. */
  private void reply(
      IncomingSnapshots.Stream stream, long position, SnapshotChunk.Reply.State state) {
    SnapshotChunk.Reply reply = new SnapshotChunk.Reply(stream.id, stream.to, position, state);
    ByteBuf frame = Frame.of(parts.allocator(), Frame.SNAPSHOT_REPLY, reply);
    parts.links().send(stream.replica.info().nodeOf(stream.from), frame);
  }

  /** Gives a completely received snapshot to the replica. */
  void onLoaded(LaneMessage.SnapshotLoaded loaded) {
    StateMachine machine = in.onLoaded(loaded);
    if (machine == null) {
      return;
    }
    IncomingSnapshots.Stream stream = loaded.stream();
    stream.replica.onSnapshot(
        new Message.InstallSnapshot(
            stream.from,
            stream.to,
            stream.term,
            stream.id.index(),
            stream.id.term(),
            loaded.config() == null ? stream.replica.founding() : loaded.config()),
        machine);
  }

  /** The snapshot being written for this replica is no longer needed. */
  void cancel(Replica replica) {
    here.drop(replica);
  }

  /** Frees a state machine's memory, which may take a while. */
  void dispose(StateMachine machine) {
    parts.disk().execute(machine::close);
  }
}
