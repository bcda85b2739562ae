package io.pontoon.node.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.pontoon.common.config.NodeAddress;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.env.Clock;
import io.pontoon.common.env.Scheduler;
import io.pontoon.common.env.sim.SimDisk;
import io.pontoon.common.membership.Member;
import io.pontoon.common.membership.Membership;
import io.pontoon.common.net.LocalNetwork;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.net.PeerHandler;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.protocol.Hello;
import io.pontoon.node.lane.Lane;
import io.pontoon.node.lane.capacity.Machine;
import io.pontoon.node.server.thread.StartupWorkers;
import io.pontoon.node.server.thread.WalDriver;
import io.pontoon.node.wal.Wal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** The only node of a cluster, whose threads, clock and disk are in the test's hand. */
public final class HandTurnedNode implements Clock {
  private static final String CLUSTER = "hand";
  private static final ByteBufAllocator HEAP = new UnpooledByteBufAllocator(false);

  /** A thread that does nothing until it is turned. */
  public final class Loop implements Scheduler {
    private record Work(long due, long order, Runnable run) {}

    private final PriorityQueue<Work> waiting =
        new PriorityQueue<>(Comparator.comparingLong(Work::due).thenComparingLong(Work::order));
    private long given;

    @Override
    public void execute(Runnable work) {
      schedule(work, 0);
    }

    @Override
    public void schedule(Runnable work, long delayNanos) {
      waiting.add(new Work(now + delayNanos, given++, work));
    }

    /** Does all that is due, and what comes of it here. Returns whether there was any. */
    public boolean turn() {
      boolean worked = false;
      while (!waiting.isEmpty() && waiting.peek().due <= now) {
        waiting.poll().run.run();
        worked = true;
      }
      return worked;
    }
  }

  /** The node's end of a connection; keeps the frames that the node sends. */
  public static final class Connection implements PeerChannel {
    private final Hello peer;
    private final PeerHandler handler;
    private final List<ByteBuf> sent = new ArrayList<>();

    Connection(Hello peer, PeerHandler handler) {
      this.peer = peer;
      this.handler = handler;
      handler.onUp(this);
    }

    /** A frame arrives whose body this is. */
    public void arrives(byte kind, ByteBuf body) {
      handler.onFrame(this, kind, body);
    }

    /** The bodies of the frames of one kind sent since the last call. */
    public List<ByteBuf> taken(byte kind) {
      List<ByteBuf> bodies = new ArrayList<>();
      for (ByteBuf frame : sent) {
        if (frame.getByte(Frame.HEADER - 1) == kind) {
          bodies.add(frame.skipBytes(Frame.HEADER));
        }
      }
      sent.clear();
      return bodies;
    }

    @Override
    public Hello hello() {
      return peer;
    }

    @Override
    public boolean isWritable() {
      return true;
    }

    @Override
    public boolean isOpen() {
      return true;
    }

    @Override
    public void send(ByteBuf frame) {
      sent.add(frame);
    }

    @Override
    public ByteBufAllocator alloc() {
      return HEAP;
    }

    @Override
    public void close() {
      throw new AssertionError("the node closes the connection");
    }
  }

  private final List<Loop> loops = new ArrayList<>();
  private final NodeCore core;
  private long now = 1_000_000_000;

  /** Started, and the leader of all its groups. */
  public HandTurnedNode(int lanes, int groups) throws IOException {
    this(lanes, groups, config -> config);
  }

  public HandTurnedNode(int lanes, int groups, UnaryOperator<NodeConfig> settings)
      throws IOException {
    List<Scheduler> laneLoops = new ArrayList<>();
    for (int i = 0; i < lanes; i++) {
      laneLoops.add(loop());
    }
    NodeConfig config =
        NodeConfig.defaults()
            .with(NodeConfig.CLUSTER_NAME, CLUSTER)
            .with(NodeConfig.NODE_ID, 1)
            .with(NodeConfig.LANES, lanes)
            .with(NodeConfig.CLUSTER_NODES, List.of(new NodeAddress(1, "here", 1, "")))
            .with(NodeConfig.CLUSTER_SHARDS, groups)
            .with(NodeConfig.WAL_SEGMENT_BYTES, 256L << 10)
            .with(NodeConfig.WAL_MAX_RECORD_BYTES, 1L << 20);
    Loop files = loop();
    core =
        new NodeCore(
            settings.apply(config),
            new NodePorts(
                this,
                () -> 7,
                new SimDisk(),
                new LocalNetwork(HEAP),
                HEAP,
                laneLoops,
                files,
                files,
                new LogOnRequest(loop()),
                StartupWorkers.ALONE,
                setup -> new Alone(),
                Machine.UNKNOWN));
    core.start();
    while (!leadsAll()) {
      pass(10);
    }
    pass(100);
  }

  private Loop loop() {
    loops.add(new Loop());
    return loops.getLast();
  }

  private boolean leadsAll() {
    for (Lane lane : core.lanes().all()) {
      for (int i = 0; i < lane.replicas().size(); i++) {
        if (!lane.replicas().at(i).leads()) {
          return false;
        }
      }
    }
    return core.lanes().all().getFirst().replicas().size() > 0;
  }

  /** Time passes, and all threads do their work. */
  public void pass(int millis) {
    now += millis * 1_000_000L;
    settle();
  }

  /** All threads do what they have to do now. */
  public void settle() {
    boolean worked = true;
    while (worked) {
      worked = false;
      for (Loop loop : loops) {
        worked |= loop.turn();
      }
    }
  }

  public Lane lane(int i) {
    return core.lanes().all().get(i);
  }

  /** A router's connection, whose frames this lane reads. */
  public Connection router(int lane) {
    return connect(lane, new Hello(Hello.Role.ROUTER, 1, CLUSTER));
  }

  /** The same from a node: as if it were this one, since there is no other that it listens to. */
  public Connection peer(int lane) {
    return connect(lane, new Hello(Hello.Role.NODE, 1, CLUSTER, core.map().node(1).store()));
  }

  private Connection connect(int lane, Hello peer) {
    return new Connection(peer, core.lanes().connection(loops.get(lane)));
  }

  @Override
  public long monotonicNanos() {
    return now;
  }

  @Override
  public long wallMillis() {
    return now / 1_000_000;
  }

  private record LogOnRequest(Loop loop, Wal[] wal) implements WalDriver {
    LogOnRequest(Loop loop) {
      this(loop, new Wal[1]);
    }

    @Override
    public void start(Wal log, boolean onlyWhenAsked, Consumer<Exception> fatal) {
      wal[0] = log;
      work();
    }

    private void work() {
      wal[0].doWork();
      loop.schedule(this::work, 1_000_000);
    }

    @Override
    public void ask() {
      loop.execute(() -> wal[0].doWork());
    }
  }

  private static final class Alone implements Membership {
    @Override
    public List<Member> members() {
      return List.of();
    }

    @Override
    public void onChange(Consumer<Member> listener) {}

    @Override
    public void nodes(Collection<Integer> ids) {}

    @Override
    public void mapEpoch(long epoch) {}

    @Override
    public void leave() {}

    @Override
    public void close() {}
  }
}
