package io.pontoon.node.replica.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.Unpooled;
import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.protocol.ReplyBatch.Status;
import io.pontoon.common.ring.Slots;
import io.pontoon.node.command.Limits;
import io.pontoon.node.replica.CommandLine;
import io.pontoon.node.replica.batch.BatchOrigin;
import io.pontoon.node.replica.batch.EncodedCommands;
import io.pontoon.node.replica.batch.LogPayload;
import io.pontoon.node.replica.batch.Sessions;
import io.pontoon.node.store.Keyspace;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyspaceStateMachineTest {
  private static final CommandTable TABLE = CommandTable.standard();
  private static final Commands COMMANDS = new Commands(TABLE);

  private final List<KeyspaceStateMachine> made = new ArrayList<>();
  private final KeyspaceStateMachine machine = machine(1);
  private final List<String> answers = new ArrayList<>();
  private final LogPayload.Builder builder = new LogPayload.Builder();
  private long index;

  private KeyspaceStateMachine machine(long seed) {
    KeyspaceStateMachine fresh =
        new KeyspaceStateMachine(
            TABLE, COMMANDS, new Keyspace(seed), Limits.STANDARD, 100, 3_600_000, true);
    made.add(fresh);
    return fresh;
  }

  @AfterEach
  void free() {
    made.forEach(KeyspaceStateMachine::close);
  }

  private static final class Somewhere implements BatchOrigin.Position {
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

  private BatchOrigin batchOrigin() {
    return new BatchOrigin(
        reply -> {
          if (reply.status() != Status.OK) {
            answers.add(reply.status().name());
          }
          ByteReader reader = new ByteReader(reply.bytes(), 0, reply.length());
          for (int i = 0; i < reply.count(); i++) {
            int size = reader.nextLength();
            int at = reader.skip(size);
            answers.add(new String(reply.bytes(), at, size, StandardCharsets.ISO_8859_1).strip());
          }
        },
        new Somewhere(),
        1,
        1,
        1,
        false,
        -1);
  }

  /** One entry with one batch, applied to the machine. */
  private byte[] write(long session, long seq, long stamp, String line) {
    byte[] bytes = CommandLine.encode(line);
    builder.addBatch(session, seq, 0, 1, 1, bytes.length, Unpooled.wrappedBuffer(bytes));
    byte[] payload = builder.take(false, stamp, 42);
    machine.apply(++index, payload, new BatchOrigin[] {batchOrigin()});
    return payload;
  }

  private boolean read(long now, String line) {
    byte[] bytes = CommandLine.encode(line);
    return machine.read(
        new EncodedCommands(bytes, 0, bytes.length, 1), now, 0, true, batchOrigin());
  }

  @Test
  void aBatchAppliedTwiceCountsOnceAndIsAnsweredAlike() {
    write(5, 1, 100, "incr n");
    write(5, 1, 200, "incr n");
    read(300, "get n");
    assertEquals(List.of(":1", ":1", "$1\r\n1"), answers);
  }

  @Test
  void aBatchAheadOfItsTurnChangesNothing() {
    write(5, 1, 100, "incr n");
    write(5, 3, 100, "incr n");
    read(300, "get n");
    assertEquals(List.of(":1", "GAP", "$1\r\n1"), answers);
  }

  /** A command that writes is no read that missed. */
  @Test
  void readsThatFindTheirKeyAndThoseThatDoNotAreCounted() {
    write(5, 1, 100, "set k v px 500");
    read(200, "get k");
    read(200, "get other");
    read(200, "exists k other k");
    assertEquals(3, machine.counts().hits());
    assertEquals(2, machine.counts().misses());
    machine.housekeeping(1_000, builder);
    machine.apply(++index, builder.take(false, 1_000, 0), null);
    assertEquals(1, machine.counts().expiredKeys());
  }

  @Test
  void logTimeNeverGoesBack() {
    write(5, 1, 1_000, "set k v px 500");
    write(5, 2, 1_600, "set other v");
    write(5, 3, 1_100, "get k");
    assertEquals(
        "$-1",
        answers.getLast(),
        "a key that one entry has seen expired, no later entry sees again");
    assertEquals(1_600, machine.stamp());
  }

  /** Clocks were set: keys live by the log's time, and users still speak of Unix time. */
  @Test
  void unixTimeMayBeAnotherThanTheLogs() {
    builder.unixAhead(-3_600_000);
    write(5, 1, 5_000_000, "set k v pxat 2000000");
    builder.unixAhead(-3_600_000);
    write(5, 2, 5_000_000, "pexpiretime k");
    write(5, 3, 5_000_000, "pttl k");
    write(5, 4, 5_000_000, "pexpireat k 1000000");
    assertEquals(List.of("+OK", ":2000000", ":600000", ":1"), answers);
    builder.unixAhead(0);
    write(5, 5, 5_600_000, "get k");
    assertEquals("$-1", answers.getLast());
  }

  @Test
  void aReadThatOnlyThisClockCallsExpiredMustWaitForTheLog() {
    write(5, 1, 1_000, "set k v px 500");
    assertTrue(read(1_500, "get k"), "in its last millisecond");
    assertEquals("$1\r\nv", answers.getLast());
    assertFalse(read(1_501, "get k"), "no entry of the log is later than the expiry yet");
    write(5, 2, 1_501, "set other v");
    assertTrue(read(1_501, "get k"));
    assertEquals("$-1", answers.getLast());
  }

  @Test
  void aReadThatOnlyThisClockHidesAFieldFromMustWaitForTheLog() {
    write(5, 1, 1_000, "hset h f 1 g 2");
    write(5, 2, 1_000, "hpexpire h 500 fields 1 f");
    assertTrue(read(1_500, "hlen h"), "in its last millisecond");
    assertEquals(":2", answers.getLast());
    assertFalse(read(1_501, "hlen h"));
    assertTrue(read(1_500, "hget h f"), "by the log's time it is there");
    assertEquals("$1\r\n1", answers.getLast());
    write(5, 3, 1_501, "set other v");
    assertTrue(read(1_501, "hlen h"));
    assertEquals(":1", answers.getLast());
  }

  /** A bounded number at a time, the same ones on all replicas. */
  @Test
  void theSweepRemovesFieldsThatHaveExpired() {
    KeyspaceStateMachine follower = machine(99);
    for (int i = 0; i < 4_000; i++) {
      String key = i % 2 == 0 ? "large" : "small" + i / 20;
      String line = "hsetex " + key + " px " + (500 + i) + " fields 1 f" + i + " value" + i;
      follower.apply(index + 1, write(5, i + 1, 1_000, line), null);
    }
    follower.apply(index + 1, write(5, 4_001, 1_000, "hset large stays v"), null);
    int sweeps = 0;
    for (; machine.isDue(9_000); sweeps++) {
      machine.housekeeping(9_000, builder);
      byte[] sweep = builder.take(false, 9_000, 0);
      machine.apply(++index, sweep, null);
      follower.apply(index, sweep, null);
      assertEquals(machine.keyspace().digest(), follower.keyspace().digest());
    }
    assertTrue(sweeps > 3, "not all in one go");
    assertEquals(1, machine.keyspace().size());
    assertTrue(read(9_000, "hgetall large"));
    assertEquals("*2\r\n$5\r\nstays\r\n$1\r\nv", answers.getLast());
  }

  @Test
  void theSweepRemovesOnlyWhatTheEntrysStampAllows() {
    write(5, 1, 1_000, "set k v px 500");
    machine.housekeeping(1_600, builder);
    assertFalse(builder.isEmpty());
    byte[] sweep = builder.take(false, 1_600, 0);
    assertEquals(1, machine.keyspace().size());
    machine.apply(++index, sweep, null);
    assertEquals(0, machine.keyspace().size());
  }

  /** Alike on all replicas, also on one that has the pages from a snapshot. */
  @Test
  void thePagesOfALargeValueThatIsGoneAreFreedByTheLog() {
    KeyspaceStateMachine follower = machine(99);
    for (int i = 0; i < 2_000; i++) {
      String value = "v".repeat(1_000);
      write(5, i + 1, 1_000, (i % 2 == 0 ? "hset h f" + i : "rpush l") + " " + value);
    }
    StateMachine.SnapshotSource source = machine.snapshot();
    follower.reset();
    for (byte[] block = source.next(); block != null; block = source.next()) {
      follower.load(block);
    }
    follower.loaded();
    long before = machine.usedBytes();
    follower.apply(index + 1, write(5, 2_001, 2_000, "del h l"), null);
    int sweeps = 0;
    for (; machine.isDue(3_000); sweeps++) {
      machine.housekeeping(3_000, builder);
      byte[] sweep = builder.take(false, 3_000, 0);
      machine.apply(++index, sweep, null);
      follower.apply(index, sweep, null);
      assertEquals(machine.keyspace().digest(), follower.keyspace().digest());
    }
    assertTrue(sweeps > 1, "not all in one go");
    assertTrue(before - machine.usedBytes() > 2_000_000, "freed");
    assertEquals(0, machine.keyspace().walk().slotEntries(Slots.plain(new byte[] {'h'})));
  }

  @Test
  void aSweepSparesAKeyThatWasSetAgainMeanwhile() {
    write(5, 1, 1_000, "set k v px 500");
    machine.housekeeping(1_600, builder);
    byte[] sweep = builder.take(false, 1_600, 0);
    write(5, 2, 1_550, "set k w px 5000");
    machine.apply(++index, sweep, null);
    assertTrue(read(1_700, "get k"));
    assertEquals("$1\r\nw", answers.getLast());
  }

  @Test
  void aboveTheMemoryBoundWhatMayTakeMoreIsRefusedByTheLogItself() {
    byte[] bytes = CommandLine.encode("set k v");
    builder.addBatch(5, 1, 0, 1, 1, bytes.length, Unpooled.wrappedBuffer(bytes));
    machine.apply(++index, builder.take(true, 100, 0), new BatchOrigin[] {batchOrigin()});
    assertTrue(answers.getLast().startsWith("-OOM "), answers.getLast());
    assertEquals(0, machine.keyspace().size());
  }

  @Test
  void aSnapshotWithoutItsHeadIsRefused() {
    write(5, 1, 1_000, "set k v");
    StateMachine.SnapshotSource source = machine.snapshot();
    KeyspaceStateMachine other = machine(7);
    other.reset();
    source.next(); // lost
    for (byte[] block = source.next(); block != null; block = source.next()) {
      other.load(block);
    }
    assertThrows(IllegalArgumentException.class, other::loaded);
  }

  @Test
  void replicasThatAppliedTheSameBytesAreAlikeAndASnapshotMakesAThird() {
    KeyspaceStateMachine follower = machine(99);
    for (int i = 0; i < 500; i++) {
      byte[] payload =
          write(
              5,
              i + 1,
              1_000 + i,
              i % 7 == 3
                  ? "del key" + (i - 1)
                  : "set key" + i + " value" + i + " px " + (i * 10 + 1));
      follower.apply(index, payload, null);
    }
    assertEquals(machine.keyspace().digest(), follower.keyspace().digest());

    StateMachine.SnapshotSource source = machine.snapshot();
    write(5, 501, 2_000, "set late v");
    KeyspaceStateMachine third = machine(7);
    third.reset();
    for (byte[] block = source.next(); block != null; block = source.next()) {
      third.load(block);
    }
    third.loaded();
    assertEquals(
        follower.keyspace().digest(),
        third.keyspace().digest(),
        "the snapshot is of the moment it was begun");
    assertEquals(follower.stamp(), third.stamp());
    third.apply(
        index,
        LogOf.batch(5, 500, CommandLine.encode("set key499 other")),
        new BatchOrigin[] {batchOrigin()});
    assertEquals("+OK", answers.getLast());
    assertEquals(
        follower.keyspace().digest(), third.keyspace().digest(), "sessions travel with snapshots");
  }

  /** Bytes of a snapshot, which holds all that is kept for sessions. */
  private static long snapshotBytes(KeyspaceStateMachine machine) {
    long bytes = 0;
    StateMachine.SnapshotSource source = machine.snapshot();
    for (byte[] block = source.next(); block != null; block = source.next()) {
      bytes += block.length;
    }
    return bytes;
  }

  @Test
  void longRepliesToReadsOfIdleSessionsAreKeptUpToABound() {
    write(1, 1, 1_000, "set big " + "x".repeat(2 << 20));
    for (int session = 2; session <= 21; session++) {
      write(session, 1, 1_000, "get big");
      assertTrue(answers.getLast().length() > 2 << 20);
    }
    long others = 3 << 20;
    assertTrue(
        snapshotBytes(machine) < others + Sessions.LONG_READS_MAX,
        "kept: " + snapshotBytes(machine));
  }

  @Test
  void writesWhoseRepliesCannotBeKeptAreRefusedByEveryReplicaAlike() {
    KeyspaceStateMachine follower = machine(99);
    String value = "x".repeat(2 << 20);
    int refused = 0;
    for (int session = 1; session <= 21; session++) {
      follower.apply(index + 1, write(session, 1, 1_000, "set big " + value + " get"), null);
      refused += answers.getLast().startsWith("-BUSY ") ? 1 : 0;
    }
    assertTrue(refused > 0 && refused < 10, refused + " refused");
    assertTrue(snapshotBytes(machine) < 36 << 20, "kept: " + snapshotBytes(machine));
    assertTrue(machine.usedBytes() > 30 << 20, "kept replies count as memory in use");
    assertEquals(machine.usedBytes(), follower.usedBytes());
    follower.apply(index + 1, write(30, 1, 1_000, "set n 1"), null);
    assertEquals("+OK", answers.getLast(), "what is answered in few bytes goes on");

    builder.addBatch(2, 2, 1, 1, 0, 0, Unpooled.EMPTY_BUFFER);
    byte[] confirms = builder.take(false, 1_000, 42);
    machine.apply(++index, confirms, null);
    follower.apply(index, confirms, null);
    follower.apply(index + 1, write(31, 1, 1_000, "getdel big"), null);
    assertEquals(value.length(), answers.getLast().length() - "$2097152\r\n".length());
    assertEquals(machine.keyspace().digest(), follower.keyspace().digest());
  }

  @ParameterizedTest
  @CsvSource({"10000, $10000", "9000000, -TRYAGAIN"})
  void aBatchThatComesAgainHasTheSameRepliesButForVeryLongReads(int length, String again) {
    write(1, 1, 1_000, "set big " + "x".repeat(length));
    byte[] set = CommandLine.encode("incr n");
    byte[] get = CommandLine.encode("get big");
    byte[] small = CommandLine.encode("get n");
    byte[] all = new byte[set.length + get.length + small.length];
    System.arraycopy(set, 0, all, 0, set.length);
    System.arraycopy(get, 0, all, set.length, get.length);
    System.arraycopy(small, 0, all, set.length + get.length, small.length);
    for (int i = 0; i < 2; i++) {
      answers.clear();
      builder.addBatch(5, 1, 0, 1, 3, all.length, Unpooled.wrappedBuffer(all));
      machine.apply(++index, builder.take(false, 1_000, 42), new BatchOrigin[] {batchOrigin()});
      assertEquals(":1", answers.get(0));
      assertTrue(answers.get(1).startsWith(i == 0 ? "$" + length : again), again);
      assertEquals("$1\r\n1", answers.get(2));
    }
  }

  @Test
  void whatIsNotACommandForNodesIsRefusedBeforeTheLog() {
    byte[] get = CommandLine.encode("get k");
    machine.check(new EncodedCommands(get, 0, get.length, 1));
    assertThrows(
        IllegalArgumentException.class,
        () -> machine.check(new EncodedCommands(get, 0, get.length, 2)));
    assertThrows(
        IllegalArgumentException.class,
        () -> machine.check(new EncodedCommands(get, 0, get.length - 1, 1)));
    byte[] unknown = get.clone();
    unknown[0] = 0x7f;
    assertThrows(
        IllegalArgumentException.class,
        () -> machine.check(new EncodedCommands(unknown, 0, unknown.length, 1)));
    byte[] ping =
        new byte[] {(byte) (TABLE.find("ping").id() >>> 8), (byte) TABLE.find("ping").id(), 0, 0};
    assertThrows(
        IllegalArgumentException.class,
        () -> machine.check(new EncodedCommands(ping, 0, ping.length, 1)));
  }

  private static final class LogOf {
    static byte[] batch(long session, long seq, byte[] bytes) {
      LogPayload.Builder builder = new LogPayload.Builder();
      builder.addBatch(session, seq, 0, 1, 1, bytes.length, Unpooled.wrappedBuffer(bytes));
      return builder.take(false, 5_000, 1);
    }
  }
}
