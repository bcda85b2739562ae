package io.pontoon.node.server;

import io.netty.buffer.ByteBuf;
import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.env.Scheduler;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.topology.ClientPorts;
import io.pontoon.node.lane.replicas.ConfigReached;
import io.pontoon.node.meta.MapChange;
import io.pontoon.node.server.directory.RunHistory.Mark;
import java.util.List;

/**
 * What the {@link NodeIdentity}s of two nodes say to each other, as the bodies of frames. Who
 * speaks, and of which data directory, stands in the link's {@link Hello}.
 *
 * <p>Reading is done on event loops. What has been said is handed to the registrar on the thread of
 * the node's files, but for requests that need nothing of what that thread owns.
 */
final class IdentityMessages {
  private final NodeIdentity nodeIdentity;

  private final Scheduler thread;

  /** {@code thread}: of the node's files. */
  IdentityMessages(NodeIdentity nodeIdentity, Scheduler thread) {
    this.nodeIdentity = nodeIdentity;

    this.thread = thread;
  }

  /**
   * Body of {@link Frame#ANNOUNCE}, to each neighbor every second and when a connection is made. A
   * node that is no member is answered {@link Noted}; one whose map is older is sent the newer, and
   * one whose map is newer is asked for it.
   *
   * @param own the sender's mark, or none; see {@link OldCopyCheck}
   * @param yours the receiver's mark as the sender has stored it, when a connection is made
   * @param duplicate the receiver must stop, because another process runs as its node
   */
  record Announce(
      boolean member,
      long epoch,
      ClientPorts clients,
      List<Mark> own,
      List<Mark> yours,
      boolean duplicate) {}

  /**
   * Body of {@link Frame#NOTED}: what is noted of the node that announced itself, durably.
   *
   * @param inUse whether that directory is there at present
   */
  record Noted(long store, boolean inUse) {}

  /**
   * Body of {@link Frame#REJOIN}: to all, every second, by who is no member though another one is
   * noted. The meta group's leader acts on it, unless the one noted is there.
   */
  record Rejoin(long lost) {}

  /** Body of {@link Frame#JOIN_REFUSED}, for the node's user. */
  record JoinRefused(String why) {}

  static void send(PeerChannel to, byte kind, byte[] body) {
    to.send(Frame.finish(Frame.begin(to.alloc(), kind, body.length).writeBytes(body)));
  }

  /**
   * Tells the registrar what a frame says.
   *
   * @throws IllegalArgumentException when it is damaged, or not for nodes
   */
  void read(PeerChannel from, byte kind, ByteBuf body) {
    if (ControllerEndpoint.takes(kind)) {
      nodeIdentity.controllerEndpoint().read(from, kind, body);
      return;
    }
    if (MapFeed.takes(kind)) {
      nodeIdentity.feed().read(from, kind, body);
      return;
    }
    if (from.hello().role() != Hello.Role.NODE) {
      throw new IllegalArgumentException("a frame of kind " + kind + " is not for nodes");
    }
    if (GroupStanding.takes(kind)) {
      nodeIdentity.standing().read(from, kind, body);
      return;
    }
    if (kind == Frame.REFILL || kind == Frame.REFILL_REPLY) {
      if (nodeIdentity.isListenedTo(from)) {
        nodeIdentity.refill().read(from, kind, body, work -> ifSole(from, work));
      }
      return;
    }
    byte[] bytes = new byte[body.readableBytes()];
    body.readBytes(bytes);
    switch (kind) {
      case Frame.ANNOUNCE -> announced(from, MessageCodec.decode(Announce.class, bytes));
      case Frame.NOTED -> {
        Noted said = MessageCodec.decode(Noted.class, bytes);
        thread.execute(() -> nodeIdentity.onNoted((int) from.hello().id(), said.store, said.inUse));
      }
      case Frame.REJOIN -> {
        long given = MessageCodec.decode(Rejoin.class, bytes).lost;
        thread.execute(() -> nodeIdentity.onRejoin(from, given));
      }
      case Frame.CONFIG_REACHED ->
          nodeIdentity.request(MessageCodec.decode(ConfigReached.class, bytes).change());
      case Frame.NODE_MOVED -> {
        MapChange.Relocated moved = MessageCodec.decode(MapChange.Relocated.class, bytes);
        if (nodeIdentity.isListenedTo(from)) {
          ifSole(from, () -> nodeIdentity.request(moved));
        } else {
          nodeIdentity.relocations().onHint(moved);
        }
      }
      case Frame.RULE_REPORT -> {
        MapChange.RulesReported report = MessageCodec.decode(MapChange.RulesReported.class, bytes);
        if (nodeIdentity.isListenedTo(from)) {
          nodeIdentity.request(report);
        }
      }
      case Frame.JOIN_REFUSED -> {
        String why = MessageCodec.decode(JoinRefused.class, bytes).why;
        thread.execute(() -> nodeIdentity.onJoinRefused(why));
      }

      default ->
          throw new IllegalArgumentException("a frame of kind " + kind + " is not for nodes");
    }
  }

  /** A copy must not take the replicas or the address of an original that is still connected. */
  private void ifSole(PeerChannel from, Runnable work) {
    thread.execute(() -> {
      if (!nodeIdentity.isDoubled(from)) {
        work.run();
      }
    });
  }

  private void announced(PeerChannel from, Announce said) {
    said.yours.forEach(mark -> nodeIdentity.oldCopies().check((int) from.hello().id(), mark));
    thread.execute(() -> {
      if (said.duplicate) {
        nodeIdentity.onDuplicate(from);
      } else if (nodeIdentity.onMarks(from, said.own, !said.yours.isEmpty())) {
        nodeIdentity.onAnnounced(from, said.member, said.epoch, said.clients);
      }
    });
  }
}
