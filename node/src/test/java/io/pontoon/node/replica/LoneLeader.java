package io.pontoon.node.replica;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.env.sim.SimDisk;
import io.pontoon.common.protocol.ClientBatch;
import io.pontoon.common.resp.Args;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.command.Limits;
import io.pontoon.node.raft.RaftConfig;
import io.pontoon.node.replica.batch.BatchReply;
import io.pontoon.node.replica.batch.SessionLimits;
import io.pontoon.node.replica.machine.Commands;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import io.pontoon.node.replica.machine.StateMachine;
import io.pontoon.node.snapshot.SnapshotStore;
import io.pontoon.node.store.Keyspace;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.UnaryOperator;

/** The only replica of a group, elected, and driven without a lane. */
final class LoneLeader {
  static final int WAITING_MAX = 2_000;

  private static final CommandTable TABLE = CommandTable.standard();

  private final QuietHost host;
  private final Replica replica;
  private long wall = 1_000;
  private long nanos;

  LoneLeader(QuietHost host) throws IOException {
    this(host, machine -> machine);
  }

  LoneLeader(QuietHost host, UnaryOperator<StateMachine> wrapper) throws IOException {
    this.host = host;
    GroupInfo info = new GroupInfo(1, List.of(new GroupInfo.ReplicaInfo(1, 1)), 1);
    ReplicaConfig config =
        new ReplicaConfig(
            1_000,
            100_000,
            2,
            WAITING_MAX,
            1 << 20,
            1 << 20,
            0,
            new SessionLimits(100, 3_600_000),
            0);
    RaftConfig raft =
        new RaftConfig(1, 10, 2, 1 << 20, 8, 8 << 20, 8 << 20, 100, 1_000, 2_000, false, 0, 0, 1);
    KeyspaceStateMachine machine =
        new KeyspaceStateMachine(
            TABLE, new Commands(TABLE), new Keyspace(1), Limits.STANDARD, 100, 3_600_000, true);
    replica =
        new ReplicaFactory(SnapshotStore.open(new SimDisk(), 7), config)
            .begin(info, host, raft, wrapper.apply(machine), () -> 1);
    for (int i = 0; i < 100 && !replica.leads(); i++) {
      replica.time(++nanos, wall);
      replica.onTick();
      cycle();
    }
    assertTrue(replica.leads());
  }

  void cycle() {
    replica.time(++nanos, wall);
    replica.doWork();
    replica.onPersisted(host.persisted);
    replica.doWork();
  }

  /**
   * Runs enough of the replica's work cycles to apply one batch and a second batch that waited for
   * the first.
   */
  void settle() {
    for (int i = 0; i < 4; i++) {
      cycle();
    }
  }

  void pass(long monotonicNanos) {
    nanos += monotonicNanos;
  }

  /** Simulates a slow command that blocks the lane for this long. */
  void pause(long monotonicNanos) {
    pass(monotonicNanos);
    replica.runs().renew(nanos);
  }

  void wall(long millis) {
    wall = millis;
  }

  /** Sends a batch of one command; session and sequence number are 0 for a plain read. */
  void command(long session, long seq, BatchReply.Sink sink, String name, String... words) {
    Args args = new Args();
    args.reset(String.join("", words).getBytes(StandardCharsets.ISO_8859_1));
    int at = 0;
    for (String word : words) {
      args.add(at, word.length());
      at += word.length();
    }
    byte[] command = new byte[CommandCodec.sizeBound(args)];
    int length = CommandCodec.write(command, 0, TABLE.find(name).id(), 0, args);
    send(session, seq, 1, command, length, sink);
  }

  void send(long session, long seq, int count, byte[] payload, int length, BatchReply.Sink sink) {
    ByteBuf body = Unpooled.buffer();
    ClientBatch.write(body, 1, seq, 1, session, seq, 0, count, payload, length);
    ClientBatch batch = new ClientBatch();
    batch.next(body);
    replica.onClientBatch(batch, body, sink);
  }

  void close() {
    replica.close();
  }
}
