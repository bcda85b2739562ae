package io.pontoon.tests.sim.tier;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.sample.CommandSampler;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import io.pontoon.node.store.index.Digest;
import io.pontoon.tests.sim.Scenario;
import io.pontoon.tests.sim.SimClient;
import io.pontoon.tests.sim.SimNode;
import io.pontoon.tests.sim.base.PendingCommand;
import io.pontoon.tests.sim.base.Reply;
import io.pontoon.tests.sim.base.SimFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs every write row of the command table on many cold values of each {@link ColdShape}, in each
 * {@link Way}, with room and on a full disk. The node's memory must stay bounded at all times, and
 * a restart must recover the same data. {@code -Drows=REGEX} and {@code -Dshapes=REGEX} select
 * cases.
 */
@Tag("long")
@NullMarked
final class ColdWriteRowsTest extends Scenario {
  private static final long SEED = Long.getLong("test.seed", 1);
  private static final long MEMORY_MAX = 384 << 10;
  private static final int ATTEMPTS = 300;
  private static final long COARSE_STEP = 512 << 10;
  private static final int ALONE_MAX = 100;
  private static final String TEMPLATE = "template" + RowCalls.TAG;

  /** The number of the value on which calls are tried. */
  private static final int PROBE = -1;

  private static final String SCRIPT =
      """
      local errors = 0
      for value = 0, ARGV[1] - 1 do
        local words = {}
        for i = 2, #ARGV do
          words[i - 1] = ARGV[i]:sub(1, 3) == KEYS[1] and ARGV[i] .. value or ARGV[i]
        end
        local reply = redis.pcall(unpack(words))
        if type(reply) == 'table' and reply.err then return reply end
      end
      return 0
      """;

  /** How the calls for all values are sent. */
  private enum Way {
    ALONE,
    PIPELINE,
    MULTI,
    /** A transaction over groups is first tried under an undo journal. */
    MULTI_OVER_GROUPS,
    SCRIPT
  }

  private final List<String> failures = new ArrayList<>();
  private final MemoryPeak peak = new MemoryPeak();

  @SuppressWarnings("NullAway.Init")
  private SimNode node;

  @SuppressWarnings("NullAway.Init")
  private SimClient client;

  private String keyOfOtherGroup = "";
  private int values;
  private boolean isDiskFull;

  /** Includes the WAL's prepared segments, as the node's own measurement does. */
  private long freeBytes;

  static Stream<Arguments> rows() {
    return CommandSampler.dataRows(CommandTable.standard()).stream()
        .filter(row -> row.isWrite() && row.name().matches(System.getProperty("rows", ".*")))
        .map(row -> Arguments.of(row.name(), row));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("rows")
  void memoryStaysBoundedAndARestartRecovers(String name, CommandSpec row) {
    startNode();
    int shapes = 0;
    for (ColdShape shape : ColdShape.values()) {
      if (shape.name().matches(System.getProperty("shapes", ".*"))) {
        shapes += run(row, shape) ? 1 : 0;
      }
    }
    assertTrue(shapes > 0, name + " never succeeds; add a call to RowCalls");
    assertEquals(List.of(), failures, "with -Dtest.seed=" + SEED);
  }

  private void startNode() {
    nodeCount = 1;
    start(
        SEED,
        2,
        config ->
            config
                .with(NodeConfig.MEMORY_MAX, MEMORY_MAX)
                .with(NodeConfig.TIERING_DATA_MAX, 1L << 30)
                .with(NodeConfig.WAL_MAX_RECORD_BYTES, 16L << 20)
                .with(NodeConfig.WAL_SEGMENT_BYTES, 1L << 20)
                .with(NodeConfig.WAL_BYTES_MAX, 64L << 20)
                .with(NodeConfig.SNAPSHOT_AFTER_BYTES, 64L << 20)
                .with(NodeConfig.RAFT_LOG_BYTES_MAX, 4L << 20));
    node = world.nodes().getFirst();
    peak.watch(node);
    node.tiering().fileBytesMin(MEMORY_MAX / 3);
    node.restartWith(config -> config);
    await("the restart", () -> node.core() != null);
    client = client();
    client.connect(router(1));
    keyOfOtherGroup = key(3 - groupOf(TEMPLATE));
    awaitRoom();
  }

  /** Returns false if the row has no call that succeeds on values of this shape. */
  private boolean run(CommandSpec row, ColdShape shape) {
    expect(List.of("FLUSHALL"));
    awaitRoom();
    for (List<String> words : shape.fill(row.group())) {
      expect(words.stream().map(word -> word.equals(ColdShape.KEY) ? TEMPLATE : word).toList());
    }
    String dump = expect(List.of("DUMP", TEMPLATE)).text();
    List<String> call = findCall(row, shape, dump);
    if (call == null) {
      return false;
    }
    values = shape.values;
    freeBytes = 0;
    Digest filled = null;
    for (boolean isFull : List.of(false, true)) {
      String label = "";
      for (Way way : Way.values()) {
        label = "%s on %s values, %s, full disk: %b".formatted(shorten(call), shape, way, isFull);
        if (!digest().equals(filled)) {
          filled = fill(row, shape, dump);
        }
        if (isFull) {
          fillDisk();
        }
        try {
          check(label, isFull, way, call, row.hasKeys() ? values : 1);
        } catch (SimFailure failed) {
          throw new AssertionError(label + ": " + failed.getMessage(), failed);
        }
        checkPeak(label, shape);
      }
      restart(label, shape);
    }
    emptyDisk();
    return true;
  }

  /** Prefers a call that changes the data to one that only succeeds. */
  private @Nullable List<String> findCall(CommandSpec row, ColdShape shape, String dump) {
    RowCalls calls = new RowCalls(SEED + row.id(), shape, this::unixMillis);
    calls.offerDump(dump);
    List<String> found = null;
    Digest before = reset(row, dump);
    for (int attempt = 0; attempt < (found == null ? ATTEMPTS : ATTEMPTS / 10); attempt++) {
      List<String> call = calls.draw(row, attempt);
      boolean succeeds = !ask(List.of(RowCalls.of(call, PROBE))).getFirst().isError();
      awaitCommits();
      boolean changes = !digest().equals(before);
      if (succeeds && changes) {
        return call;
      }
      found = succeeds ? call : found;
      before = changes ? reset(row, dump) : before;
    }
    return found;
  }

  private Digest reset(CommandSpec row, String dump) {
    expect(List.of("FLUSHALL"));
    restore(RowCalls.VALUE + PROBE, dump);
    RowCalls.preparations(row).forEach(call -> expect(RowCalls.of(call, PROBE)));
    awaitCommits();
    return digest();
  }

  /** Replaces all keys with the shape's values, and returns their digest. */
  private Digest fill(CommandSpec row, ColdShape shape, String dump) {
    List<String> copy = List.of("COPY", TEMPLATE, RowCalls.VALUE);
    // Some types need several stubs for a value, so fewer of their values fit.
    for (; ; values = values * 2 / 3) {
      assertTrue(
          values > shape.values / 8, "too few " + shape + " values fit: " + node.tiering().usage());
      emptyDisk();
      expect(List.of("FLUSHALL"));
      restore(TEMPLATE, dump);
      Reply reply = send(Way.SCRIPT, copy, values).getFirst();
      assertTrue(!reply.isError() || reply.isOutOfMemory(), reply.toString());
      if (!reply.isError() && prepare(row) && hasHeadroom()) {
        break;
      }
    }
    expect(List.of("DEL", TEMPLATE));
    await("cold values", this::hasNoMappedCells);
    return digest();
  }

  private boolean hasHeadroom() {
    pass(300 * MILLI);
    return node.tiering().usage().fixedBytes() < MEMORY_MAX * 2 / 3 && takesData();
  }

  /** Returns false if the memory is too small. */
  private boolean prepare(CommandSpec row) {
    return RowCalls.preparations(row).stream()
        .allMatch(call -> send(Way.PIPELINE, call, values).stream().noneMatch(Reply::isError));
  }

  /** A long value that has just been written stays in a writable file for some ticks. */
  private boolean hasNoMappedCells() {
    return machines().allMatch(machine -> machine.tiering().values().mapped().bytes() == 0);
  }

  /** Gives the free space back, and waits until the node has measured it. */
  private void emptyDisk() {
    if (isDiskFull) {
      isDiskFull = false;
      node.disk().heal();
      pass(2 * SECOND);
    }
  }

  private void restore(String key, String dump) {
    await("room", () -> !ask(List.of(List.of("RESTORE", key, "0", dump))).getFirst().isError());
  }

  private void awaitRoom() {
    await("room", this::takesData);
  }

  private boolean takesData() {
    return !ask(List.of(List.of("SET", keyOfOtherGroup, "v".repeat(5_000)))).getFirst().isError();
  }

  /**
   * Takes away free space until the node refuses new data. The last steps are small, because the
   * node must keep its reserve, as it would if its own data had filled the disk.
   */
  private void fillDisk() {
    if (freeBytes == 0) {
      freeBytes = 32 << 20;
      shrinkDisk(COARSE_STEP);
      emptyDisk();
      freeBytes = Math.max(0, freeBytes) + COARSE_STEP;
    }
    shrinkDisk(COARSE_STEP / 32);
  }

  private void shrinkDisk(long step) {
    isDiskFull = true;
    for (boolean hasRoom = takesData(); hasRoom; freeBytes -= hasRoom ? step : 0) {
      assertTrue(freeBytes > -200 * step, "the disk is never full");
      long unallocated = freeBytes - node.core().wal().preparedBytes();
      node.disk().limit(node.disk().used() + Math.max(0, unallocated));
      if (unallocated <= 0) { // Only the WAL can use up its prepared segments.
        ask(List.of(List.of("SET", keyOfOtherGroup, "v".repeat(30_000))));
      }
      pass(200 * MILLI);
      hasRoom = takesData();
    }
  }

  private void check(String label, boolean isFull, Way way, List<String> call, int count) {
    Object process = node.processRun();
    peak.reset();
    List<Reply> replies = send(way, call, count);
    for (Reply reply : replies) {
      // New keys, or the replies that a session keeps, can fill so small a memory.
      boolean mustSucceed = !isFull && way == Way.ALONE && reply.equals(replies.getFirst());
      boolean isRefusal =
          (reply.isOutOfMemory() && !mustSucceed)
              || (isFull && reply.isError() && reply.text().contains("MISCONF"));
      if (reply.isError() && !isRefusal) {
        failures.add(label + ": " + shorten(List.of(reply.text().split(" ", -1))));
        break;
      }
    }
    awaitCommits();
    assertSame(process, node.processRun(), label + " has stopped the node");
  }

  /** A transaction replies before its groups have committed, but a count waits for their locks. */
  private void awaitCommits() {
    expect(List.of("DBSIZE"));
  }

  private void checkPeak(String label, ColdShape shape) {
    long bound = MEMORY_MAX * 3 / 2 + 2L * shape.valueBytes();
    if (peak.bytes() > bound) {
      failures.add("%s: %,d bytes were in memory, of %,d".formatted(label, peak.bytes(), bound));
    }
  }

  private List<Reply> send(Way way, List<String> call, int count) {
    List<List<String>> all = new ArrayList<>();
    IntStream.range(0, count).forEach(value -> all.add(RowCalls.of(call, value)));
    return switch (way) {
      case ALONE -> pipeline(all.subList(0, Math.min(count, ALONE_MAX)), 1);
      case PIPELINE -> pipeline(all, count);
      case MULTI, MULTI_OVER_GROUPS -> {
        all.addFirst(List.of("MULTI"));
        all.add(List.of("DEL", way == Way.MULTI ? TEMPLATE : keyOfOtherGroup));
        all.add(List.of("EXEC"));
        Reply last = pipeline(all, all.size()).getLast();
        yield last.elements() == null ? List.of(last) : last.elements();
      }
      case SCRIPT -> {
        List<String> words =
            new ArrayList<>(List.of("EVAL", SCRIPT, "1", RowCalls.TAG, "" + count));
        words.addAll(call);
        yield ask(List.of(words));
      }
    };
  }

  /** The start replays the calls since the last snapshot. */
  private void restart(String label, ColdShape shape) {
    await("freed pages", () -> machines().noneMatch(machine -> machine.slots().hasPagesToFree()));
    Digest before = digest();
    node.restartWith(config -> config);
    while (node.core() == null) {
      assertFalse(node.isLost(), label + ": the node does not start");
      pass(MILLI);
    }
    peak.reset();
    await("the data", () -> !ask(List.of(List.of("DBSIZE"))).getFirst().isError());
    checkPeak(label + ", restarted", shape);
    assertEquals(before, digest(), label + ": the restart has changed the data; " + failures);
  }

  private Stream<KeyspaceStateMachine> machines() {
    return world.watch().replicasOf(groupOf(TEMPLATE)).stream()
        .map(replica -> (KeyspaceStateMachine) replica.machine());
  }

  private Digest digest() {
    return machines().findFirst().orElseThrow().keyspace().digest();
  }

  private Reply expect(List<String> words) {
    Reply reply = ask(List.of(words)).getFirst();
    assertFalse(reply.isError(), () -> shorten(words) + ": " + reply);
    return reply;
  }

  private List<Reply> pipeline(List<List<String>> commands, int depth) {
    List<Reply> replies = new ArrayList<>();
    for (int first = 0; first < commands.size(); first += depth) {
      replies.addAll(ask(commands.subList(first, Math.min(commands.size(), first + depth))));
    }
    return replies;
  }

  private List<Reply> ask(List<List<String>> commands) {
    List<Call> calls = commands.stream().map(Call::new).toList();
    for (int first = 0; first < calls.size(); first += 32) {
      client.send(List.copyOf(calls.subList(first, Math.min(calls.size(), first + 32))));
    }
    long deadline = world.time() + 60 * SECOND;
    while (calls.getLast().reply == null) {
      assertTrue(world.time() < deadline, () -> "no reply to " + shorten(commands.getLast()));
      pass(MILLI / 2);
      peak.sample();
    }
    return calls.stream().map(call -> Objects.requireNonNull(call.reply)).toList();
  }

  private static String shorten(List<String> words) {
    List<String> shown =
        words.stream()
            .limit(24)
            .map(word -> word.substring(0, Math.min(word.length(), 16)))
            .toList();
    return String.join(" ", shown);
  }

  private static final class Call extends PendingCommand {
    private @Nullable Reply reply;

    Call(List<String> words) {
      super(words.toArray(String[]::new));
    }

    @Override
    public void sent() {
      // Only the reply matters.
    }

    @Override
    public void replied(Reply heard) {
      reply = heard;
    }

    @Override
    public void lost() {
      reply = new Reply('-', "the connection was lost", null);
    }
  }
}
