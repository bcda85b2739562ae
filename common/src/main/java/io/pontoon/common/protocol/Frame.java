package io.pontoon.common.protocol;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.pontoon.common.codec.MessageCodec;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The envelope of everything that peers say: length (4 bytes, of all that follows), CRC32C (4, of
 * all that follows it), kind (1), body.
 *
 * <p>A frame is begun, its body written by the caller, and finished; {@code PeerChannel} and {@code
 * PeerLink} take finished frames only.
 */
public final class Frame {
  /** Who speaks, of which cluster: the first frame of a link, both ways. Body: {@link Greeting}. */
  public static final byte HELLO = 1;

  /** Commands for groups. Body: {@link ClientBatch} after {@link ClientBatch}. */
  public static final byte CLIENT = 2;

  /** Answers to {@link #CLIENT}. Body: {@link ReplyBatch} after {@link ReplyBatch}. */
  public static final byte REPLY = 3;

  /** Messages between the replicas of groups. */
  public static final byte RAFT = 4;

  /** Who leads. Body: {@link LeaderInfo.Groups}. */
  public static final byte LEADER_INFO = 5;

  /** Asks for a newer cluster map. Body: {@link MapRequest}. */
  public static final byte MAP_REQUEST = 6;

  /** The cluster map. Body: {@code ClusterMap}. */
  public static final byte MAP = 7;

  /** A piece of a snapshot on its way to a follower. */
  public static final byte SNAPSHOT_CHUNK = 8;

  /** How far a snapshot has arrived. */
  public static final byte SNAPSHOT_REPLY = 9;

  /**
   * A node says which data directory it is and which map it knows; see {@code node.server}. This
   * and the kinds after it may come from a node that is not listened to otherwise.
   */
  public static final byte ANNOUNCE = 10;

  /** Which data directory a node is, as far as the speaker has noted. */
  public static final byte NOTED = 11;

  /** A node that has lost its memory asks to be taken in again, under new replica ids. */
  public static final byte REJOIN = 12;

  /** Who belongs to a group by now, for the meta group to know. */
  public static final byte CONFIG_REACHED = 13;

  /** Asks a node how it stands. Body: {@link NodeStatus.Request}. */
  public static final byte STATUS_REQUEST = 14;

  /** How a node stands, or a part of that. Body: {@link NodeStatus.Part}. */
  public static final byte STATUS = 15;

  /** A node's clock, and an echo of the other's: between nodes, at every interval. */
  public static final byte HEARTBEAT = 16;

  /** Who is alive, between all processes. Body: {@code common.membership.GossipFrame}. */
  public static final byte GOSSIP = 17;

  /** Asks the leader of the meta group for a change. Body: {@link AdminRequest}. */
  public static final byte CHANGE = 18;

  /** What became of it. Body: {@link AdminReply}. */
  public static final byte CHANGE_REPLY = 19;

  /** A piece of a slot, from the leader of the source group to who may lead the destination. */
  public static final byte SLOT_PIECE = 20;

  /** How far the destination of a slot has come. */
  public static final byte SLOT_REPLY = 21;

  /** A slot has arrived at another group: for the meta group to show. */
  public static final byte SLOT_ARRIVED = 22;

  /** A node that is not in the map asks to be taken in. Body: {@link JoinRequest}. */
  public static final byte JOIN = 23;

  /** Why it is not, for its user. */
  public static final byte JOIN_REFUSED = 24;

  /** The next ClusterMap for who has the one before. Body: {@code topology.MapPatch}. */
  public static final byte MAP_PATCH = 25;

  /** A node was found elsewhere than the map has it. */
  public static final byte NODE_MOVED = 26;

  /** Between nodes: whether the sender's disk has room for the log. */
  public static final byte DISK_SPACE = 27;

  /** A piece of a message between the replicas of groups that is too long to be sent in one go. */
  public static final byte RAFT_PIECE = 28;

  /** Between nodes: the sender was asked to stop and waits for its turn; empty body. */
  public static final byte STOPPING = 29;

  /** Between the leaders of groups: how a transaction over both has ended, or must end. */
  public static final byte TRANSACTION = 30;

  /** Between leaders of groups: keys to which the next prefix rules give another slot. */
  public static final byte RULE_PIECE = 35;

  /** The reply to {@link #RULE_PIECE}. */
  public static final byte RULE_REPLY = 36;

  /** To the meta group: a group has completed a phase of a change of the prefix rules. */
  public static final byte RULE_REPORT = 37;

  /** Asks for a snapshot that belongs to a backup. Body: the group (4), {@link BackupRequest}. */
  public static final byte BACKUP_REQUEST = 40;

  /** What was asked for, or why there is nothing. Body: {@link BackupReply}. */
  public static final byte BACKUP_REPLY = 41;

  /** For all lanes of a node. Body: {@code ArchiveRequest}. Since cluster version 8. */
  public static final byte ARCHIVE_REQUEST = 42;

  /** One lane's answer to {@link #ARCHIVE_REQUEST}. Body: {@code ArchiveReply}. */
  public static final byte ARCHIVE_REPLY = 43;

  /** From a router to each node. No injected fault affects it. Body: {@link FaultRequest}. */
  public static final byte FAULT = 50;

  /** The reply to {@link #FAULT}, which no fault affects either. Body: {@link FaultReply}. */
  public static final byte FAULT_REPLY = 51;

  /** Asks for a piece of a {@link LongReply}. Body: group (4), id (8), offset (4), count (4). */
  public static final byte REPLY_FETCH = 60;

  /** The answer to {@link #REPLY_FETCH}. Body: group (4), id (8), offset (4), the bytes. */
  public static final byte REPLY_PIECE = 61;

  /** From a node: one of its lanes will be silent for a while. Body: {@code PeerPauses.Pause}. */
  public static final byte PAUSE = 62;

  /** From a router loop. Body: {@link LongReply.InlineLimit}. Since cluster version 11. */
  public static final byte INLINE_LIMIT = 63;

  /** From the controller to every node, each second; empty body. Since cluster version 7. */
  public static final byte LOAD_REQUEST = 70;

  /** The answer to {@link #LOAD_REQUEST}. Body: {@code node.placement.LoadReport}. */
  public static final byte LOAD_REPORT = 71;

  /** From a node that is still loading. Body: {@link NodeProgress}. Since cluster version 7. */
  public static final byte PROGRESS = 72;

  /**
   * Between nodes: the sizes of groups, while {@code maxmemory} is set. Since cluster version 8.
   */
  public static final byte GROUP_SIZES = 73;

  /** From a node on an old copy of its data directory, which asks for new replicas. */
  public static final byte REFILL = 80;

  /** The answer to {@link #REFILL}: the groups that the sender leads. */
  public static final byte REFILL_REPLY = 81;

  /**
   * The sender closes this connection because it is unused; empty body. Since cluster version 7.
   */
  public static final byte IDLE = 90;

  /** From a node to the router loops that it sends the map. Body: {@link NodesDown}. */
  public static final byte NODES_DOWN = 91;

  /** The new commit indexes of a lane's groups; only to nodes whose heartbeats carry leases. */
  public static final byte COMMITS = 92;

  /** The proofs of the end that accepts a link; only if both ends have a peer secret. */
  public static final byte PROOF = 95;

  /** A probe of a link, or its reply. Body: {@link Probe}. Since cluster version 11. */
  public static final byte PROBE = 96;

  /** Bytes before the body. */
  public static final int HEADER = 9;

  /** No frame may be longer, whatever its length field says. */
  public static final int MAX_LENGTH = 160 << 20;

  private static final int CRC_AT = 4;
  private static final int KIND_AT = 8;

  private Frame() {}

  /**
   * A frame with room for {@code body} bytes (it grows when there are more); write the body, then
   * {@link #finish}.
   */
  public static ByteBuf begin(ByteBufAllocator allocator, byte kind, int body) {
    return allocator.buffer(HEADER + body).writeInt(0).writeInt(0).writeByte(kind);
  }

  /** A finished frame whose body is one message, as {@link MessageCodec} writes it. */
  public static ByteBuf of(ByteBufAllocator allocator, byte kind, Record message) {
    byte[] body = MessageCodec.encode(message);
    return finish(begin(allocator, kind, body.length).writeBytes(body));
  }

  /**
   * The message that is a frame's body.
   *
   * @throws IllegalArgumentException when it is not one of this type
   */
  public static <T extends Record> T message(Class<T> type, ByteBuf body) {
    return MessageCodec.decode(type, body.nioBuffer());
  }

  /** Fills in length and checksum; the frame may be sent now. */
  public static ByteBuf finish(ByteBuf frame) {
    int length = frame.readableBytes() - 4;
    assert length <= MAX_LENGTH : "a frame of " + length + " bytes";
    frame.setInt(0, length);
    frame.setInt(CRC_AT, crc(frame, KIND_AT, frame.readableBytes() - KIND_AT));
    return frame;
  }

  /** Whether a received frame, without its length field, is what was sent. */
  public static boolean intact(ByteBuf frame) {
    int at = frame.readerIndex();
    return frame.readableBytes() > 4
        && frame.getInt(at) == crc(frame, at + 4, frame.readableBytes() - 4);
  }

  private static int crc(ByteBuf buffer, int at, int length) {
    CRC32C crc = new CRC32C();
    if (buffer.hasArray()) {
      crc.update(buffer.array(), buffer.arrayOffset() + at, length);
    } else {
      ByteBuffer nio =
          buffer.nioBufferCount() == 1
              ? buffer.internalNioBuffer(at, length)
              : buffer.nioBuffer(at, length);
      crc.update(nio);
    }
    return (int) crc.getValue();
  }
}
