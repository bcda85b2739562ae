package io.pontoon.common.probe;

import io.netty.buffer.ByteBuf;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.net.PeerHandler;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.protocol.Probe;
import org.jspecify.annotations.NullMarked;

/**
 * The handler of a connection that a node has accepted. It answers probes, and hides probe
 * connections from the rest of the node, for which a broken connection means a lost peer.
 */
@NullMarked
final class ProbeResponder implements PeerHandler {
  private final LinkMonitor monitor;
  private final PeerHandler others;

  ProbeResponder(LinkMonitor monitor, PeerHandler others) {
    this.monitor = monitor;
    this.others = others;
  }

  @Override
  public void onUp(PeerChannel peer) {
    if (!peer.hello().isOfProbes()) {
      others.onUp(peer);
    }
  }

  @Override
  public void onDown(PeerChannel peer) {
    if (!peer.hello().isOfProbes()) {
      others.onDown(peer);
    }
  }

  @Override
  public void onFrame(PeerChannel from, byte kind, ByteBuf body) {
    if (!from.hello().isOfProbes() || kind == Frame.HEARTBEAT) {
      others.onFrame(from, kind, body);
    } else if (kind == Frame.PROBE) {
      Probe probe = Frame.message(Probe.class, body);
      if (probe.number() != 0 && from.isWritable()) {
        from.send(Frame.of(from.alloc(), Frame.PROBE, monitor.reply(from.hello(), probe)));
      }
      monitor.onProbe(from.hello(), probe);
    } else {
      throw new IllegalArgumentException("a frame of kind " + kind + " is not for probes");
    }
  }
}
