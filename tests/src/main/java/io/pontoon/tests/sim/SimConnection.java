package io.pontoon.tests.sim;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.net.PeerHandler;
import io.pontoon.common.net.PeerTarget;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.protocol.Hello;
import java.util.ArrayDeque;

/** A connection between two lives: two ends, each on a thread of its own process. */
public final class SimConnection {
  private static final int KIND_AT = 8;
  private static final int CRC_AT = 4;
  private static final long STALLED_BYTES_MAX = 8 << 20;

  private final SimWorld world;
  private final SimNetwork network;
  final End client;
  final End server;

  SimConnection(SimWorld world, ProcessRun client, SimThread on, ProcessRun server) {
    this.world = world;
    this.network = world.network();
    this.client = new End(client);
    this.server = new End(server);
    this.client.thread = on;
    client.ends().add(this.client);
    server.ends().add(this.server);
  }

  /** What travels: a frame, a greeting (no bytes), or the end of the stream. */
  public record Packet(byte kind, byte[] bytes, Hello hello, long sum) {
    static final byte END = -1;

    static Packet end() {
      return new Packet(END, null, null, 0);
    }

    public int length() {
      return bytes == null ? 0 : bytes.length;
    }
  }

  /** One end. */
  public final class End implements PeerChannel {
    public final ProcessRun processRun;
    private SimThread thread;
    private PeerTarget target;
    private PeerHandler handler;
    private Hello self;
    private Hello hello;
    private boolean open = true;
    private boolean told;

    /** The latest arrival at the other end of what left here in order. */
    long lastArrival;

    /** What a cut holds up; the machine tries again until it gives up. */
    final ArrayDeque<Packet> stalled = new ArrayDeque<>();

    /** What came before this end knew that the connection stands. */
    private final ArrayDeque<Packet> early = new ArrayDeque<>();

    private long stalledBytes;

    /** Until when the link's rate is used up by what this end has sent. */
    long sendsUntil;

    long givesUpAt = Long.MAX_VALUE;
    long cloggedUntil;

    private End(ProcessRun processRun) {
      this.processRun = processRun;
    }

    boolean isServer() {
      return this == server;
    }

    public End other() {
      return this == client ? server : client;
    }

    void serve(SimThread on) {
      thread = on;
    }

    /**
     * The connection stands for this end. On its own thread.
     *
     * @param sought whom it wants, which greets first; null for the end that was connected to
     */
    void activate(PeerTarget sought, Hello self, PeerHandler handler) {
      this.target = sought;
      this.self = self;
      this.handler = handler;
      if (target == null) {
        greet();
      }
      for (Packet packet = early.poll(); packet != null; packet = early.poll()) {
        take(packet);
      }
    }

    @Override
    public Hello hello() {
      return hello;
    }

    @Override
    public boolean isWritable() {
      return open && stalledBytes < STALLED_BYTES_MAX && cloggedUntil <= world.now();
    }

    @Override
    public boolean isOpen() {
      return open;
    }

    long waitingBytes() {
      return stalledBytes + network.unsentBytes(this);
    }

    @Override
    public void send(ByteBuf frame) {
      if (open && !processRun.isOver()) {
        byte[] bytes = new byte[frame.readableBytes()];
        frame.getBytes(frame.readerIndex(), bytes);
        int crc = frame.getInt(frame.readerIndex() + CRC_AT);
        if (bytes[KIND_AT] == Frame.RAFT && processRun.process() instanceof SimNode node) {
          world.promises().leaves(node, bytes);
        } else if (bytes[KIND_AT] == Frame.CLIENT && processRun.process() instanceof SimRouter) {
          world.reservedBatches().sent(frame.slice().skipBytes(Frame.HEADER), world.now());
        }
        network.leave(this, new Packet(bytes[KIND_AT], bytes, null, crc));
      }
      frame.release();
    }

    /** The greeting of this end; null until it is active. */
    Hello self() {
      return self;
    }

    void stall(Packet packet) {
      stalled.add(packet);
      stalledBytes += packet.length();
    }

    Packet unstall() {
      Packet packet = stalled.poll();
      if (packet != null) {
        stalledBytes -= packet.length();
      }
      return packet;
    }

    /** A packet is here: the machine takes it, the process when it comes to it. */
    void arrive(Packet packet) {
      if (packet.kind() == Frame.GOSSIP) {
        processRun.gossip().execute(() -> takeGossip(packet));
        return;
      }
      if (!open || processRun.isOver()) {
        network.answerReset(this);
        return;
      }
      thread.execute(() -> take(packet));
    }

    private void takeGossip(Packet packet) {
      if (open && self != null) {
        take(packet);
      }
    }

    private void take(Packet packet) {
      if (!open) {
        return;
      }
      if (self == null) {
        early.add(packet);
        return;
      }
      world.say(() -> "taken by " + this + ": " + Frames.told(packet));
      world.trace().mix(packet.sum() + packet.kind() + processRun.process().index() * 977L);
      if (packet.kind() == Packet.END) {
        shut();
      } else if (packet.kind() == Frame.HELLO) {
        greeted(packet.hello());
      } else if (hello != null) { // else it overtook the greeting, which only bad weather can do
        ByteBuf body = Unpooled.wrappedBuffer(packet.bytes());
        body.skipBytes(Frame.HEADER);
        handler.onFrame(this, packet.kind(), body);
      }
    }

    private void greet() {
      if (open) {
        network.leave(this, new Packet(Frame.HELLO, null, self, 0));
      }
    }

    private void greeted(Hello theirs) {
      if (hello != null) {
        return;
      }
      if (!theirs.cluster().equals(self.cluster())) {
        close();
        return;
      }
      if (target != null) {
        if (!target.isRight(theirs)) {
          close();
          return;
        }
        greet();
      }
      hello = theirs;
      world.say(() -> "up: " + this);
      handler.onUp(this);
    }

    @Override
    public ByteBufAllocator alloc() {
      return processRun.buffers();
    }

    /** This side wants no more; the other hears of it behind what is on its way. */
    @Override
    public void close() {
      if (open && !processRun.isOver()) {
        network.leave(this, Packet.end());
        shut();
      }
    }

    /** The machine says that the connection is broken; no word to the other end. */
    void broken() {
      if (open && !processRun.isOver()) {
        thread.execute(this::shut);
      }
    }

    private void shut() {
      open = false;
      world.say(() -> "down: " + this);
      stalled.clear();
      stalledBytes = 0;
      processRun.ends().remove(this);
      if (!told) {
        told = true;
        thread.execute(() -> {
          if (hello != null) {
            handler.onDown(this);
          }
          closed();
        });
      }
    }

    private Runnable whenClosed = () -> {};

    void whenClosed(Runnable action) {
      whenClosed = action;
    }

    private void closed() {
      whenClosed.run();
    }

    @Override
    public String toString() {
      return processRun + "→" + other().processRun;
    }
  }
}
