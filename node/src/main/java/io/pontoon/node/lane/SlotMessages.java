package io.pontoon.node.lane;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.SlotMove;
import io.pontoon.node.meta.MapChange;
import io.pontoon.node.migration.RuleReply;
import io.pontoon.node.migration.RuleStep;
import io.pontoon.node.migration.SlotChange;
import io.pontoon.node.migration.SlotReply;
import io.pontoon.node.replica.Replica;
import io.pontoon.node.transaction.Inquiry;

/**
 * Messages between the leaders of two groups about the migration of a slot, or about a transaction
 * over both, as the bodies of frames. Both may be led on one node.
 *
 * <pre>
 *   SLOT_PIECE    destination group 4 | sending node 4 | SlotChange.Piece
 *   SLOT_REPLY    source group 4 | sending node 4 | SlotReply
 *   TRANSACTION   group 4 | sending node 4 | Inquiry
 *   RULE_PIECE    destination group 4 | sending node 4 | RuleStep.Piece
 *   RULE_REPLY    source group 4 | sending node 4 | RuleReply
 * </pre>
 *
 * Owned by the lane's thread.
 */
public final class SlotMessages {
  /**
   * Body of {@link Frame#SLOT_ARRIVED}, to the meta group until its map shows it.
   *
   * @param bytes so many were sent
   * @param keys so many the slot has
   */
  public record Arrived(SlotMove move, long bytes, int keys) {}

  private final int nodeId;
  private final LaneContext parts;

  SlotMessages(int nodeId, LaneContext parts) {
    this.nodeId = nodeId;
    this.parts = parts;
  }

  void piece(int node, int group, SlotChange.Piece piece) {
    if (node == nodeId || parts.links().takesBulk(node)) {
      send(node, Frame.SLOT_PIECE, group, piece.encode());
    }
  }

  void reply(int node, int group, SlotReply reply) {
    send(node, Frame.SLOT_REPLY, group, MessageCodec.encode(reply));
  }

  void rulePiece(int node, int group, RuleStep.Piece piece) {
    if (node == nodeId || parts.links().takesBulk(node)) {
      send(node, Frame.RULE_PIECE, group, MessageCodec.encode(piece));
    }
  }

  void ruleReply(int node, int group, RuleReply reply) {
    send(node, Frame.RULE_REPLY, group, MessageCodec.encode(reply));
  }

  /** Tells every node that may lead the meta group. */
  void reportRules(ClusterMap map, MapChange.RulesReported report) {
    for (GroupInfo.ReplicaInfo replica : map.group(GroupInfo.META).replicas()) {
      if (replica.node() == nodeId) {
        parts.nodeMessageHandler().request(report);
      } else if (replica.node() != GroupInfo.ReplicaInfo.NOWHERE) {
        parts.links().send(replica.node(), Frame.of(parts.allocator(), Frame.RULE_REPORT, report));
      }
    }
  }

  void inquire(int node, int group, Inquiry inquiry) {
    send(node, Frame.TRANSACTION, group, MessageCodec.encode(inquiry));
  }

  private void send(int node, byte kind, int group, byte[] said) {
    ByteBufAllocator allocator = parts.allocator();
    if (node == nodeId) {
      ByteBuf body = allocator.buffer(8 + said.length);
      parts.nodeMessageHandler().toSelf(kind, group, fill(body, group, said));
    } else {
      ByteBuf frame = Frame.begin(allocator, kind, 8 + said.length);
      parts.links().sendBulk(node, Frame.finish(fill(frame, group, said)));
    }
  }

  private ByteBuf fill(ByteBuf to, int group, byte[] said) {
    return to.writeInt(group).writeInt(nodeId).writeBytes(said);
  }

  /** The group that a frame is for, without consuming it. */
  static int group(ByteBuf body) {
    if (body.readableBytes() < 8) {
      throw new IllegalArgumentException("damaged frame of " + body.readableBytes() + " bytes");
    }
    return body.getInt(body.readerIndex());
  }

  /**
   * Passes a frame's message to a replica.
   *
   * @throws IllegalArgumentException when it is damaged
   */
  static void take(Replica replica, byte kind, ByteBuf body) {
    body.skipBytes(4);
    int from = body.readInt();
    byte[] said = new byte[body.readableBytes()];
    body.readBytes(said);
    if (kind == Frame.TRANSACTION) {
      replica.transactions().onInquiry(from, MessageCodec.decode(Inquiry.class, said));
    } else if (kind == Frame.RULE_PIECE) {
      replica.rules().onPiece(from, MessageCodec.decode(RuleStep.Piece.class, said));
    } else if (kind == Frame.RULE_REPLY) {
      replica.rules().onReply(from, MessageCodec.decode(RuleReply.class, said));
    } else if (kind == Frame.SLOT_REPLY) {
      replica.slots().onReply(from, MessageCodec.decode(SlotReply.class, said));
    } else if (SlotChange.decode(said, 0, said.length) instanceof SlotChange.Piece piece) {
      replica.slots().onPiece(from, piece);
    } else {
      throw new IllegalArgumentException("not a piece of a slot");
    }
  }

  /** Tells every node that may lead the meta group that a slot has arrived. */
  void arrived(ClusterMap map, SlotMove move, long bytes, int keys) {
    for (GroupInfo.ReplicaInfo replica : map.group(GroupInfo.META).replicas()) {
      if (replica.node() == nodeId) {
        parts.nodeMessageHandler().arrived(move, bytes, keys);
      } else if (replica.node() != GroupInfo.ReplicaInfo.NOWHERE) {
        Arrived arrived = new Arrived(move, bytes, keys);
        parts
            .links()
            .send(replica.node(), Frame.of(parts.allocator(), Frame.SLOT_ARRIVED, arrived));
      }
    }
  }
}
