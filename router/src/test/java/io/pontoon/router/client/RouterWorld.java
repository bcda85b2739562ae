package io.pontoon.router.client;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.codec.Varint;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.env.Clock;
import io.pontoon.common.env.Scheduler;
import io.pontoon.common.metrics.Metrics;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.net.PeerHandler;
import io.pontoon.common.net.PeerLink;
import io.pontoon.common.net.PeerNetwork;
import io.pontoon.common.net.PeerTarget;
import io.pontoon.common.protocol.BackupReply;
import io.pontoon.common.protocol.BackupRequest;
import io.pontoon.common.protocol.ClientBatch;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.protocol.LeaderInfo;
import io.pontoon.common.protocol.ReplyBatch;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.topology.Bootstrap;
import io.pontoon.common.topology.ClientPorts;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.router.RouterCore;
import io.pontoon.router.RouterPorts;
import io.pontoon.router.request.RouterLoop;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * A router with one loop, one node behind it and clients before it, all in the test's thread.
 * Nothing happens by itself: time passes when told to, and the node can keep its answers back. It
 * knows GET, SET and INCR.
 */
final class RouterWorld implements Clock, Scheduler, PeerNetwork {
  /** The node's end of the connection, as far as a router looks at it. */
  private static final PeerChannel NODE =
      new PeerChannel() {
        @Override
        public Hello hello() {
          return new Hello(Hello.Role.NODE, 1, "test");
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
          frame.release();
        }

        @Override
        public ByteBufAllocator alloc() {
          return UnpooledByteBufAllocator.DEFAULT;
        }

        @Override
        public void close() {}
      };

  /** What a group answers to commands of routers alone; null: nothing, as if it were not there. */
  interface Internal {
    byte[] reply(int group, String name, Args args);
  }

  /** What the node answers to who takes a backup; null: nothing. */
  interface Backups {
    BackupReply reply(BackupRequest request);
  }

  private record Timer(long at, long order, Runnable work) {}

  private final ArrayDeque<Runnable> work = new ArrayDeque<>();
  private final ArrayDeque<Runnable> last = new ArrayDeque<>();
  private final PriorityQueue<Timer> timers =
      new PriorityQueue<>(Comparator.comparingLong(Timer::at).thenComparingLong(Timer::order));
  private final Map<String, String> keys = new HashMap<>();
  private final ArrayDeque<ByteBuf> unanswered = new ArrayDeque<>();
  private final int groups;
  private final RouterCore core;
  private PeerHandler router;
  private boolean answering = true;
  private int carriedOut;
  private int slowMax = Integer.MAX_VALUE;
  private int turns;
  private boolean sizesAreInternal;
  private long index = 1;
  private long now = 1;
  private long creepNanos;
  private Internal internal =
      (group, name, args) -> {
        throw new AssertionError(name);
      };
  private Backups backups =
      request -> {
        throw new AssertionError(request);
      };
  private long order;

  RouterWorld(RouterConfig config) {
    this(config, 1);
  }

  /** {@code groups}: how many the node leads. */
  RouterWorld(RouterConfig config, int groups) {
    this.groups = groups;
    core =
        new RouterCore(
            config.with(RouterConfig.LOOPS, 1).with(RouterConfig.CLUSTER_NAME, "test"),
            new RouterPorts(
                this,
                () -> ++order,
                this,
                node -> null,
                UnpooledByteBufAllocator.DEFAULT,
                List.of(this),
                setup -> {
                  throw new AssertionError("this router joins nobody");
                },
                this),
            () -> 6379);
    run();
  }

  RouterWorld() {
    this(RouterConfig.defaults());
  }

  void internal(Internal replies) {
    internal = replies;
  }

  void backups(Backups replies) {
    backups = replies;
  }

  /** The index of their logs that the groups name in their replies from now on. */
  void index(long reached) {
    index = reached;
  }

  /** What the groups answer to DBSIZE is up to {@link Internal}, too. */
  void sizesAreInternal() {
    sizesAreInternal = true;
  }

  /** Groups execute so many slow commands of a batch, and defer the others. */
  void slowCommandsPerBatch(int most) {
    slowMax = most;
  }

  /** The node answers what it has got so far, and keeps what comes next. */
  void answerOnce() {
    for (int frames = unanswered.size(); frames > 0; frames--) {
      carryOut(unanswered.remove());
    }
    run();
  }

  /** A client connects. */
  FrontClient client() {
    return new FrontClient(this, null, channel -> core.clientGateway().accept(channel, this));
  }

  /** A client connects from this IP address. */
  FrontClient client(String host) {
    InetSocketAddress from = new InetSocketAddress(InetAddress.ofLiteral(host), 50_000);
    return new FrontClient(this, from, channel -> core.clientGateway().accept(channel, this));
  }

  RouterLoop loop() {
    return core.clientGateway().loops().getFirst();
  }

  Metrics metrics() {
    return core.metrics();
  }

  int clients() {
    return core.clientGateway().clients();
  }

  /** It is about to stop, in this time. */
  void drain(long seconds) {
    core.clientGateway().drain(seconds * 1_000_000_000L);
    run();
  }

  /** Commands that the group has carried out. */
  int carriedOut() {
    return carriedOut;
  }

  /** Whether the node answers at once, or keeps commands until it may again. */
  void answering(boolean at) {
    answering = at;
    while (at && !unanswered.isEmpty()) {
      carryOut(unanswered.poll());
    }
    run();
  }

  /** Everything that can happen without time passing happens. */
  void run() {
    for (Runnable next = next(); next != null; next = next()) {
      next.run();
    }
  }

  private Runnable next() {
    if (!work.isEmpty()) {
      return work.poll();
    }
    turns++;
    return last.poll();
  }

  /** How often the thread has had nothing else to do, and so could read other sockets. */
  int turns() {
    return turns;
  }

  /** How many are set. */
  int timers() {
    return timers.size();
  }

  /** From now on so much time passes whenever the clock is read, as if computing took some. */
  void creep(long nanos) {
    creepNanos = nanos;
  }

  void pass(long seconds) {
    passMillis(1_000 * seconds);
  }

  void passMillis(long millis) {
    long until = now + millis * 1_000_000L;
    run();
    while (!timers.isEmpty() && timers.peek().at <= until) {
      Timer next = timers.poll();
      now = Math.max(now, next.at);
      next.work.run();
      run();
    }
    now = Math.max(now, until);
  }

  @Override
  public long monotonicNanos() {
    now += creepNanos;
    return now;
  }

  @Override
  public long threadNanos() {
    return now;
  }

  @Override
  public long wallMillis() {
    return now / 1_000_000;
  }

  @Override
  public void execute(Runnable task) {
    work.add(task);
  }

  @Override
  public void executeLast(Runnable task) {
    last.add(task);
  }

  @Override
  public void schedule(Runnable task, long delayNanos) {
    timers.add(new Timer(now + delayNanos, order++, task));
  }

  @Override
  public PeerLink connect(Scheduler loop, PeerTarget target, Hello self, PeerHandler handler) {
    router = handler;
    execute(() -> {
      handler.onUp(NODE);
      LeaderInfo.Groups leaders =
          new LeaderInfo.Groups(
              IntStream.rangeClosed(1, groups)
                  .mapToObj(group -> new LeaderInfo(group, 1, 1))
                  .toList());
      say(Frame.LEADER_INFO, Unpooled.wrappedBuffer(MessageCodec.encode(leaders)));
    });
    return new Link();
  }

  @Override
  public Listener listen(
      InetSocketAddress address, Hello self, Function<Scheduler, PeerHandler> handlers) {
    throw new AssertionError("a router listens for no peers");
  }

  private final class Link implements PeerLink {
    @Override
    public boolean isUp() {
      return true;
    }

    @Override
    public boolean isWritable() {
      return true;
    }

    @Override
    public boolean send(ByteBuf frame) {
      byte kind = frame.getByte(frame.readerIndex() + Frame.HEADER - 1);
      frame.skipBytes(Frame.HEADER);
      if (kind == Frame.MAP_REQUEST) {
        execute(RouterWorld.this::sayMap);
      } else if (kind == Frame.CLIENT && answering) {
        ByteBuf batches = untracked(frame);
        execute(() -> carryOut(batches));
        return true;
      } else if (kind == Frame.CLIENT) {
        unanswered.add(untracked(frame));
        return true;
      }
      if (kind == Frame.BACKUP_REQUEST) {
        frame.skipBytes(Integer.BYTES);
        BackupReply reply = backups.reply(Frame.message(BackupRequest.class, frame));
        if (reply != null) {
          execute(
              () -> say(Frame.BACKUP_REPLY, Unpooled.wrappedBuffer(MessageCodec.encode(reply))));
        }
      }
      frame.release();
      return true;
    }

    @Override
    public long waitingBytes() {
      return 0;
    }

    @Override
    public void close() {}
  }

  /** Releases a buffer and returns a copy, which is no leak if the test ends without reading it. */
  static ByteBuf untracked(ByteBuf buffer) {
    byte[] bytes = ByteBufUtil.getBytes(buffer);
    buffer.release();
    return Unpooled.wrappedBuffer(bytes);
  }

  private void sayMap() {
    NodeInfo node =
        new NodeInfo(
            1, "127.0.0.1", 7001, ClientPorts.NONE, "", NodeInfo.UNKNOWN, NodeInfo.State.ACTIVE);
    byte[] map = MessageCodec.encode(map(node, groups));
    say(Frame.MAP, UnpooledByteBufAllocator.DEFAULT.buffer().writeBytes(map));
  }

  private static ClusterMap map(NodeInfo node, int groups) {
    return Bootstrap.map("test", List.of(node), groups, 1, 150);
  }

  private void say(byte kind, ByteBuf body) {
    router.onFrame(NODE, kind, body);
    body.release();
  }

  private void carryOut(ByteBuf frame) {
    ClientBatch batch = new ClientBatch();
    ByteBuf out = UnpooledByteBufAllocator.DEFAULT.buffer();
    while (batch.next(frame)) {
      byte[] commands = new byte[batch.length()];
      frame.readBytes(commands);
      byte[] replies = replies(batch.group(), commands, batch.count());
      if (replies == null) {
        continue;
      }
      ReplyBatch.write(
          out,
          batch.group(),
          batch.requestId(),
          ReplyBatch.Status.OK,
          1,
          index,
          0,
          0,
          true,
          batch.count(),
          replies,
          0,
          replies.length);
    }
    frame.release();
    say(Frame.REPLY, out);
  }

  private byte[] replies(int group, byte[] commands, int count) {
    RespWriter all = new RespWriter(1024);
    Args args = new Args();
    byte[] head = new byte[5];
    int at = 0;
    int slow = 0;
    for (int i = 0; i < count; i++) {
      CommandSpec spec = CommandTable.standard().byId(CommandCodec.id(commands, at));
      boolean deferred =
          (CommandCodec.runFlags(commands, at) & CommandCodec.DEFERRABLE) != 0 && ++slow > slowMax;
      at = CommandCodec.readArgs(commands, at, commands.length, args);
      byte[] reply =
          deferred
              ? new Signal.NotTried().reply()
              : spec.isInternal() || sizesAreInternal && spec.name().equals("dbsize")
                  ? internal.reply(group, spec.name(), args)
                  : reply(spec.name(), args).getBytes(StandardCharsets.ISO_8859_1);
      if (reply == null) {
        return null;
      }
      all.raw(head, 0, Varint.write(head, 0, reply.length));
      all.raw(reply);
      carriedOut++;
    }
    return all.toBytes();
  }

  private String reply(String name, Args args) {
    String key = args.count() == 0 ? "" : args.text(0);
    switch (name) {
      case "set" -> {
        keys.put(key, args.text(1));
        return "+OK\r\n";
      }
      case "incr", "sunionstore" -> {
        String value = String.valueOf(Long.parseLong(keys.getOrDefault(key, "0")) + 1);
        keys.put(key, value);
        return ":" + value + "\r\n";
      }
      case "expire" -> {
        return ":1\r\n";
      }
      case "blpop" -> {
        return "*-1\r\n";
      }
      case "get" -> {
        String value = keys.get(key);
        return value == null ? "$-1\r\n" : "$" + value.length() + "\r\n" + value + "\r\n";
      }
      case "getrange" -> {
        return "$0\r\n\r\n"; // of the catalog of scripts, which is empty
      }
      case "dbsize" -> {
        return ":" + keys.size() + "\r\n";
      }
      default -> throw new AssertionError(name);
    }
  }
}
