package io.pontoon.node.fault;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.pontoon.common.env.Scheduler;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.net.PeerHandler;
import io.pontoon.common.net.PeerLink;
import io.pontoon.common.net.PeerNetwork;
import io.pontoon.common.net.PeerTarget;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.protocol.Hello;
import java.net.InetSocketAddress;
import java.util.Set;
import java.util.function.Function;

/**
 * A network that loses every frame to or from those this node is cut from. The connections stay up,
 * as they do for long when a cable is pulled; greetings and the frames of {@code FAULT} pass.
 * Injected delays and drops apply to received frames.
 */
final class CutNetwork implements PeerNetwork {
  private final PeerNetwork sound;
  private final FaultSwitch faults;
  private final InjectedFaults injected;

  CutNetwork(PeerNetwork sound, FaultSwitch faults) {
    this.sound = sound;
    this.faults = faults;
    this.injected = faults.injected();
  }

  @Override
  public PeerLink connect(Scheduler loop, PeerTarget target, Hello self, PeerHandler handler) {
    CutHandler between = new CutHandler(handler, loop);
    return new CutLink(sound.connect(loop, target, self, between), between);
  }

  @Override
  public Listener listen(
      InetSocketAddress address, Hello self, Function<Scheduler, PeerHandler> handlers) {
    return sound.listen(address, self, loop -> new CutHandler(handlers.apply(loop), loop));
  }

  private boolean lostTo(Hello peer, ByteBuf frame) {
    boolean control =
        frame.readableBytes() >= Frame.HEADER && frame.getByte(Frame.HEADER - 1) == Frame.FAULT;
    return !control && (isAmong(peer, faults.now().cutTo()) || injected.dropsSent());
  }

  private boolean lostFrom(Hello peer) {
    return isAmong(peer, faults.now().cutFrom()) || injected.dropsReceived();
  }

  private static boolean isAmong(Hello peer, Set<Integer> peers) {
    return !peers.isEmpty() && peer != null && peers.contains(number(peer));
  }

  private static int number(Hello peer) {
    return peer.role().process() == Hello.Role.NODE ? (int) peer.id() : Faults.ROUTERS;
  }

  /** Stands before one connection's handler, or before all that a link has one after the other. */
  private final class CutHandler implements PeerHandler {
    private final PeerHandler handler;
    private final DelayedFrames delayed;
    private PeerChannel sender;
    private CutChannel shown;

    CutHandler(PeerHandler handler, Scheduler loop) {
      this.handler = handler;
      this.delayed = new DelayedFrames(injected, loop, handler);
    }

    @Override
    public void onFrame(PeerChannel from, byte kind, ByteBuf body) {
      if (kind == Frame.FAULT_REPLY) {
        handler.onFrame(shown(from), kind, body);
      } else if (!lostFrom(from.hello())) {
        delayed.onFrame(shown(from), kind, body);
      }
    }

    @Override
    public void onUp(PeerChannel peer) {
      handler.onUp(shown(peer));
    }

    @Override
    public void onDown(PeerChannel peer) {
      delayed.discard();
      handler.onDown(shown(peer));
    }

    /** One and the same for one connection: handlers know their peers by it. */
    private CutChannel shown(PeerChannel peer) {
      if (sender != peer) {
        sender = peer;
        shown = new CutChannel(peer);
      }
      return shown;
    }

    Hello peer() {
      return sender == null ? null : sender.hello();
    }
  }

  private final class CutChannel implements PeerChannel {
    private final PeerChannel channel;

    CutChannel(PeerChannel channel) {
      this.channel = channel;
    }

    @Override
    public Hello hello() {
      return channel.hello();
    }

    @Override
    public boolean isWritable() {
      return channel.isWritable();
    }

    @Override
    public boolean isOpen() {
      return channel.isOpen();
    }

    @Override
    public void send(ByteBuf frame) {
      if (lostTo(channel.hello(), frame)) {
        frame.release();
      } else {
        channel.send(frame);
      }
    }

    @Override
    public ByteBufAllocator alloc() {
      return channel.alloc();
    }

    @Override
    public void close() {
      channel.close();
    }

    @Override
    public String toString() {
      return channel.toString();
    }
  }

  private final class CutLink implements PeerLink {
    private final PeerLink link;
    private final CutHandler handler;

    CutLink(PeerLink link, CutHandler handler) {
      this.link = link;
      this.handler = handler;
    }

    @Override
    public boolean isUp() {
      return link.isUp();
    }

    @Override
    public boolean isWritable() {
      return link.isWritable();
    }

    @Override
    public boolean send(ByteBuf frame) {
      if (lostTo(handler.peer(), frame)) {
        frame.release();
        return true;
      }
      return link.send(frame);
    }

    @Override
    public boolean send(ByteBuf frame, Runnable taken) {
      if (lostTo(handler.peer(), frame)) {
        frame.release();
        taken.run();
        return true;
      }
      return link.send(frame, taken);
    }

    @Override
    public long waitingBytes() {
      return link.waitingBytes();
    }

    @Override
    public void close() {
      link.close();
    }
  }
}
