package io.pontoon.node.replica;

import static io.pontoon.node.replica.PartCommand.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.ring.Slots;
import io.pontoon.common.series.LinkedCall;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.node.command.SizeLimits;
import io.pontoon.node.migration.SlotChange;
import io.pontoon.node.replica.batch.Allowance;
import io.pontoon.node.replica.batch.EncodedCommands;
import io.pontoon.node.replica.batch.SessionLimits;
import io.pontoon.node.replica.machine.TransactionEnd;
import io.pontoon.node.server.KeyspaceStateMachines;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Two replicas differ in every node setting, in their hash seeds, in the reads that they serve and
 * in the snapshots that they load. {@link TwoReplicas} compares their digests after every entry.
 */
@Tag("integration")
class ApplyDependsOnTheLogTest {
  private static final long SEED = Long.getLong("test.seed", 1);
  private static final int STEPS = Integer.getInteger("replicas.steps", 4_000);

  /**
   * The number of steps in one random history. It is limited because every step enlarges the state,
   * which makes each digest slower.
   */
  private static final int STEPS_OF_HISTORY = 4_000;

  private static final int TRIES_OF_ROW = 300;

  private static final int PASSES_MAX = 40;

  /**
   * The internal command that is sent only inside a script trial or a transaction, so it need not
   * succeed when sent alone.
   */
  private static final String NEVER_ALONE = "conditions";

  private static final List<CommandSpec> ROWS =
      CommandTable.standard().rows().stream()
          .filter(row -> row.route() != CommandSpec.Route.ROUTER && !row.hasSubcommands())
          .toList();

  /**
   * The rows that are chosen more often, because they contain other commands or return their
   * replies.
   */
  private static final List<String> FREQUENT =
      List.of("exec", "exec", "exec_scripts", "prepare", "block", "once", "outcome", "unblock");

  private static final List<Map<String, String>> OPTIONS =
      List.of(
          Map.of(),
          Map.of("hash-max-listpack-entries", "2", "set-max-intset-entries", "2"),
          Map.of("zset-max-listpack-entries", "2", "list-max-listpack-size", "2"),
          Map.of("notify-keyspace-events", "KEA"));

  private long seed = SEED;
  private SplittableRandom random = new SplittableRandom(SEED);
  private final KeyspaceStateMachines others =
      new KeyspaceStateMachines(OtherSettings.ofEverySetting());
  private final TwoReplicas group =
      new TwoReplicas(
          new KeyspaceStateMachines(NodeConfig.defaults()).create(true, 1),
          seed -> others.create(true, seed));
  private RandomTraffic traffic = new RandomTraffic(random, group);
  private final Set<String> withoutSuccess = new TreeSet<>();
  private ClusterSettings settings = ClusterSettings.DEFAULTS;
  private long endedTransactions;

  @AfterEach
  void close() {
    group.close();
  }

  static LongStream seeds() {
    return LongStream.range(SEED, SEED + Math.ceilDiv(STEPS, STEPS_OF_HISTORY));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void everyRowLeavesBothReplicasEqual(long ofHistory) {
    seed = ofHistory;
    random = new SplittableRandom(seed);
    traffic = new RandomTraffic(random, group);
    ROWS.forEach(row -> withoutSuccess.add(row.name()));
    withoutSuccess.remove(NEVER_ALONE);
    // Groups always refuse the commands that change compaction rules; routers send internal
    // commands instead.
    ROWS.stream()
        .filter(LinkedCall::changesRules)
        .forEach(row -> withoutSuccess.remove(row.name()));
    begin();
    sendAny(STEPS_OF_HISTORY);
    // Commands that need a rare state get more tries, mixed with commands that can produce that
    // state.
    for (int pass = 0; pass < PASSES_MAX && !withoutSuccess.isEmpty(); pass++) {
      for (CommandSpec row : ROWS) {
        for (int i = 0; i < TRIES_OF_ROW && withoutSuccess.contains(row.name()); i++) {
          disturb();
          send(related(row));
          send(row);
        }
      }
      sendAny(withoutSuccess.isEmpty() ? 0 : STEPS_OF_HISTORY / 10);
    }
    assertEquals(Set.of(), withoutSuccess, "rows that never succeeded, seed " + seed);
  }

  private void sendAny(int commands) {
    for (int step = 0; step < commands; step++) {
      disturb();
      send(nextRow());
    }
  }

  @Test
  void aSessionOutlivesTheExpiryOfAFollower() {
    begin();
    assertEquals(":1", group.write(7, 1, 0, CommandLine.encode("incr orders")));
    group.now += 14_000;
    group.write("set other 1");
    group.restore();
    assertEquals(":2", group.write(7, 2, 1, CommandLine.encode("incr orders")));
  }

  @Test
  void entriesOfVersion8StillUseEachNodesOwnLimits() {
    group.clusterVersion(8);
    group.write("incr orders");
    group.now += 14_000;
    assertThrows(AssertionError.class, () -> group.write("set other 1"));
  }

  @Test
  void aReplyOfReplicaSpecificLengthDoesNotDecideWhetherALongElementIsPopped() {
    begin();
    group.limit(new SizeLimits(1 << 20, 200_000, 1 << 20, 1 << 20));
    group.write("set k v");
    Set<String> lengthsLeft = new TreeSet<>();
    for (int length = 65_480; length < 65_530; length++) {
      group.write(PartCommand.exec("del l", "rpush l " + "x".repeat(250_000)));
      group.write("set pad " + "p".repeat(length));
      group.now += 100_000;
      group.read("get k");
      group.write(PartCommand.exec("get pad", "object idletime k", "lpop l"));
      lengthsLeft.add(group.read("llen l"));
    }
    assertTrue(lengthsLeft.contains(":1"), "the padding must reach the limit");
  }

  @Test
  void aReplicaBoundsTheBytesOfRepliesThatCountForAConstant() {
    begin();
    group.write("set k " + "v".repeat(3 << 20));
    List<String> replies =
        Stream.generate(() -> group.write(PartCommand.exec("incr n", "object idletime k", "get k")))
            .limit(3)
            .toList();
    assertTrue(replies.getFirst().startsWith("*3 :1 :0 $"), "the first reply is kept");
    assertEquals(TwoReplicas.LONG, replies.getLast());
  }

  private void begin() {
    group.clusterVersion(ClusterVersion.CURRENT);
    group.entry(entry -> entry.addSessionLimits(new SessionLimits(40, 60_000)));
    group.limit(SizeLimits.of(1 << 30, 0));
    BitSet slots = new BitSet();
    slots.set(0, Slots.COUNT);
    group.change(new SlotChange.Confirm(slots.toByteArray()));
    group.restore();
  }

  private CommandSpec nextRow() {
    if (random.nextInt(3) == 0) {
      return CommandTable.standard().internal(FREQUENT.get(random.nextInt(FREQUENT.size())));
    }
    CommandSpec row = ROWS.get(random.nextInt(ROWS.size()));
    boolean flushes = row.isWrite() && !row.hasKeys() && !row.isInternal();
    return flushes && random.nextInt(10) > 0 ? nextRow() : row;
  }

  private CommandSpec related(CommandSpec row) {
    List<CommandSpec> rows =
        ROWS.stream().filter(each -> each.isWrite() && each.group().equals(row.group())).toList();
    return rows.isEmpty() ? nextRow() : rows.get(random.nextInt(rows.size()));
  }

  private void send(CommandSpec row) {
    CommandSpec other = nextRow();
    try {
      send(row, other);
    } catch (AssertionError failed) {
      throw new AssertionError(row.name() + " or " + other.name() + ", seed " + seed, failed);
    }
    group.late();
  }

  private void send(CommandSpec row, CommandSpec other) {
    byte[] command = traffic.next(row);
    if (isRead(other)) {
      group.readAtFollower(traffic.next(other));
    }
    List<String> replies;
    if (isRead(row) && random.nextBoolean()) {
      replies = group.readAll(List.of(command));
    } else if (isRead(row) && random.nextBoolean()) {
      group.entry(entry -> entry.addReads(1, new EncodedCommands(command, 0, command.length, 1)));
      return;
    } else {
      replies =
          group.writeAll(
              random.nextInt(4) > 0 ? List.of(command) : List.of(command, traffic.next(other)));
    }
    boolean isRefused =
        replies.isEmpty() || replies.getFirst().matches("(?s)-.*|waits|order|[A-Z_]+");
    if (!isRefused) {
      withoutSuccess.remove(row.name());
    }
  }

  /**
   * Whether the command is sent as a read. The internal "await" commands are not, because routers
   * send them inside a write.
   */
  private static boolean isRead(CommandSpec row) {
    return !row.isWrite() && !row.name().startsWith("await");
  }

  /**
   * Simulates what happens between commands: time passes, transactions end, limits change and
   * snapshots are loaded.
   */
  private void disturb() {
    group.now += random.nextInt(random.nextInt(20) == 0 ? 3_000 : 30);
    group.seed = random.nextLong();
    group.overMemory = random.nextInt(15) == 0;
    if (endedTransactions < traffic.transactions() && random.nextInt(10) == 0) {
      boolean commits = traffic.isGranted(++endedTransactions) && random.nextBoolean();
      group.end(endedTransactions, commits ? TransactionEnd.COMMIT : TransactionEnd.ABORT);
    }
    switch (random.nextInt(400)) {
      case 0, 1, 2, 3 -> reload();
      case 4 -> group.restoreFromLog();
      case 5, 6 -> {
        settings = settings.with(OPTIONS.get(random.nextInt(OPTIONS.size())));
        group.configure(settings);
      }
      // Simulate a new leader with a different heap size.
      case 7, 8 -> group.limit(new SizeLimits(1 << 20, random.nextInt(300, 5_000), 8_000, 1 << 20));
      case 9, 10, 11, 12 -> group.limit(SizeLimits.of(1 << 30, 0));
      case 13, 14 -> group.entry(entry -> entry.addAllowance(new Allowance(1_000, 1_000)));
      case 15, 16 ->
          group.entry(
              entry -> entry.addSessionLimits(new SessionLimits(random.nextInt(16, 60), 9_000)));
      case 17, 18, 19, 20 -> {
        ByteWriter keys = new ByteWriter(32);
        byte[] key = bytes(traffic.anyKey());
        keys.putSized(key, 0, key.length);
        group.entry(entry -> entry.addEviction(1, keys.array(), keys.length()));
        group.entry(entry -> entry.addSweep(1, keys.array(), keys.length()));
      }
      default -> {}
    }
  }

  private void reload() {
    if (group.machine.maySnapshot()) {
      group.restore();
    } else {
      group.restoreFromLog();
    }
  }
}
