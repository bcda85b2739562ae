package io.pontoon.node.replica;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.pontoon.common.codec.Varint;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.env.sim.SimDisk;
import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.metrics.Metrics;
import io.pontoon.common.protocol.ClientBatch;
import io.pontoon.common.protocol.ReadTerms;
import io.pontoon.common.protocol.ReplyBatch.Status;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.command.Limits;
import io.pontoon.node.raft.Entry;
import io.pontoon.node.raft.HardState;
import io.pontoon.node.raft.Message;
import io.pontoon.node.raft.RaftConfig;
import io.pontoon.node.raft.Ready;
import io.pontoon.node.replica.batch.SessionLimits;
import io.pontoon.node.replica.machine.Commands;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import io.pontoon.node.snapshot.SnapshotStore;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.wal.WalEntry;
import io.pontoon.node.wal.WalGroup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * One group's replicas, each on a node of ten times its replica's id, with all that lies between
 * them in the test's hand. Replicas above {@link #FOUNDERS} know of no group before they hear of
 * it.
 */
public final class ReadWorld implements AutoCloseable {
  static final int FOUNDERS = 3;
  static final long MILLI = 1_000_000;
  static final long LEASE = 80 * MILLI;
  private static final CommandTable TABLE = CommandTable.standard();
  private static final Commands COMMANDS = new Commands(TABLE);
  private static final GroupInfo INFO =
      new GroupInfo(
          1,
          List.of(
              new GroupInfo.ReplicaInfo(1, 10),
              new GroupInfo.ReplicaInfo(2, 20),
              new GroupInfo.ReplicaInfo(3, 30),
              new GroupInfo.ReplicaInfo(4, 40)),
          1,
          FOUNDERS,
          5,
          true);

  /** What came back; {@code text} is null without a reply. */
  public record Answer(
      Status status, int hint, long index, int lagMillis, boolean leads, String text) {}

  /** One replica and its disk, which is always done at once. */
  public final class TestReplica extends QuietHost {
    final int id;
    final Metrics metrics = new Metrics(MetricName.Of.NODE, "1");
    public Replica replica;
    long wall = 100_000;
    private final ReplicaMeters meters = ReplicaMeters.of(metrics);
    private final List<Entry> log = new ArrayList<>();
    private HardState hardState = HardState.NEW;
    private final ArrayDeque<Ready.Persist> unsynced = new ArrayDeque<>();
    private int lives;

    TestReplica(int id) {
      this.id = id;
      start();
    }

    /** The state is gone; term, vote and log are read back. */
    void restart() {
      unsynced.clear();
      replica.close();
      start();
    }

    private void start() {
      List<WalEntry> entries = new ArrayList<>();
      for (Entry entry : log) {
        entries.add(
            new WalEntry(
                entry.index(), entry.term(), (byte) entry.kind().ordinal(), entry.payload()));
      }
      WalGroup found =
          new WalGroup(1, hardState.term(), hardState.votedFor(), 0, 0, new byte[0], 0, 0, entries);
      ReplicaConfig config =
          new ReplicaConfig(
              1 << 20,
              8 << 20,
              2,
              8 << 20,
              1 << 20,
              1 << 20,
              0,
              new SessionLimits(100, 3_600_000),
              0);
      RaftConfig raft =
          new RaftConfig(
              id,
              10,
              3,
              1 << 20,
              8,
              8 << 20,
              8 << 20,
              100,
              lease,
              100 * MILLI,
              false,
              0,
              0,
              id * 1_000L + lives++);
      KeyspaceStateMachine machine =
          new KeyspaceStateMachine(
              TABLE, COMMANDS, new Keyspace(id), Limits.STANDARD, 100, 3_600_000, true);
      try {
        ReplicaFactory factory = new ReplicaFactory(SnapshotStore.open(new SimDisk(), 7), config);
        ReplicaRecovery read = factory.recover(INFO, id, machine, found, List.of(), 1 << 20);
        read.loadSnapshot();
        replica = factory.open(read, this, raft, () -> 1);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    void work() {
      replica.time(now, wall);
      replica.doWork();
    }

    private boolean sync() {
      if (unsynced.isEmpty()) {
        return false;
      }
      long number = 0;
      while (!unsynced.isEmpty()) {
        Ready.Persist persist = unsynced.poll();
        number = persist.number();
        hardState = persist.hardState() == null ? hardState : persist.hardState();
        if (!persist.entries().isEmpty()) {
          log.removeIf(entry -> entry.index() >= persist.entries().getFirst().index());
          log.addAll(persist.entries());
        }
        wire.addAll(persist.thenSend());
      }
      replica.time(now, wall);
      replica.onPersisted(number);
      work();
      return true;
    }

    long count(MetricName name, String label) {
      return metrics.count(name, label);
    }

    @Override
    public ReplicaMeters meters() {
      return meters;
    }

    @Override
    public void persist(Replica owner, Ready.Persist persist) {
      unsynced.add(persist);
    }

    @Override
    public void send(Replica owner, Message message) {
      sent.add(message);
      wire.add(message);
    }
  }

  /** All that was ever sent. */
  final List<Message> sent = new ArrayList<>();

  private final ArrayDeque<Message> wire = new ArrayDeque<>();
  private final List<TestReplica> replicas = new ArrayList<>();
  private final TreeSet<Integer> cut = new TreeSet<>();
  private final long lease;
  private long sequence;
  long now = 1_000 * MILLI;

  /** Of the map by which batches are sent. */
  long epoch = 5;

  /** Whether followers keep their backlog after a cycle, as while their lane's disk is busy. */
  public boolean defersApply;

  public ReadWorld() {
    this(LEASE);
  }

  /** Replica 1 leads, and all know it. */
  ReadWorld(long lease) {
    this.lease = lease;
    for (int id = 1; id <= FOUNDERS; id++) {
      replicas.add(new TestReplica(id));
    }
    while (!replica(1).replica.leads()) {
      now += 10 * MILLI;
      replica(1).replica.time(now, replica(1).wall);
      replica(1).replica.onTick();
      settle();
    }
    run(4);
  }

  public TestReplica replica(int id) {
    return replicas.get(id - 1);
  }

  TestReplica join() {
    replicas.add(new TestReplica(replicas.size() + 1));
    return replicas.getLast();
  }

  /** Nothing reaches it or leaves it. */
  void cut(int id) {
    cut.add(id);
  }

  void heal() {
    cut.clear();
  }

  /** What {@code id}'s node hears of another replica's. */
  void hears(int id, int other, boolean heard) {
    replica(id).replica.time(now, replica(id).wall);
    replica(id).replica.onNode(other, heard, true);
  }

  /** So many ticks, and all that comes of each. */
  void run(int ticks) {
    for (int i = 0; i < ticks; i++) {
      now += 10 * MILLI;
      for (TestReplica replica : replicas) {
        replica.replica.time(now, replica.wall);
        replica.replica.onTick();
      }
      settle();
    }
  }

  /** One cycle of every replica; what they say is delivered with the next. */
  public void cycle() {
    List<Message> current = new ArrayList<>(wire);
    wire.clear();
    for (Message message : current) {
      if (!cut.contains(message.from()) && !cut.contains(message.to())) {
        TestReplica to = replica(message.to());
        to.replica.time(now, to.wall);
        to.replica.onMessage(message);
      }
    }
    for (TestReplica replica : replicas) {
      replica.work();
      replica.sync();
      if (!defersApply) {
        replica.replica.catchUp();
      }
    }
  }

  public void settle() {
    do {
      cycle();
    } while (!wire.isEmpty());
  }

  /** A write by the leader, which is not waited for. */
  public List<Answer> write(int id, String line) {
    return send(id, 7, ++sequence, 0, line);
  }

  List<Answer> read(int id, ReadTerms terms, String line) {
    return send(id, terms.word(), 0, terms.atLeast(), line);
  }

  /** A read, and all that comes of it without time passing. */
  public Answer ask(int id, ReadTerms terms, String line) {
    List<Answer> answers = read(id, terms, line);
    settle();
    return answers.size() == 1 ? answers.getFirst() : null;
  }

  private List<Answer> send(int id, long session, long seq, long acked, String line) {
    byte[] command = CommandLine.encode(line);
    ByteBuf body = Unpooled.buffer();
    ClientBatch.write(body, 1, 1, epoch, session, seq, acked, 1, command, command.length);
    ClientBatch batch = new ClientBatch();
    batch.next(body);
    List<Answer> answers = new ArrayList<>();
    TestReplica to = replica(id);
    to.replica.time(now, to.wall);
    to.replica.onClientBatch(
        batch,
        body,
        reply ->
            answers.add(
                new Answer(
                    reply.status(),
                    reply.hint(),
                    reply.index(),
                    reply.lagMillis(),
                    reply.leads(),
                    reply.count() == 0 ? null : text(reply.bytes()))));
    if (body.isReadable()) {
      throw new AssertionError("the batch was left in its frame");
    }
    return answers;
  }

  private static String text(byte[] replies) {
    int size = Varint.readLength(replies, 0, replies.length);
    return new String(replies, Varint.size(size), size, StandardCharsets.ISO_8859_1);
  }

  @Override
  public void close() {
    replicas.forEach(replica -> replica.replica.close());
  }
}
