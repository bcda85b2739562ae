package io.pontoon.node.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.command.wire.Refusal;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.protocol.ReplyBatch;
import io.pontoon.common.protocol.ReplyBatch.Status;
import io.pontoon.node.command.Limits;
import io.pontoon.node.command.SizeLimits;
import io.pontoon.node.migration.RuleStep;
import io.pontoon.node.replica.batch.BatchOrigin;
import io.pontoon.node.replica.batch.BatchReply;
import io.pontoon.node.replica.batch.EncodedCommands;
import io.pontoon.node.replica.batch.LogPayload;
import io.pontoon.node.replica.machine.Commands;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import io.pontoon.node.replica.machine.SnapshotEntries;
import io.pontoon.node.replica.machine.StateMachine;
import io.pontoon.node.replica.machine.TransactionEnd;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.index.Digest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * One group's state on two replicas that apply the same log, and must be alike after each entry.
 * The second may begin anew by a snapshot of the first.
 */
public final class TwoReplicas implements AutoCloseable {
  static final String WAITS = "waits";
  static final String ORDER = "order";
  static final String MOVED = "moved";
  static final String NOT_TRIED = "not tried";
  static final String LONG = "long";

  private static final CommandTable TABLE = CommandTable.standard();
  private static final Commands COMMANDS = new Commands(TABLE);

  private final LongFunction<KeyspaceStateMachine> followers;
  public final KeyspaceStateMachine machine;
  private KeyspaceStateMachine follower;
  private byte[] lastReply;

  /** The blocks of the last snapshot and of the entries after it; null before the first. */
  private List<byte[]> lastSnapshot;

  private final LogPayload.Builder builder = new LogPayload.Builder();
  private final List<String> answers = new ArrayList<>();
  private final List<String> late = new ArrayList<>();
  private long sessions;
  private long index;
  public long now = 1_000_000;
  long seed = 42;

  /** Of the map by which commands are routed. */
  long epoch = 1;

  /** How far Unix time is ahead for plain reads, which the first replica alone serves. */
  long unixAhead;

  /** Whether the following entries are proposed above {@code maxmemory}. */
  boolean overMemory;

  /** The id of the last command that had to wait for a transaction. */
  long waiting;

  public TwoReplicas() {
    this(Limits.STANDARD);
  }

  TwoReplicas(Limits limits) {
    this(machine(limits, 1), seed -> machine(limits, seed));
  }

  /** {@code followers} makes the second replica's state for a hash seed. */
  TwoReplicas(KeyspaceStateMachine first, LongFunction<KeyspaceStateMachine> followers) {
    this.followers = followers;
    this.machine = first;
    this.follower = followers.apply(99);
  }

  /** As {@link #write(byte[])}, with the reply's bytes. */
  byte[] writeRaw(byte[] command) {
    write(command);
    return lastReply;
  }

  private static KeyspaceStateMachine machine(Limits limits, long seed) {
    return new KeyspaceStateMachine(
        TABLE, COMMANDS, new Keyspace(seed), limits, 100_000, 3_600_000, true);
  }

  /** One entry with a command in a session of its own; returns the reply. */
  String write(byte[] command) {
    return write(++sessions, 1, index, command);
  }

  /** The session of the last command that had one of its own. */
  long session() {
    return sessions;
  }

  /** One entry with a batch of one command. */
  String write(long session, long seq, long acked, byte[] command) {
    machine.check(new EncodedCommands(command, 0, command.length, 1));
    builder.addBatch(
        session, seq, acked, epoch, 1, command.length, Unpooled.wrappedBuffer(command));
    answers.clear();
    apply();
    assertEquals(1, answers.size());
    return answers.getFirst();
  }

  /** One entry with these commands as a batch, in a session of its own; returns the replies. */
  List<String> writeAll(List<byte[]> commands) {
    ByteBuf batch = Unpooled.wrappedBuffer(commands.toArray(byte[][]::new));
    builder.addBatch(++sessions, 1, index, epoch, commands.size(), batch.readableBytes(), batch);
    answers.clear();
    apply();
    return List.copyOf(answers);
  }

  /** One batch of plain reads; returns the replies to those that were served. */
  List<String> readAll(List<byte[]> commands) {
    byte[] batch = ByteBufUtil.getBytes(Unpooled.wrappedBuffer(commands.toArray(byte[][]::new)));
    answers.clear();
    machine.read(
        new EncodedCommands(batch, 0, batch.length, commands.size()), now, 0, true, origin());
    return List.copyOf(answers);
  }

  /** Whether the entries that follow are proposed at cluster version 6. */
  public void extendedCommands(boolean allowed) {
    clusterVersion(allowed ? 6 : 5);
  }

  public String write(String line) {
    return write(CommandLine.encode(line));
  }

  /** The leader has found out how a transaction ends. */
  void end(long number, byte how) {
    builder.addTransaction(
        TransactionEnd.encode(
            new io.pontoon.node.transaction.Transactions.Id(PartCommand.LOOP, number), how));
    apply();
  }

  /** One entry with a change of a slot. */
  void change(io.pontoon.node.migration.SlotChange change) {
    builder.addSlot(change.encode());
    apply();
  }

  /** One entry with a step of the prefix rules. */
  public void rules(RuleStep step) {
    builder.addRules(step);
    apply();
  }

  /** Whether the following entries are proposed at cluster version 6. */
  void upgraded(boolean isUpgraded) {
    extendedCommands(isUpgraded);
  }

  /** One entry with settings. */
  void configure(ClusterSettings settings) {
    builder.addSettings(settings);
    apply();
  }

  /** One entry with size limits. */
  void limit(SizeLimits sizes) {
    builder.addSizes(sizes);
    apply();
  }

  /** One entry with the section that {@code section} adds. */
  void entry(Consumer<LogPayload.Builder> section) {
    section.accept(builder);
    apply();
  }

  /** A plain read that the second replica alone serves. */
  void readAtFollower(byte[] command) {
    follower.read(new EncodedCommands(command, 0, command.length, 1), now, 0, false, origin());
  }

  /** The last reply that the first replica has sent. */
  byte[] lastReply() {
    return lastReply;
  }

  private void apply() {
    byte[] payload = builder.take(overMemory, now, seed);
    if (lastSnapshot != null) {
      lastSnapshot.addAll(SnapshotEntries.blocks(index + 1, payload));
    }
    machine.apply(++index, payload, new BatchOrigin[] {origin()});
    follower.apply(index, payload, null);
    assertEquals(digest(machine), digest(follower), () -> difference(payload));
  }

  private String difference(byte[] payload) {
    boolean inKeys = machine.bookkeepingDigest().equals(follower.bookkeepingDigest());
    return "the replicas differ in their %s after the entry %s, with the replies %s and %s"
        .formatted(
            inKeys ? "keys" : "bookkeeping",
            new String(payload, StandardCharsets.ISO_8859_1).replaceAll("[^ -~]+", " "),
            answers,
            late);
  }

  /** A plain read; the reply is {@link #ORDER} when a transaction holds the key. */
  String read(byte[] command) {
    return read(command, true);
  }

  String read(String line) {
    return read(CommandLine.encode(line), true);
  }

  /** A read of which nobody has asked that it is up to date. */
  String readAny(String line) {
    return read(CommandLine.encode(line), false);
  }

  private String read(byte[] command, boolean locks) {
    answers.clear();
    machine.read(
        new EncodedCommands(command, 0, command.length, 1), now, unixAhead, locks, origin());
    return answers.getFirst();
  }

  /** Replies that came late since the last call. */
  List<String> late() {
    List<String> came = List.copyOf(late);
    late.clear();
    return came;
  }

  public void restore() {
    lastSnapshot = new ArrayList<>();
    StateMachine.SnapshotSource source = machine.snapshot();
    for (byte[] block = source.next(); block != null; block = source.next()) {
      lastSnapshot.add(block);
    }
    restoreFromLog();
  }

  /** The second replica loads the snapshot of the last {@link #restore} and the entries since. */
  void restoreFromLog() {
    follower.close();
    follower = followers.apply(++seed);
    follower.reset();
    lastSnapshot.forEach(follower::load);
    follower.loaded();
    assertEquals(digest(machine), digest(follower), "the snapshot is not all there is");
  }

  static Digest digest(KeyspaceStateMachine machine) {
    StateMachine.DigestSource source = machine.digest();
    while (!source.complete()) {
      source.go(1 << 20);
    }
    return source.digest();
  }

  private BatchOrigin origin() {
    return new BatchOrigin(this::answered, new Nowhere(), 1, 1, epoch, false, -1);
  }

  private void answered(BatchReply reply) {
    assertEquals(Status.OK, reply.status());
    ByteReader reader = new ByteReader(reply.bytes(), 0, reply.length());
    boolean isLate = reply.requestId() == ReplyBatch.LATE;
    for (int i = 0; i < reply.count(); i++) {
      int size = reader.nextLength();
      int at = reader.skip(size);
      if (!isLate && Signal.of(reply.bytes(), at, size) instanceof Signal.LockWait wait) {
        waiting = wait.id();
      }
      lastReply = Arrays.copyOfRange(reply.bytes(), at, at + size);
      int id = isLate ? Long.BYTES : 0;
      (isLate ? late : answers).add(text(reply.bytes(), at + id, size - id));
    }
  }

  /** Line ends are shown as blanks, and signs for routers by their names. */
  private static String text(byte[] reply, int at, int length) {
    return switch (Signal.of(reply, at, length)) {
      case Refusal refusal -> refusal.name();
      case Signal.NotTried _ -> NOT_TRIED;
      case Signal.InPieces _ -> LONG;
      case Signal.Moved _ -> MOVED;
      case Signal.LockWait _ -> WAITS;
      case Signal.NeedsOrder _ -> ORDER;
      case null, default ->
          new String(reply, at, length, StandardCharsets.ISO_8859_1).replace("\r\n", " ").strip();
    };
  }

  @Override
  public void close() {
    machine.close();
    follower.close();
  }

  private static final class Nowhere implements BatchOrigin.Position {
    @Override
    public long appliedIndex() {
      return 0;
    }

    @Override
    public int lagMillis() {
      return 0;
    }

    @Override
    public boolean leads() {
      return true;
    }
  }

  /** Sets whether the next entries are of cluster version 8. */
  void atVersion8(boolean isVersion8) {
    clusterVersion(isVersion8 ? 8 : 7);
  }

  /** Sets the cluster version of the next entries. */
  public void clusterVersion(int version) {
    builder.clusterVersion(version);
  }
}
