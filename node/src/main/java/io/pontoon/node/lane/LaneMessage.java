package io.pontoon.node.lane;

import io.netty.buffer.ByteBuf;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.node.lane.wire.ReplyOutbox;
import io.pontoon.node.lane.wire.SnapshotChunk;
import io.pontoon.node.raft.config.GroupConfig;
import io.pontoon.node.snapshot.SnapshotId;

/** Messages from other threads to a lane. Each variant says whether it may be lost. */
public sealed interface LaneMessage {
  /**
   * The part for this lane of a frame that arrived on another lane's connection; {@code replies}:
   * see {@link LaneFrames#take}. May be refused when the inbox is full: the sender repeats it.
   */
  record FrameArrived(PeerChannel from, ReplyOutbox.Router replies, byte kind, ByteBuf body)
      implements LaneMessage {}

  /** A frame's body from another group of this node. Must not be lost. */
  record FromSelf(byte kind, ByteBuf body) implements LaneMessage {}

  /** A WAL submission has completed or failed. Must not be lost. */
  record Written(LaneLog.Submission submission, Exception failure) implements LaneMessage {}

  /** A block of a snapshot was written, or failed to be. Must not be lost. */
  record BlockWritten(SnapshotId id, int bytes, Exception failure) implements LaneMessage {}

  /** A snapshot is durable and visible, or failed to become so. Must not be lost. */
  record SnapshotWritten(SnapshotId id, Exception failure) implements LaneMessage {}

  /** A chunk of a snapshot was read, to be sent, or the file was opened. Must not be lost. */
  record ChunkRead(OutgoingSnapshots.Stream stream, long offset, byte[] bytes, Exception failure)
      implements LaneMessage {}

  /**
   * A received chunk of a snapshot was stored, or the part received earlier was checked. Must not
   * be lost.
   */
  record ChunkStored(
      IncomingSnapshots.Stream stream,
      int bytes,
      long position,
      SnapshotChunk.Reply.State state,
      Exception failure)
      implements LaneMessage {}

  /**
   * A received snapshot was loaded into a state machine, or could not be. {@code config}: the
   * group's configuration there; null when the snapshot does not contain it. Must not be lost.
   */
  record SnapshotLoaded(IncomingSnapshots.Stream stream, GroupConfig config, Exception failure)
      implements LaneMessage {}

  /**
   * The cluster map has changed; {@code mayHost}: whether this node is certain to be the one that
   * the map names. Must not be lost.
   */
  record MapChanged(ClusterMap map, boolean mayHost) implements LaneMessage {}

  /** A task for the lane's thread, for tests and for stopping. Must not be lost. */
  record Call(Runnable call) implements LaneMessage {}
}
