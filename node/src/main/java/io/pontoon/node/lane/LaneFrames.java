package io.pontoon.node.lane;

import io.netty.buffer.ByteBuf;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.protocol.BackupRequest;
import io.pontoon.common.protocol.ClientBatch;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.protocol.LongReply;
import io.pontoon.common.protocol.archive.ArchiveRequest;
import io.pontoon.node.lane.replicas.LaneReplicas;
import io.pontoon.node.lane.replicas.Quarantine;
import io.pontoon.node.lane.wire.ArrivingAppend;
import io.pontoon.node.lane.wire.CommitNotices;
import io.pontoon.node.lane.wire.RaftWire;
import io.pontoon.node.lane.wire.ReplyOutbox;
import io.pontoon.node.lane.wire.SnapshotChunk;
import io.pontoon.node.raft.Message;
import io.pontoon.node.replica.Replica;
import io.pontoon.node.replica.batch.LongReplies;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import io.pontoon.node.store.memory.ColdReadError;
import java.util.HashMap;
import java.util.Map;

/**
 * Reads the frames that arrive for the groups of one lane, and gives each replica its part. Owned
 * by the lane's thread.
 */
public final class LaneFrames {
  private final Lane lane;
  private final LaneReplicas replicas;
  private final LaneSnapshots snapshots;
  private final ReplyOutbox replies;
  private final Quarantine quarantine;
  private final ClientBatch batch = new ClientBatch();
  private final JointReservation joint;

  /** By group, at most one each: Appends of which not all has come. */
  private final Map<Integer, ArrivingAppend> arriving = new HashMap<>();

  LaneFrames(Lane lane, LaneSnapshots snapshots) {
    this.lane = lane;
    this.replicas = lane.replicas();
    this.replies = lane.replies();
    this.snapshots = snapshots;
    this.joint = new JointReservation(lane, this::serving);
    this.quarantine = lane.parts().nodeMessageHandler().quarantine();
  }

  /** A frame, or a part of one, that another lane has read; its body is released here. */
  void onArrived(LaneMessage.FrameArrived frame) {
    ByteBuf body = frame.body();
    try {
      take(frame.kind(), body, frame.replies());
    } catch (IllegalArgumentException damaged) {
      frame.from().close();
    } finally {
      body.release();
    }
  }

  /** A frame from another group of this node; its body is released here. */
  void onFromSelf(LaneMessage.FromSelf frame) {
    try {
      take(frame.kind(), frame.body(), null);
    } finally {
      frame.body().release();
    }
  }

  /**
   * A frame for groups of this lane.
   *
   * @param router where replies go; null for a peer that may not send commands
   * @throws IllegalArgumentException when it is damaged, or not for lanes
   */
  public void take(byte kind, ByteBuf body, ReplyOutbox.Router router) {
    if (lane.isClosed()) {
      return; // A stopping node still reads its connections after it has freed its replicas.
    }
    try {
      dispatch(kind, body, router);
    } catch (ColdReadError | InternalError unreadable) {
      // A follower applies its backlog before a read, and may then fail to read a cold value.
      lane.fail(unreadable);
    }
  }

  private void dispatch(byte kind, ByteBuf body, ReplyOutbox.Router router) {
    switch (kind) {
      case Frame.CLIENT -> {
        if (router == null) {
          throw new IllegalArgumentException("only routers send commands");
        }
        onClientFrame(body, router);
      }
      case Frame.BACKUP_REQUEST -> {
        if (router == null) {
          throw new IllegalArgumentException("only routers take backups");
        }
        onBackupRequest(body, router);
      }
      case Frame.ARCHIVE_REQUEST -> {
        if (router == null) {
          throw new IllegalArgumentException("only routers read the log");
        }
        lane.readClock();
        lane.archive().onRequest(Frame.message(ArchiveRequest.class, body), router.channel());
        lane.wake();
      }
      case Frame.REPLY_FETCH -> {
        if (router == null) {
          throw new IllegalArgumentException("only routers fetch replies");
        }
        onReplyFetch(body, router.channel());
      }
      case Frame.RAFT -> onRaftFrame(body);
      case Frame.COMMITS -> onCommits(body);
      case Frame.RAFT_PIECE -> onRaftPiece(body);
      case Frame.SNAPSHOT_CHUNK -> onSnapshotChunk(body);
      case Frame.SNAPSHOT_REPLY -> onSnapshotReply(body);
      case Frame.SLOT_PIECE,
          Frame.SLOT_REPLY,
          Frame.TRANSACTION,
          Frame.RULE_PIECE,
          Frame.RULE_REPLY ->
          onSlotFrame(kind, body);
      default ->
          throw new IllegalArgumentException("a frame of kind " + kind + " is not for lanes");
    }
  }

  /** A group's replica; null when there is none here, or when it is quarantined. */
  Replica serving(int group) {
    Replica replica = replicas.find(group);
    return replica == null || QuarantineHalt.halts(quarantine, lane, replica) ? null : replica;
  }

  private void deliver(Replica replica, Message message) {
    if ((message instanceof Message.PreVoteReply || message instanceof Message.TimeoutNow)
        && !lane.parts().heartbeat().electionGate().admits(lane.now())) {
      return; // Raft treats the message as lost, and tries again.
    }
    replica.onMessage(message);
    if (replica.conflictIndex() > 0) {
      quarantine.conflict(
          replica.group(),
          replica.replica(),
          "its leader has committed another entry at index " + replica.conflictIndex());
    }
  }

  /** A router's commands. */
  private void onClientFrame(ByteBuf body, ReplyOutbox.Router router) {
    lane.readClock();
    while (!lane.isClosed() && batch.next(body)) {
      if (batch.seq() == 0 && batch.session() == ClientBatch.JOINT) {
        joint.take(batch, body, router);
        continue;
      }
      int end = body.readerIndex() + batch.length();
      Replica replica = serving(batch.group());
      if (replica != null) {
        lane.prepare(replica);
        replica.onClientBatch(batch, body, router);
        replies.accepted();
      } else {
        router.refuse(batch.group(), batch.requestId());
      }
      body.readerIndex(end);
    }
    lane.wake();
  }

  /** Sends a piece of a {@link LongReply}, or frees it. */
  private void onReplyFetch(ByteBuf body, PeerChannel router) {
    LongReply.Fetch fetch = LongReply.Fetch.read(body);
    Replica replica = replicas.find(fetch.group());
    long id = fetch.id();
    int offset = fetch.offset();
    int count = fetch.count();
    LongReplies held =
        replica != null && replica.machine() instanceof KeyspaceStateMachine machine
            ? machine.longReplies()
            : null;
    if (offset < 0) {
      if (held != null) {
        held.remove(id);
      }
      return;
    }
    LongReplies.Held reply = held == null ? null : held.find(id);
    ByteBuf frame = Frame.begin(router.alloc(), Frame.REPLY_PIECE, LongReply.Piece.BYTES + count);
    if (reply == null || offset > reply.length() - count) {
      new LongReply.Piece(fetch.group(), id, LongReply.GONE).write(frame);
    } else {
      reply.writeTo(
          offset, count, new LongReply.Piece(fetch.group(), id, offset).write(frame)::writeBytes);
    }
    router.send(Frame.finish(frame));
  }

  private void onBackupRequest(ByteBuf body, ReplyOutbox.Router router) {
    lane.readClock();
    Replica replica = serving(body.readInt());
    BackupRequest request = Frame.message(BackupRequest.class, body);
    if (replica != null) {
      lane.prepare(replica);
    }
    snapshots.backups().onRequest(replica, request, router.channel(), lane.now());
    lane.wake();
  }

  /** Raft messages; those for groups without a replica here are skipped. */
  private void onRaftFrame(ByteBuf body) {
    lane.readClock();
    while (!lane.isClosed() && body.isReadable()) {
      Replica replica = serving(RaftWire.group(body));
      if (replica == null) {
        RaftWire.skip(body);
      } else if (RaftWire.isEffects(body)) {
        replica.onEffects(RaftWire.readEffects(body));
      } else if (RaftWire.isUsedKeys(body)) {
        lane.prepare(replica);
        replica.onUsedKeys(RaftWire.readUsedKeys(body));
      } else {
        Message message = RaftWire.read(body);
        if (!arriving.isEmpty() && message instanceof Message.Append m && !m.entries().isEmpty()) {
          arriving.remove(replica.group()); // its end was lost: entries come in order
        }
        lane.prepare(replica);
        deliver(replica, message);
      }
    }
    lane.wake();
  }

  private void onCommits(ByteBuf body) {
    lane.readClock();
    while (!lane.isClosed() && body.isReadable()) {
      Replica replica = serving(RaftWire.group(body));
      Message.Commit commit = CommitNotices.read(body);
      if (replica != null) {
        lane.prepare(replica);
        deliver(replica, commit);
      }
    }
    lane.wake();
  }

  private void onRaftPiece(ByteBuf body) {
    Replica replica = serving(RaftWire.group(body));
    if (replica == null) {
      return;
    }
    ArrivingAppend append = ArrivingAppend.take(arriving.get(replica.group()), body);
    Message whole = append == null ? null : append.whole();
    if (whole != null) {
      arriving.remove(replica.group());
      lane.readClock();
      lane.prepare(replica);
      deliver(replica, whole);
      lane.wake();
    } else if (append != null) {
      arriving.put(replica.group(), append);
    }
  }

  private void onSlotFrame(byte kind, ByteBuf body) {
    lane.readClock();
    Replica replica = serving(SlotMessages.group(body));
    if (replica != null) {
      lane.prepare(replica);
      SlotMessages.take(replica, kind, body);
      lane.wake();
    }
  }

  private void onSnapshotChunk(ByteBuf body) {
    lane.readClock();
    SnapshotChunk chunk = SnapshotChunk.read(body);
    Replica replica = serving(chunk.id().group());
    if (replica != null) {
      snapshots.onChunk(replica, chunk, lane.now());
    }
  }

  private void onSnapshotReply(ByteBuf body) {
    lane.readClock();
    snapshots.onReply(body, lane.now());
    lane.wake();
  }
}
