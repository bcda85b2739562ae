package io.pontoon.node.replica;

import static io.pontoon.node.replica.PartCommand.bytes;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.ScriptRequest;
import io.pontoon.common.script.Script;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The heap that a large command leaves in its group is counted, and can be freed. */
class RetainedHeapTest {
  private static final String LONG = "v".repeat(100_000);
  private static final int MANY = 6_000;

  /**
   * The size from which an array counts as large. Every group has a few smaller arrays of fixed
   * size.
   */
  private static final int LARGE_BYTES = 20_000;

  private final TwoReplicas group = new TwoReplicas();

  @AfterEach
  void close() {
    group.close();
  }

  /** In a line, {@code LONG} stands for a long string, and the words after a bar are repeated. */
  private static String expand(String line) {
    String[] parts = line.replace("LONG", LONG).split(" \\| ", 2);
    return parts.length == 1
        ? parts[0]
        : IntStream.range(0, MANY)
            .mapToObj(i -> parts[1].replace("#", Integer.toString(i)))
            .collect(joining(" ", parts[0] + " ", ""));
  }

  private void checkHeap(String after) {
    Map<String, Long> retained = RetainedArrays.of(group.machine, LARGE_BYTES);
    long bytes = retained.values().stream().mapToLong(Long::longValue).sum();
    assertTrue(
        bytes < group.machine.bufferBytes() + LARGE_BYTES, after + " leaves uncounted " + retained);
    group.machine.shrinkBuffers();
    assertEquals(Map.of(), RetainedArrays.of(group.machine, LARGE_BYTES), after);
    assertEquals(0, group.machine.bufferBytes(), after);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SET k LONG; APPEND k x; DUMP k; GETDEL k",
        "SET LONG x PX 100000; RENAME LONG k",
        "MSET | k# v; DEL | k#",
        "HSET k LONG x; HEXPIRE k 100 FIELDS 1 LONG; HSET k | f# v; HGETALL k",
        "RPUSH k LONG; LPOP k; RPUSH k | #; SORT k STORE j",
        "SADD k LONG; SPOP k; SADD k | m#; SUNIONSTORE j k k",
        "ZADD k 1 LONG; ZRANGEBYLEX k [LONG +; ZADD k | # m#; ZUNIONSTORE j 2 k k",
        "XADD k * LONG LONG; XRANGE k - +; XADD k * | f# v; XRANGE k - +"
      })
  void afterCommands(String lines) {
    group.upgraded(true);
    for (String line : lines.split("; ", -1)) {
      assertFalse(group.write(expand(line)).startsWith("-"), line);
      checkHeap(line);
    }
  }

  @Test
  void afterARead() {
    assertEquals(":0", group.read(expand("EXISTS LONG | k#")));
    checkHeap("a read");
  }

  @Test
  void afterTransactions() {
    String line = expand("MSET k LONG | k# v");
    assertEquals("*1 +OK", group.write(PartCommand.exec(line)));
    checkHeap("EXEC");
    group.write(PartCommand.prepare(1, 0, line));
    group.write(PartCommand.commit(1));
    checkHeap("a commit");
  }

  @Test
  void afterAScript() {
    byte[] source = bytes("redis.call('set', 'k', ARGV[1]) return #redis.call('get', 'k')");
    byte[] command =
        PartCommand.encode(
            CommandTable.standard().internal("run_script"),
            ScriptRequest.header(0, Script.sha1(source), ""),
            bytes(""),
            source,
            bytes("1"),
            bytes("k"),
            bytes(LONG));
    assertEquals(":" + LONG.length(), group.write(command));
    checkHeap("a script");
  }
}
