package io.pontoon.router;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.codec.Varint;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.PartHeader;
import io.pontoon.common.command.wire.Refusal;
import io.pontoon.common.command.wire.ScanRange;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.config.NodeAddress;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.net.ClusterIdCheck;
import io.pontoon.common.net.NettyLoops;
import io.pontoon.common.net.NettyPeerNetwork;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.net.PeerHandler;
import io.pontoon.common.net.PeerNetwork;
import io.pontoon.common.protocol.AdminReply;
import io.pontoon.common.protocol.AdminRequest;
import io.pontoon.common.protocol.ClientBatch;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.protocol.LeaderInfo;
import io.pontoon.common.protocol.NodeData;
import io.pontoon.common.protocol.NodeStatus;
import io.pontoon.common.protocol.Probe;
import io.pontoon.common.protocol.ReplicaStatus;
import io.pontoon.common.protocol.ReplyBatch;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.ring.Database;
import io.pontoon.common.ring.Slots;
import io.pontoon.common.tls.Tls;
import io.pontoon.common.topology.Bootstrap;
import io.pontoon.common.topology.ClientPorts;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.NodeInfo;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;

/**
 * The node side of the wire over maps in memory, without Raft: one state for each group, which
 * whichever node leads it carries out. One thread. Nodes can refuse, fall silent or lose leadership
 * when a test says so.
 */
public final class FakeCluster implements AutoCloseable {
  /** Where the nodes say that they take clients; nobody listens there. */
  public static final int CLIENT_PORTS = 7_100;

  /**
   * {@code router.deadline} for routers whose commands succeed: they do so on a busy machine, too.
   */
  public static final int PATIENT = 120_000;

  /** {@code router.deadline} for routers of which a test wants to see what they say at the end. */
  public static final int IMPATIENT = 500;

  private static final NodeData DATA = new NodeData(5, 4, 3, 2, 1 << 20, 4 << 20, 1, 64 << 20, 7);

  private final NettyLoops loops = new NettyLoops(1, "fake");
  private final List<PeerNetwork.Listener> servers = new ArrayList<>();
  private final ClusterIdCheck clusterId = ClusterIdCheck.ofNode();
  private final List<PeerChannel> routers = new ArrayList<>();
  private final Map<Integer, Group> groups = new TreeMap<>();
  private volatile byte[] map;
  private final List<NodeInfo> nodes = new ArrayList<>();
  private final FakeChanges changes = new FakeChanges();
  private volatile boolean silent;
  private volatile int mute;
  private final Map<Integer, NodeData> data = new ConcurrentHashMap<>();
  private volatile boolean checksumsAskedFor;
  private volatile boolean purgeAskedFor;
  private final CommandTable table = CommandTable.standard();
  private final CompoundCommand compound = new CompoundCommand(table);
  private final Args args = new Args();
  private final RespWriter reply = new RespWriter(1024);
  private final RespWriter replies = new RespWriter(64 << 10);
  private byte[] commands = new byte[64 << 10];
  private final byte[] head = new byte[5];

  /** From now on the nodes send this cluster ID in their greetings. */
  public void greetAs(long id) {
    clusterId.learn(id);
  }

  /** From now on the node reports this in its status. */
  public void report(int node, NodeData its) {
    data.put(node, its);
  }

  /** One group's state and leader. */
  private static final class Group {
    final Map<Key, byte[]> keys = new HashMap<>();
    final Map<Long, Map<Long, byte[]>> sessions = new HashMap<>();

    /** Parts of transactions that were prepared, by what they are called. */
    final Map<String, Args> parts = new HashMap<>();

    int leader;
    long term = 1;
    int dropReplies;
    int applied;
  }

  private record Key(String text) {}

  public FakeCluster(int nodeCount, int shards) {
    this(nodeCount, shards, nodeCount);
  }

  /** Only the first {@code withPorts} nodes have client ports. */
  public FakeCluster(int nodeCount, int shards, int withPorts) {
    this(nodeCount, shards, withPorts, Map.of());
  }

  /** A cluster in which these options of CONFIG are set. */
  public FakeCluster(int nodeCount, int shards, int withPorts, Map<String, String> options) {
    for (int id = 1; id <= nodeCount; id++) {
      int node = id;
      PeerNetwork.Listener server =
          new NettyPeerNetwork(loops, Tls.NONE, clusterId)
              .listen(
                  new InetSocketAddress("127.0.0.1", 0),
                  new Hello(Hello.Role.NODE, id, "test"),
                  loop -> new Node(node));
      servers.add(server);
      nodes.add(
          new NodeInfo(
              id,
              "127.0.0.1",
              server.port(),
              id <= withPorts ? new ClientPorts(CLIENT_PORTS + id, 1) : ClientPorts.NONE,
              "zone" + id,
              NodeInfo.UNKNOWN,
              NodeInfo.State.ACTIVE));
    }
    ClusterMap clusterMap = Bootstrap.map("test", nodes, shards, nodeCount, 150);
    map =
        MessageCodec.encode(
            options.isEmpty()
                ? clusterMap
                : clusterMap.founded(clusterMap.settings().with(options)));
    clusterMap
        .groups()
        .forEach(info ->
            groups.computeIfAbsent(info.id(), id -> new Group()).leader =
                info.replicas().getFirst().node());
  }

  public RouterConfig config() {
    List<NodeAddress> addresses =
        nodes.stream()
            .map(node -> new NodeAddress(node.id(), node.host(), node.port(), ""))
            .toList();
    return RouterConfig.defaults()
        .with(RouterConfig.PORT, 0)
        .with(RouterConfig.LOOPS, 1)
        .with(RouterConfig.CLUSTER_NAME, "test")
        .with(RouterConfig.CLUSTER_NODES, addresses);
  }

  /** Changes the map that the nodes send from now on. */
  void editMap(UnaryOperator<ClusterMap> change) {
    map = MessageCodec.encode(change.apply(MessageCodec.decode(ClusterMap.class, map)));
  }

  /** This node does not say how it stands. */
  public void mute(int node) {
    mute = node;
  }

  FakeChanges changes() {
    return changes;
  }

  /** Another node leads a group, and nobody is told. */
  public void leadSecretly(int group, int node) {
    loops.group().next().submit(() -> groups.get(group).leader = node).awaitUninterruptibly();
  }

  /** Another node, or with 0 none, leads a group; all routers are told. */
  public void lead(int group, int node) {
    loops
        .group()
        .next()
        .submit(() -> announce(group, groups.get(group), node))
        .awaitUninterruptibly();
  }

  public boolean purgeAskedFor() {
    return purgeAskedFor;
  }

  public boolean checksumsAskedFor() {
    return checksumsAskedFor;
  }

  /** No frame is answered any more, or again. */
  public void silent(boolean silent) {
    this.silent = silent;
  }

  /**
   * The next {@code count} batches of writes of each group are carried out, but lead nowhere: the
   * leader is lost before it can say so.
   */
  public void loseLeadersAfterApply(int count) {
    loops
        .group()
        .next()
        .submit(() -> groups.values().forEach(group -> group.dropReplies = count))
        .awaitUninterruptibly();
  }

  private final class Node implements PeerHandler {
    private final int id;
    private final ClientBatch batch = new ClientBatch();

    Node(int id) {
      this.id = id;
    }

    @Override
    public void onUp(PeerChannel peer) {
      if (peer.hello().isOfProbes()) {
        return;
      }
      routers.add(peer);
      List<LeaderInfo> leaders = new ArrayList<>();
      groups.forEach(
          (group, state) -> leaders.add(new LeaderInfo(group, state.term, state.leader)));
      tellLeaders(peer, leaders);
    }

    @Override
    public void onDown(PeerChannel peer) {
      routers.remove(peer);
    }

    @Override
    public void onFrame(PeerChannel from, byte kind, ByteBuf body) {
      if (silent || kind == Frame.GOSSIP || kind == Frame.INLINE_LIMIT) {
        return;
      }
      if (kind == Frame.PROBE) {
        Probe probe = Frame.message(Probe.class, body);
        Probe reply = new Probe(probe.number(), id, List.of(), List.of(), false, probe.padding());
        from.send(Frame.of(ByteBufAllocator.DEFAULT, Frame.PROBE, reply));
        return;
      }
      if (kind == Frame.MAP_REQUEST) {
        from.send(
            Frame.finish(
                Frame.begin(ByteBufAllocator.DEFAULT, Frame.MAP, map.length).writeBytes(map)));
        return;
      }
      if (kind == Frame.STATUS_REQUEST) {
        status(from, Frame.message(NodeStatus.Request.class, body));
        return;
      }
      if (kind == Frame.CHANGE) {
        AdminReply said =
            changes.reply(id, groups.get(0).leader, Frame.message(AdminRequest.class, body));
        from.send(Frame.of(ByteBufAllocator.DEFAULT, Frame.CHANGE_REPLY, said));
        return;
      }
      ByteBuf out = Frame.begin(ByteBufAllocator.DEFAULT, Frame.REPLY, 16 << 10);
      while (batch.next(body)) {
        if (commands.length < batch.length()) {
          commands = new byte[batch.length()];
        }
        body.readBytes(commands, 0, batch.length());
        answer(out);
      }
      from.send(Frame.finish(out));
    }

    private void status(PeerChannel from, NodeStatus.Request request) {
      checksumsAskedFor |= request.checksums();
      if (request.purge()) {
        purgeAskedFor = true;
      }
      if (request.id() == 0 || mute == id) {
        return;
      }
      List<ReplicaStatus> replicas = new ArrayList<>();
      groups.forEach((group, state) -> replicas.add(FakeStatus.of(group, id, state.leader, nodes)));
      new NodeStatus(id, 1_500, 4_096, 1, data.getOrDefault(id, DATA), replicas, List.of())
          .frames(request.id(), ByteBufAllocator.DEFAULT, from::send);
    }

    private void answer(ByteBuf out) {
      Group group = groups.get(batch.group());
      if (group.leader != id) {
        refuse(out, ReplyBatch.Status.NOT_LEADER, group.leader);
        return;
      }
      byte[] answer = batch.seq() == 0 ? null : recorded(group);
      if (batch.seq() != 0 && answer == null) {
        Map<Long, byte[]> session = group.sessions.get(batch.session());
        long last =
            session == null ? 0 : session.keySet().stream().mapToLong(seq -> seq).max().orElse(0);
        if (session == null && batch.seq() != 1) {
          refuse(out, ReplyBatch.Status.NO_SESSION, id);
          return;
        }
        if (batch.seq() != last + 1) {
          refuse(out, ReplyBatch.Status.GAP, id);
          return;
        }
      }
      if (answer == null) {
        carryOut(group);
        if (batch.seq() != 0) {
          answer = replies.toBytes();
          Map<Long, byte[]> session =
              group.sessions.computeIfAbsent(batch.session(), id -> new HashMap<>());
          session.keySet().removeIf(seq -> seq < batch.acked());
          session.put(batch.seq(), answer);
          if (group.dropReplies > 0) {
            group.dropReplies--;
            moveLeader(batch.group(), group);
            refuse(out, ReplyBatch.Status.UNSETTLED, group.leader);
            return;
          }
        }
      }
      byte[] array = answer == null ? replies.array() : answer;
      int length = answer == null ? replies.length() : answer.length;
      ReplyBatch.write(
          out,
          batch.group(),
          batch.requestId(),
          ReplyBatch.Status.OK,
          batch.changedSince() < 0 ? id : ReplyBatch.CHANGES_MARKED, // no key is marked
          1,
          0,
          0,
          true,
          batch.count(),
          array,
          0,
          length);
    }

    private byte[] recorded(Group group) {
      Map<Long, byte[]> session = group.sessions.get(batch.session());
      return session == null ? null : session.get(batch.seq());
    }

    private void refuse(ByteBuf out, ReplyBatch.Status status, int hint) {
      ReplyBatch.write(
          out, batch.group(), batch.requestId(), status, hint, 1, 0, 0, false, 0, head, 0, 0);
    }

    private void moveLeader(int id, Group group) {
      announce(id, group, group.leader % nodes.size() + 1);
    }

    private void carryOut(Group group) {
      replies.truncate(0);
      int at = 0;
      for (int i = 0; i < batch.count(); i++) {
        int id = CommandCodec.id(commands, at);
        reply.protocol((CommandCodec.flags(commands, at) & CommandCodec.RESP3) != 0);
        at = CommandCodec.readArgs(commands, at, batch.length(), args);
        reply.truncate(0);
        if (batch.seq() == 0 && !group.parts.isEmpty()) {
          reply.raw(
              new Signal.NeedsOrder()
                  .reply()); // as a node does: a plain read may have overtaken the commit
        } else if (table.byId(id).group().equals("cluster")) {
          inSlot(group);
        } else {
          run(table.byId(id).name(), group);
        }
        replies.raw(head, 0, Varint.write(head, 0, reply.length()));
        replies.raw(reply.array(), 0, reply.length());
      }
      group.applied++;
    }
  }

  private void announce(int id, Group group, int leader) {
    group.leader = leader;
    group.term++;
    for (PeerChannel router : routers) {
      tellLeaders(router, List.of(new LeaderInfo(id, group.term, group.leader)));
    }
  }

  private static void tellLeaders(PeerChannel router, List<LeaderInfo> leaders) {
    LeaderInfo.Groups message = new LeaderInfo.Groups(leaders);
    router.send(Frame.of(ByteBufAllocator.DEFAULT, Frame.LEADER_INFO, message));
  }

  private Key key(int i) {
    return new Key(args.text(i));
  }

  private void run(String command, Group group) {
    Map<Key, byte[]> keys = group.keys;
    switch (command) {
      case "get" -> value(keys.get(key(0)));
      case "set" -> {
        keys.put(key(0), args.bytes(1));
        reply.ok();
      }
      case "incr" -> {
        long value =
            1
                + Long.parseLong(
                    new String(
                        keys.getOrDefault(key(0), new byte[] {'0'}), StandardCharsets.US_ASCII));
        keys.put(key(0), Long.toString(value).getBytes(StandardCharsets.US_ASCII));
        reply.integer(value);
      }
      case "del", "unlink", "exists", "touch" -> {
        int count = 0;
        for (int i = 0; i < args.count(); i++) {
          count +=
              (command.equals("del") || command.equals("unlink")
                      ? keys.remove(key(i)) != null
                      : keys.containsKey(key(i)))
                  ? 1
                  : 0;
        }
        reply.integer(count);
      }
      case "mget" -> {
        reply.array(args.count());
        for (int i = 0; i < args.count(); i++) {
          value(keys.get(key(i)));
        }
      }
      case "mset" -> {
        for (int i = 0; i < args.count(); i += 2) {
          keys.put(key(i), args.bytes(i + 1));
        }
        reply.ok();
      }
      case "keys" -> {
        reply.array(keys.size());
        keys.keySet().forEach(key -> reply.bulk(key.text()));
      }
      case "scan" -> scan(ScanRange.parse(args.text(0)), keys.keySet());
      case "randomkey" ->
          value(
              keys.isEmpty()
                  ? null
                  : keys.keySet().iterator().next().text().getBytes(StandardCharsets.ISO_8859_1));
      case "dbsize", "keyspace" -> size(command, keys.size());
      case "flushall", "flushdb" -> {
        keys.clear();
        reply.ok();
      }
      default -> runOfRouter(command, group);
    }
  }

  /** Commands that routers send by themselves. */
  private void runOfRouter(String command, Group group) {
    switch (command) {
      case "prepare", "commit", "abort" -> transaction(command, group);
      case "exec_ro" -> runAll(args.copy(), group);
      default -> reply.error("ERR the fake does not know '" + command + "'");
    }
  }

  /** Nothing is locked: no two transactions of a test meet. */
  private void transaction(String command, Group group) {
    Args whole = args.copy();
    if (!command.equals("prepare")) {
      Args part = group.parts.remove(args.text(0));
      if (part != null && command.equals("commit")) {
        runAll(part, group);
        if (compound.isOfAllKeys(compound.part(), part)) {
          return; // it was not tried: these are its replies
        }
        reply.truncate(0);
      }
      reply.ok();
      return;
    }
    PartHeader header = PartHeader.read(whole);
    for (int i = 2; header.has(PartHeader.NEW_KEYS) && i < compound.firstCommand(whole); i++) {
      if (group.keys.containsKey(key(i))) {
        reply.raw(Refusal.CHANGED.reply());
        return;
      }
    }
    if (header.has(PartHeader.ALL_KEYS)) {
      reply.array(0);
    } else {
      Map<Key, byte[]> before = new HashMap<>(group.keys);
      runAll(whole, group);
      group.keys.clear();
      group.keys.putAll(before);
    }
    ByteBuffer id = ByteBuffer.allocate(2 * Long.BYTES);
    id.putLong(header.loop()).putLong(header.number());
    group.parts.put(new String(id.array(), StandardCharsets.ISO_8859_1), whole);
  }

  /** Carries out all commands that one holds. */
  private void runAll(Args whole, Group group) {
    int first = compound.firstCommand(whole);
    reply.array(whole.count() - first);
    for (int i = first; i < whole.count(); i++) {
      int end = whole.offset(i) + whole.length(i);
      CommandCodec.readArgs(whole.array(), whole.offset(i), end, args);
      run(compound.command(whole, i).name(), group);
    }
  }

  private void size(String command, int keys) {
    if (command.equals("keyspace")) {
      int numbers = (args.count() == 0 ? 2 : 3) * Database.COUNT;
      reply.array(numbers);
      for (int i = 1; i < numbers; i++) {
        reply.integer(i == 1 ? keys : 0);
      }
      reply.integer(0);
    } else {
      reply.integer(keys);
    }
  }

  private void inSlot(Group group) {
    int slot = Integer.parseInt(args.text(1));
    List<Key> found =
        group.keys.keySet().stream()
            .filter(key -> Slots.plain(key.text.getBytes(StandardCharsets.ISO_8859_1)) == slot)
            .toList();
    if (args.count() == 2) {
      reply.integer(found.size());
    } else {
      reply.array(found.size());
      found.forEach(key -> reply.bulk(key.text));
    }
  }

  private void value(byte[] value) {
    if (value == null) {
      reply.nil();
    } else {
      reply.bulk(value);
    }
  }

  @Override
  public void close() {
    servers.forEach(PeerNetwork.Listener::close);
    loops.shutdown(1);
  }

  /**
   * Runs a cluster and a router until its input ends, for measuring: arguments are groups and port.
   */
  public static void main(String[] arguments) throws Exception {
    try (FakeCluster cluster = new FakeCluster(1, Integer.parseInt(arguments[0]));
        Router router =
            Router.start(
                cluster.config().with(RouterConfig.PORT, Integer.parseInt(arguments[1])))) {
      router.ready().get();
      while (System.in.read() >= 0) {
        Thread.onSpinWait();
      }
    }
  }

  /** A page is the first three slots of the range that have keys. */
  private void scan(ScanRange range, Set<Key> keys) {
    TreeMap<Integer, List<Key>> bySlot = new TreeMap<>();
    for (Key key : keys) {
      int slot = Slots.plain(key.text().getBytes(StandardCharsets.ISO_8859_1));
      bySlot.computeIfAbsent(slot << ScanRange.HASH_BITS, none -> new ArrayList<>()).add(key);
    }
    int reached =
        bySlot.subMap(range.from(), range.end()).keySet().stream()
            .skip(3)
            .findFirst()
            .orElse(range.end());
    List<Key> page =
        bySlot.subMap(range.from(), reached).values().stream().flatMap(List::stream).toList();
    reply.array(2);
    reply.bulk(Integer.toString(reached));
    reply.array(page.size());
    page.forEach(key -> reply.bulk(key.text()));
  }
}
