package io.pontoon.tests.sim;

import io.pontoon.common.env.Scheduler;
import io.pontoon.common.net.PeerHandler;
import io.pontoon.common.net.PeerLink;
import io.pontoon.common.net.PeerNetwork;
import io.pontoon.common.net.PeerTarget;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.protocol.Hello;
import io.pontoon.tests.sim.base.FaultKind;
import io.pontoon.tests.sim.base.LinkShape;
import io.pontoon.tests.sim.base.NetworkQuality;
import io.pontoon.tests.sim.base.SimRandom;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * What carries frames between processes: connections as TCP makes them, cuts that hold up what is
 * said until it is said again or given up, and, when the weather is bad, losses, repetitions and
 * disorder that TCP would hide.
 */
public final class SimNetwork {
  private static final long MILLI = 1_000_000;
  private static final long CONNECT_TIMEOUT = 1_000 * MILLI;
  private static final long SAID_AGAIN_FIRST = 200 * MILLI;

  /** When Linux breaks a connection whose data is not acknowledged, as the product sets it. */
  private static final long GIVES_UP = 2_000 * MILLI;

  private final SimWorld world;
  private final SimRandom chance;
  private final SimRandom gossip;
  private final int processes;

  /** How many cuts lie between two processes, one way. */
  private final int[] cuts;

  private final BitSet refusing = new BitSet();
  private final LinkShapes shapes;
  private final long latency;
  private final NetworkQuality networkQuality = new NetworkQuality();
  private long frames;
  private BiConsumer<SimConnection.End, SimConnection.Packet> tap = (from, packet) -> {};
  private BiPredicate<SimProcess, Byte> isDropped = (to, kind) -> false;

  /** Where a life takes connections. */
  record Listening(
      int port, Hello self, Function<Scheduler, PeerHandler> handlers, List<SimThread> loops) {}

  SimNetwork(SimWorld world, int processes, long latency) {
    this.world = world;
    this.chance = world.chance().stream("network");
    this.gossip = world.chance().stream("gossip");
    this.processes = processes;
    this.cuts = new int[processes * processes];
    this.shapes = new LinkShapes(world, processes);
    this.latency = latency;
  }

  public LinkShapes shapes() {
    return shapes;
  }

  NetworkQuality networkQuality() {
    return networkQuality;
  }

  long frames() {
    return frames;
  }

  /** Shows each packet that leaves an end. */
  void tap(Consumer<SimConnection.Packet> shown) {
    tapEnds((from, packet) -> shown.accept(packet));
  }

  /** The same, with the end that it leaves. */
  public void tapEnds(BiConsumer<SimConnection.End, SimConnection.Packet> shown) {
    tap = shown;
  }

  /** Drops the frames that match by their receiver and kind, from now on. */
  void drop(BiPredicate<SimProcess, Byte> frames) {
    isDropped = frames;
  }

  /** The network as one life has it. */
  PeerNetwork of(ProcessRun processRun, List<SimThread> loops) {
    return new PeerNetwork() {
      @Override
      public PeerLink connect(Scheduler loop, PeerTarget target, Hello self, PeerHandler handler) {
        return new SimLink(SimNetwork.this, (SimThread) loop, target, self, handler);
      }

      @Override
      public Listener listen(
          InetSocketAddress address, Hello self, Function<Scheduler, PeerHandler> handlers) {
        if (processRun.listening() != null) {
          throw new UncheckedIOException("it listens already", new IOException());
        }
        processRun.listening(new Listening(address.getPort(), self, handlers, loops));
        return new Listener() {
          @Override
          public int port() {
            return address.getPort();
          }

          @Override
          public void close() {
            processRun.listening(null);
          }
        };
      }
    };
  }

  public boolean isCut(SimProcess from, SimProcess to) {
    return cuts[from.index() * processes + to.index()] > 0;
  }

  void cut(SimProcess from, SimProcess to) {
    if (from != to) {
      cuts[from.index() * processes + to.index()]++;
    }
  }

  /** Drops new connections in this direction until the network is healed; old ones go on. */
  void refuseConnections(SimProcess from, SimProcess to) {
    refusing.set(from.index() * processes + to.index());
  }

  /** Cuts one direction for a while, or until the network is healed. */
  public void cutFor(SimProcess from, SimProcess to, long nanos) {
    if (nanos > 0) {
      cut(from, to);
      world.after(
          nanos,
          () -> {
            if (isCut(from, to)) {
              join(from, to);
            }
          });
    }
  }

  /** What the cut held up leaves after a while: the machines try again now and then only. */
  void join(SimProcess from, SimProcess to) {
    if (from == to || --cuts[from.index() * processes + to.index()] > 0) {
      return;
    }
    retrySoon(from, to);
  }

  /** Lets the blocked connections in this direction try again, as TCP does now and then. */
  void retrySoon(SimProcess from, SimProcess to) {
    if (from.isUp()) {
      for (SimConnection.End end : List.copyOf(from.processRun().ends())) {
        if (end.other().processRun.process() == to && !end.stalled.isEmpty()) {
          world.after(chance.between(10, 400) * MILLI, () -> sayAgain(end));
        }
      }
    }
  }

  /** Nothing is cut any more, and the weather is fair. */
  public void heal() {
    networkQuality.clear();
    shapes.heal();
    refusing.clear();
    for (SimProcess from : world.processes()) {
      for (SimProcess to : world.processes()) {
        if (isCut(from, to)) {
          cuts[from.index() * processes + to.index()] = 1;
          join(from, to);
        }
      }
    }
  }

  private void sayAgain(SimConnection.End end) {
    if (isCut(end.processRun.process(), end.other().processRun.process())) {
      return;
    }
    while (!end.stalled.isEmpty() && !isTooLarge(end, end.stalled.peek())) {
      travel(end, end.unstall(), false);
    }
    if (end.stalled.isEmpty()) {
      end.givesUpAt = Long.MAX_VALUE;
    }
  }

  private LinkShape shape(SimConnection.End from) {
    return shapes.of(from.processRun.process(), from.other().processRun.process());
  }

  private boolean isTooLarge(SimConnection.End from, SimConnection.Packet packet) {
    return packet.length() > shape(from).largestPacket();
  }

  /** The time that the link's shape adds: its delay, the bytes ahead, and TCP's retransmissions. */
  private long shaped(SimConnection.End from, SimConnection.Packet packet) {
    LinkShape shape = shape(from);
    from.sendsUntil = Math.max(from.sendsUntil, world.now()) + shape.nanosFor(packet.length());
    long nanos = from.sendsUntil - world.now() + shape.delay();
    for (long timeout = SAID_AGAIN_FIRST;
        shape.loss() > 0 && timeout <= GIVES_UP && chance.chance(shape.loss());
        timeout *= 2) {
      nanos += timeout;
    }
    return nanos;
  }

  /** The bytes that wait at this end because its link is narrow. */
  long unsentBytes(SimConnection.End end) {
    long nanos = end.sendsUntil - world.now();
    return nanos <= 0 ? 0 : (long) (nanos / 1e9 * shape(end).bytesPerSecond());
  }

  private long delay() {
    return latency + chance.around(latency / 2);
  }

  /**
   * The port behind an address. A machine's name leads to where the machine is now, as DNS does.
   */
  int resolve(InetSocketAddress address) {
    return address.getHostString().equals(SimWorld.NAMED)
        ? world.node(address.getPort()).port()
        : address.getPort();
  }

  void connect(SimLink link, SimThread thread, int port) {
    SimProcess from = thread.processRun().process();
    SimProcess to = world.node(port);
    boolean isRefused = refusing.get(from.index() * processes + to.index());
    if (isCut(from, to) || isCut(to, from) || to.isDark() || isRefused) {
      thread.schedule(link::again, CONNECT_TIMEOUT);
      return;
    }
    world.after(
        delay() + shapes.of(from, to).delay(),
        () -> {
          ProcessRun server = to.processRun();
          Listening listening = server == null ? null : server.listening();
          if (thread.processRun().isOver()) {
            return;
          }
          if (listening == null || listening.port() != port) {
            world.after(delay(), () -> thread.execute(link::refused));
            return;
          }
          accept(link, thread, server, listening);
        });
  }

  private void accept(SimLink link, SimThread thread, ProcessRun server, Listening listening) {
    SimConnection made = new SimConnection(world, thread.processRun(), thread, server);
    SimThread loop = listening.loops().get(chance.below(listening.loops().size()));
    made.server.serve(loop);
    loop.execute(
        () -> made.server.activate(null, listening.self(), listening.handlers().apply(loop)));
    world.after(
        delay(),
        () -> {
          if (made.client.processRun.isOver()) {
            answerReset(made.client);
          } else {
            thread.execute(() -> link.connected(made.client));
          }
        });
  }

  /** A packet leaves an end, in the order in which it was sent. */
  void leave(SimConnection.End from, SimConnection.Packet packet) {
    frames++;
    tap.accept(from, packet);
    SimProcess here = from.processRun.process();
    SimProcess there = from.other().processRun.process();
    if (isDropped.test(there, packet.kind())) {
      return;
    }
    if (packet.kind() == Frame.GOSSIP) {
      leaveAsGossip(from, packet, isCut(here, there) || !from.stalled.isEmpty());
      return;
    }
    if (isCut(here, there) || !from.stalled.isEmpty() || isTooLarge(from, packet)) {
      stall(from, packet);
      return;
    }
    if (chance.chance(networkQuality.lost(packet.kind()))) {
      world.say(() -> "lost on the way " + from + ": " + Frames.told(packet));
      return;
    }
    if (chance.chance(networkQuality.twice(packet.kind()))) {
      world.say(() -> "comes twice " + from + ": " + Frames.told(packet));
      travel(from, packet, true);
    }
    travel(from, packet, false);
  }

  /**
   * Gossip has chances of its own, and is lost where anything else would be said again: it will be
   * said anew anyway, and a world is the same with more or less of it.
   */
  private void leaveAsGossip(SimConnection.End from, SimConnection.Packet packet, boolean held) {
    if (!held && !gossip.chance(networkQuality.lost)) {
      long nanos = latency + gossip.around(latency / 2) + shape(from).delay();
      world.after(nanos, () -> from.other().arrive(packet));
    }
  }

  private void travel(SimConnection.End from, SimConnection.Packet packet, boolean anyOrder) {
    long arrival = world.now() + delay() + shaped(from, packet);
    if (packet.kind() == Frame.ARCHIVE_REQUEST && chance.chance(0.3)) {
      arrival += chance.between(0, 20) * MILLI; // The holds of a cut must begin at different times.
    }
    double lags = networkQuality.lags(packet.kind());
    if (lags > 0 && chance.chance(lags)) {
      arrival += chance.magnitude(2 * MILLI, 150 * MILLI);
    } else {
      int receiver = from.other().processRun.process().index();
      arrival += networkQuality.slowLink.nanos(from.processRun.process().index(), receiver);
    }
    boolean late = NetworkQuality.isOfReplicas(packet.kind()) && chance.chance(networkQuality.late);
    boolean disordered =
        anyOrder
            || late
            || NetworkQuality.isOfReplicas(packet.kind())
                && chance.chance(networkQuality.disordered);
    if (late) {
      arrival += chance.magnitude(10 * MILLI, 5_000 * MILLI);
      long until = arrival;
      world.say(() -> "late until " + until / MILLI + " ms " + from + ": " + Frames.told(packet));
    } else if (disordered) {
      arrival += chance.around(5 * latency);
    } else {
      arrival = Math.max(arrival, from.lastArrival + 1);
      from.lastArrival = arrival;
    }
    world.at(arrival, () -> arrive(from, packet, late));
  }

  private void arrive(SimConnection.End from, SimConnection.Packet packet, boolean late) {
    SimConnection.End to = from.other();
    if (late && (!to.isOpen() || to.processRun.isOver())) {
      SimConnection.End newer = newest(from.processRun.process(), to);
      if (newer != null && newer.hello() != null) {
        newer.arrive(packet);
      }
      return;
    }
    to.arrive(packet);
  }

  /**
   * The end of the newest connection that {@code from} has made to the process of one that is gone;
   * a node that serves clients itself makes others as a router.
   */
  private SimConnection.End newest(SimProcess from, SimConnection.End gone) {
    SimProcess to = gone.processRun.process();
    if (!to.isUp()) {
      return null;
    }
    SimConnection.End found = null;
    for (SimConnection.End end : to.processRun().ends()) {
      // The sender knows its role even if its greeting has never arrived.
      Hello sender = gone.other().self();
      boolean same = end.hello() == null || sender == null || end.hello().role() == sender.role();
      if (same && end.other().processRun.process() == from && end.isServer()) {
        found = end;
      }
    }
    return found;
  }

  private void stall(SimConnection.End from, SimConnection.Packet packet) {
    from.stall(packet);
    waitInVain(from);
  }

  /** What this end says is not acknowledged: its machine gives up after some time. */
  private void waitInVain(SimConnection.End from) {
    if (from.givesUpAt != Long.MAX_VALUE) {
      return;
    }
    long drawn = chance.magnitude(300 * MILLI, 20_000 * MILLI);
    long gives = world.now() + (world.plan().has(FaultKind.OUTAGES) ? GIVES_UP : drawn);
    from.givesUpAt = gives;
    world.at(
        gives,
        () -> {
          if (from.givesUpAt == gives) {
            world.say(() -> "given up " + from);
            from.broken();
          }
        });
  }

  /** Something came for a connection that is no more: the sender is told, if it can be. */
  void answerReset(SimConnection.End gone) {
    SimConnection.End sender = gone.other();
    if (gone.processRun.process().isDark()) {
      waitInVain(sender);
      sayAgainToDark(gone, SAID_AGAIN_FIRST);
    } else if (!isCut(gone.processRun.process(), sender.processRun.process())) {
      world.after(delay(), sender::broken);
    }
  }

  /** What has no answer is said again, less and less often; who is back by then answers. */
  private void sayAgainToDark(SimConnection.End gone, long wait) {
    world.after(
        wait,
        () -> {
          if (gone.processRun.process().isDark()) {
            sayAgainToDark(gone, 2 * wait);
          } else if (gone.other().isOpen()) {
            answerReset(gone);
          }
        });
  }

  /** A connection breaks by itself. */
  void reset(SimConnection.End end) {
    world.say(() -> "reset " + end);
    world.after(delay(), end::broken);
    world.after(delay(), end.other()::broken);
  }

  /** A process is no more. A machine that still runs closes its connections. */
  void ended(ProcessRun processRun, SimProcess.End how) {
    List<SimConnection.End> ends = new ArrayList<>(processRun.ends());
    processRun.ends().clear();
    for (SimConnection.End end : ends) {
      end.stalled.clear();
      if (how == SimProcess.End.KILLED
          && !isCut(processRun.process(), end.other().processRun.process())) {
        world.after(delay(), end.other()::broken);
      }
    }
  }
}
