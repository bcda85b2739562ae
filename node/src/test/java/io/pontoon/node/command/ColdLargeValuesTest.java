package io.pontoon.node.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.sample.CommandSampler;
import io.pontoon.common.env.Disk;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.KeyspaceChecks;
import io.pontoon.node.store.SnapshotCursor;
import io.pontoon.node.store.TestTier;
import io.pontoon.node.store.cold.TierUsage;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.node.store.memory.Compactor;
import io.pontoon.node.tier.NodeTier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Executes every write row on a value that is several times larger than the memory, beside a
 * replica without tiering. Both must reply and count alike, and memory must stay bounded.
 */
@Tag("integration")
class ColdLargeValuesTest {
  private static final long MEMORY = 512 << 10;
  private static final int ELEMENTS = 3000;
  private static final String TEXT = "x".repeat(900);

  /** The partly used slabs of the size classes, which matter only beside so little memory. */
  private static final long ROUNDING_BYTES = 512 << 10;

  private static final Limits LIMITS = new Limits(64 << 20, 64 << 20, 64 << 20);

  /**
   * In the commands, {@code #} stands for an element's number and {@code ~} for a long text. A part
   * in parentheses is repeated for all elements.
   *
   * @param worst commands that change or copy all of the value
   */
  @SuppressWarnings("ArrayRecordComponent")
  record Shape(ValueType type, String groups, String fill, String... worst) {
    @Override
    public String toString() {
      return groups;
    }
  }

  private final List<Exception> failures = new ArrayList<>();
  private final SplittableRandom random = new SplittableRandom(1);
  private Store hot;
  private Store cold;
  private NodeTier tier;

  static List<Shape> shapes() {
    return List.of(
        new Shape(ValueType.STRING, "string|bitmap|hyperloglog", "MSET (k# ~)", "MSET (k# a~)"),
        new Shape(
            ValueType.HASH,
            "hash",
            "HSET k (f# ~)",
            "HPEXPIRE k 9000 FIELDS 3000 (f#)",
            "HDEL k (f#)"),
        new Shape(ValueType.LIST, "list", "RPUSH k (v#~ a)", "LREM k 0 a", "SORT k ALPHA STORE to"),
        new Shape(ValueType.SET, "set", "SADD k (v#~)", "SUNIONSTORE to k k", "SPOP k 1500"),
        new Shape(
            ValueType.SORTED_SET,
            "sorted-set|geo",
            "ZADD k (# v#~)",
            "ZUNIONSTORE to 2 k k",
            "ZRANGESTORE to k 0 -1",
            "ZADD k (-# v#~)"),
        new Shape(ValueType.STREAM, "stream", "XADD k 1-# f ~", "XDEL k (1-#)", "XTRIM k MAXLEN 1"),
        new Shape(
            ValueType.JSON,
            "json",
            "JSON.SET k $ [];JSON.ARRAPPEND k $ (\"~\")",
            "JSON.STRAPPEND k $[*] \"a\""),
        new Shape(
            ValueType.BLOOM,
            "bf",
            "BF.RESERVE k 0.01 2500000;BF.MADD k (a# b#)",
            "BF.MADD k (c# d#)"),
        new Shape(ValueType.SUGGESTIONS, "suggestion", "FT.SUGADD k v# 1 PAYLOAD ~"),
        new Shape(
            ValueType.TIME_SERIES,
            "timeseries",
            "TS.CREATE k DUPLICATE_POLICY LAST;TS.MADD (k @ 0.#@)",
            "TS.DEL k 10 170000"),
        new Shape(ValueType.ARRAY, "array", "ARSET k # ~"),
        new Shape(
            ValueType.VECTOR_SET, "vector-set", "VADD k VALUES 2 # 1 v# SETATTR {\"a\":\"~\"}"),
        new Shape(
            ValueType.SKETCH,
            "cms",
            "CMS.INITBYDIM k 200000 4;CMS.INCRBY k (v# 1)",
            "CMS.INCRBY k (w# 1)"),
        new Shape(
            ValueType.SKETCH,
            "cf",
            "CF.RESERVE k 2000000;CF.INSERT k ITEMS (a# b#)",
            "CF.INSERT k ITEMS (c#)"),
        new Shape(
            ValueType.SKETCH,
            "topk|tdigest",
            "TOPK.RESERVE k 9 100000 4 0.9;TOPK.ADD k (v#)",
            "TOPK.ADD k (w#)"));
  }

  @Test
  void everyTypeHasAShape() {
    assertEquals(
        Arrays.stream(ValueType.values()).filter(ValueType::isKey).collect(Collectors.toSet()),
        shapes().stream().map(Shape::type).collect(Collectors.toSet()));
  }

  @ParameterizedTest
  @MethodSource("shapes")
  void noWriteExhaustsTheMemory(Shape shape, @TempDir Path directory) throws IOException {
    try (Disk disk = Disk.lock(directory)) {
      tier = TestTier.limitedTo(MEMORY, disk, failures);
      try (Store plain = new Store(LIMITS, new Keyspace());
          Store tiered = new Store(LIMITS, new Keyspace())) {
        hot = plain;
        cold = tiered;
        cold.keyspace.useTier(tier);
        fill(shape);
        runWorst(shape);
        runAllRows(shape);
      }
      assertEquals(List.of(), disk.list(), "files after the keyspace was closed");
    }
    assertEquals(List.of(), failures);
    assertEquals(TierUsage.NONE, tier.usage());
  }

  private void fill(Shape shape) {
    for (String command : shape.fill.split(";", -1)) {
      boolean isRepeated = command.contains("#") && !command.contains("(");
      int rounds = isRepeated ? ELEMENTS : command.contains("@") ? 110 : 1;
      for (int n = 0; n < rounds; n++) {
        String reply = hot.run(words(command, n + 1).toArray(String[]::new));
        assertFalse(reply.startsWith("-"), reply);
      }
    }
    long bytes = hot.keyspace.memory().usedBytes();
    assertTrue(bytes > 3 * MEMORY, "the value has only " + bytes + " bytes");
    ByteWriter block = new ByteWriter(1 << 16);
    try (SnapshotCursor snapshot = hot.keyspace.views().snapshot()) {
      while (snapshot.next(block, 1 << 16)) {
        cold.keyspace.loader().load(block.array(), 0, block.length());
      }
    }
    cold.seed = hot.seed;
    assertBounded("the snapshot");
  }

  private static List<String> words(String command, int n) {
    int open = command.indexOf('(');
    String whole = command;
    if (open >= 0) {
      String part = command.substring(open + 1, command.length() - 1);
      whole =
          command.substring(0, open)
              + IntStream.rangeClosed(1, ELEMENTS)
                  .mapToObj(i -> part.replace("#", "" + i).replace("@", "" + (n * ELEMENTS + i)))
                  .collect(Collectors.joining(" "));
    }
    return List.of(whole.replace("#", "" + n).replace("~", TEXT).split(" ", -1));
  }

  private void runWorst(Shape shape) {
    List<String> commands = new ArrayList<>(List.of(shape.worst));
    if (shape.type != ValueType.STRING) {
      commands.addAll(List.of("COPY k to", "RENAME k to"));
    }
    for (String command : commands) {
      String reply = tryAndUndo(words(command, 0));
      assertFalse(reply.startsWith("-"), command + ": " + reply);
    }
    KeyspaceChecks.assertSound(cold.keyspace);
  }

  private void runAllRows(Shape shape) {
    CommandSampler sampler = new CommandSampler(random, "", () -> hot.now);
    Set<String> counts = Set.of("count", "stop", "end", "max", "to");
    sampler.prefer((_, argument) ->
        argument.type().equals("key")
            ? argument.name().equals("destination") ? "to" : "k"
            : counts.contains(argument.name()) && random.nextBoolean() ? "2000" : null);
    List<CommandSpec> rows = new ArrayList<>();
    for (CommandSpec row : CommandSampler.dataRows(Store.TABLE)) {
      if (row.isWrite() && row.hasKeys()) {
        rows.addAll(Collections.nCopies(row.group().matches(shape.groups) ? 3 : 1, row));
      }
    }
    rows.forEach(row -> tryAndUndo(sampler.next(row)));
    assertEquals(hot.keyspace.digest(), cold.keyspace.digest());
  }

  private String tryAndUndo(List<String> words) {
    byte[][] command = words.stream().map(word -> word.getBytes(ISO_8859_1)).toArray(byte[][]::new);
    String name = String.join(" ", words.subList(0, Math.min(2, words.size())));
    long[] hotWork = begin(hot);
    long[] coldWork = begin(cold);
    byte[] reply = hot.runRaw(command);
    assertArrayEquals(reply, cold.runRaw(command), name);
    assertArrayEquals(workSince(hot, hotWork), workSince(cold, coldWork), name);
    assertBounded(name);
    if (hot.keyspace.traffic().grown() > hotWork[1]) {
      assertEquals(hot.keyspace.digest(), cold.keyspace.digest(), name);
    }
    hot.keyspace.journals().endSuspended(false);
    cold.keyspace.journals().endSuspended(false);
    cold.keyspace.relieve();
    assertBounded("the undo of " + name);
    return new String(reply, ISO_8859_1);
  }

  private static long[] begin(Store store) {
    long[] work = workSince(store, new long[4]);
    store.keyspace.journals().resume();
    return work;
  }

  /** Everything on which a replicated limit depends. */
  private static long[] workSince(Store store, long[] before) {
    Keyspace keyspace = store.keyspace;
    keyspace.journals().suspend();
    return new long[] {
      keyspace.traffic().touched() - before[0],
      keyspace.traffic().grown() - before[1],
      keyspace.effort().spent() - before[2],
      keyspace.journals().suspendedBytes() - before[3]
    };
  }

  /** Freed cells stay resident until a compaction, so this sees the peak within a command too. */
  private void assertBounded(String after) {
    long resident = cold.keyspace.memory().residentBytes();
    long bound = MEMORY + ROUNDING_BYTES + 2 * tier.usage().fixedBytes();
    assertTrue(resident <= bound, after + " has left " + resident + " bytes; allowed: " + bound);
    if (resident > MEMORY + ROUNDING_BYTES / 2) {
      cold.keyspace.memory().compactors().forEach(Compactor::run);
    }
  }
}
