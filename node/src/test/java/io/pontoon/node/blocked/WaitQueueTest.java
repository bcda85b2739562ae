package io.pontoon.node.blocked;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.resp.Args;
import io.pontoon.node.blocked.BlockedCommands.Command;
import io.pontoon.node.command.Store;
import io.pontoon.node.transaction.LockRequest;
import io.pontoon.node.transaction.LockTable;
import io.pontoon.node.transaction.Transactions;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests which blocked command a change wakes, what that costs, and when a router's waits are
 * dropped.
 */
class WaitQueueTest {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final long LOOP = 7;

  private final Store store = new Store();
  private final BlockedCommands blocked = store.blocked();
  private long ids;

  @AfterEach
  void close() {
    store.close();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(ISO_8859_1);
  }

  private static byte[] encode(String line) {
    List<String> words = List.of(line.split(" ", -1));
    String name = words.getFirst();
    CommandSpec spec = name.equals("await") ? Store.TABLE.internal(name) : Store.TABLE.find(name);
    Args args = Args.of(words.stream().skip(1).map(WaitQueueTest::bytes).toList());
    byte[] to = new byte[CommandCodec.sizeBound(args)];
    return Arrays.copyOf(to, CommandCodec.write(to, 0, spec.id(), 0, args));
  }

  private void block(int idLength, String line, String... keys) {
    List<byte[]> args = new ArrayList<>();
    args.add(ByteBuffer.allocate(idLength).putLong(++ids).putLong(LOOP).array());
    args.add(bytes(String.valueOf(keys.length)));
    Stream.of(keys).map(WaitQueueTest::bytes).forEach(args::add);
    args.add(encode(line));
    store.runUnchecked(Store.TABLE.internal("block"), args.toArray(byte[][]::new));
  }

  /** Executes a command, and returns the replies of the blocked commands that it wakes. */
  private List<String> write(String... words) {
    store.run(words);
    store.wake();
    return blocked.takeReplied().stream().map(each -> new String(each.told(), ISO_8859_1)).toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"brpoplpush s d 0", "blmove s d LEFT RIGHT 0"})
  void onlyItsSourceWakesAMoveAlsoAfterASnapshot(String move) {
    block(CompoundCommand.BLOCK_ID_REVISED, move, "s", "d");
    block(CompoundCommand.BLOCK_ID_REVISED, "blpop d 0", "d");
    byte[] snapshot = blocked.write(true);
    blocked.read(snapshot);
    assertArrayEquals(snapshot, blocked.write(true));
    assertEquals(List.of("*2\r\n$1\r\nd\r\n$1\r\nx\r\n"), write("rpush", "d", "x", "y"));
    assertEquals(List.of("$3\r\njob\r\n"), write("rpush", "s", "job"));
  }

  /** Every replica executes the command, so memory in the square of its keys would end them all. */
  @Test
  void aCommandWithManyKeysTakesMemoryInProportionToThem() {
    String[] keys = IntStream.range(0, 2_000).mapToObj(i -> "q" + i).toArray(String[]::new);
    long before = THREADS.getCurrentThreadAllocatedBytes();
    block(CompoundCommand.BLOCK_ID_REVISED, "blpop " + String.join(" ", keys) + " 0", keys);
    long allocated = THREADS.getCurrentThreadAllocatedBytes() - before;
    assertTrue(allocated < 10_000L * keys.length, () -> allocated + " bytes");
    assertEquals(List.of("*2\r\n$5\r\nq1999\r\n$1\r\nx\r\n"), write("rpush", "q1999", "x"));
    assertEquals(List.of(), write("rpush", "q0", "x"));
  }

  @Test
  void aMoveOfClusterVersionFiveReplaysWithNil() {
    block(CompoundCommand.BLOCK_ID_WITH_TICKET, "brpoplpush s d 0", "s", "d");
    assertEquals(List.of("$-1\r\n"), write("rpush", "d", "x"));
  }

  @Test
  void theQueueGoesOnWhenACommandOfAnExpectedRouterIsCancelled() {
    block(CompoundCommand.BLOCK_ID_REVISED, "blpop k 0", "k");
    List<ByteBuffer> keys = List.of(ByteBuffer.wrap(bytes("k")));
    blocked.add(99, LOOP + 1, keys, encode("blpop k 0"), Long.MAX_VALUE, true);
    blocked.expect(LOOP, store.now);
    assertEquals(List.of(), write("rpush", "k", "a"), "nobody overtakes it");
    blocked.remove(blocked.find(ids));
    assertEquals(List.of("*2\r\n$1\r\nk\r\n$1\r\na\r\n"), write("exists", "k"));
  }

  @Test
  void repliesOfAnUnreachableRouterAreDroppedSoonerWhenLarge() {
    block(CompoundCommand.BLOCK_ID_REVISED, "blpop k 0", "k");
    write("rpush", "k", "a");
    blocked.hold(LOOP, true, store.now);
    BlockedCommands.RouterLoop loop = blocked.loops().iterator().next();
    assertFalse(loop.isLost(store.now + 59_999));
    assertTrue(loop.isLost(store.now + 60_000));
    blocked.hold(LOOP, false, store.now);
    for (int i = 0; i < 20; i++) {
      block(CompoundCommand.BLOCK_ID_REVISED, "blpop k 0", "k");
      write("rpush", "k", "x".repeat(500_000));
      store.now += 200; // slow enough that no client is deferred
    }
    assertFalse(loop.isLost(store.now + 60_000), "it is reachable");
    blocked.hold(LOOP, true, store.now);
    assertFalse(loop.isLost(store.now + 9_999));
    assertTrue(loop.isLost(store.now + 10_000));
    blocked.drop(LOOP, 0);
    assertTrue(blocked.isEmpty());
    assertEquals(0, blocked.bytes());
  }

  /**
   * Measures the cost of a wake-up in allocated bytes, which do not depend on the machine's speed.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {"await list k 0", "blpop k 0", "xreadgroup GROUP g c BLOCK 0 STREAMS k >"})
  void theCostOfWakingAClientDoesNotGrowWithTheirNumber(String command) {
    allocatedPerClient(command, 200);
    long few = allocatedPerClient(command, 500);
    long many = allocatedPerClient(command, 5_000);
    assertTrue(many < 2 * few, few + " bytes for each of few, " + many + " for each of many");
  }

  private long allocatedPerClient(String command, int clients) {
    store.run("del", "k");
    boolean stream = command.startsWith("x");
    if (stream) {
      store.run("xgroup", "create", "k", "g", "$", "mkstream");
    }
    for (int i = 0; i < clients; i++) {
      block(CompoundCommand.BLOCK_ID_REVISED, command, "k");
    }
    long before = THREADS.getCurrentThreadAllocatedBytes();
    int woken = 0;
    for (int i = 0; i < clients; i++) {
      woken += (stream ? write("xadd", "k", "*", "a", "b") : write("rpush", "k", "a")).size();
    }
    for (int i = 0; i < clients; i++) {
      write("lpop", "k");
      blocked.remove(blocked.find(ids - clients + 1 + i));
      store.wake();
    }
    assertEquals(clients, woken);
    return (THREADS.getCurrentThreadAllocatedBytes() - before) / clients;
  }

  /**
   * The index of blocked commands must find the same commands as a scan from the head of the queue.
   * Earlier releases applied their log entries with such a scan, and those entries must replay with
   * the same result.
   */
  @Test
  void theIndexFindsWhatAScanFinds() {
    Random random = new Random(1);
    ByteBuffer key = ByteBuffer.wrap(bytes("k"));
    Transactions locking = new Transactions();
    LockRequest request = new LockRequest();
    request.add(bytes("o0"), 0, 2, true);
    locking.hold(request);
    List<Command> queue = new ArrayList<>();
    for (int step = 0; step < 20_000; step++) {
      Command some = queue.isEmpty() ? null : queue.get(random.nextInt(queue.size()));
      int action = random.nextInt(20);
      if (some == null || (action < 6 && queue.size() < 30)) {
        List<ByteBuffer> keys = List.of(key, ByteBuffer.wrap(bytes("o" + random.nextInt(3))));
        byte[] await = encode("await " + (random.nextInt(4) == 0 ? "zset" : "list") + " k 0");
        blocked.add(++ids, random.nextInt(3), keys, await, 0, true);
        queue.add(blocked.find(ids));
      } else if (action < 9) {
        blocked.remove(some);
        queue.remove(some);
      } else if (action < 11) {
        blocked.waitOn(some);
      } else if (action == 11 && random.nextInt(4) == 0) {
        blocked.expect(some.from().id(), store.now);
      } else if (action < 14) {
        blocked.hold(some.from().id(), random.nextInt(8) == 0, store.now);
      }
      LockTable locks = (random.nextBoolean() ? locking : new Transactions()).locks();
      int elements = random.nextInt(queue.size() + 2);
      Command next = blocked.next(key, WaitKind.LIST, elements, locks);
      assertSame(scan(queue, key, elements, locks), next, "step " + step);
      if (next != null) {
        blocked.turn(next, bytes("k"));
      }
    }
  }

  private static Command scan(List<Command> queue, ByteBuffer key, int elements, LockTable locks) {
    int left = elements;
    for (Command command : queue) {
      if (left > 0 && command.kindAt(key) == WaitKind.LIST && !WaitQueue.isLocked(command, locks)) {
        if (command.from().isExpected()) {
          return null;
        }
        if (!command.from().isHeld() && !command.hasTurn()) {
          return command;
        }
        left -= command.from().isHeld() ? 0 : 1;
      }
    }
    return null;
  }
}
