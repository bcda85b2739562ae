package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Commands that a group defers are executed later, exactly once, with the same result on all
 * replicas.
 */
@Tag("integration")
final class BackPressureTest extends Scenario {
  private List<Supplier<String>> many(int clients, String line) {
    return IntStream.range(0, clients).mapToObj(i -> ask(router(1), line, null)).toList();
  }

  private List<String> replies(List<Supplier<String>> asked) {
    await("all replies", () -> asked.stream().allMatch(each -> each.get() != null));
    pass(SECOND);
    world.watch().checkEqual();
    return asked.stream().map(Supplier::get).toList();
  }

  @Test
  @Tag("long")
  void aLargeEntryReachesAllBlockedReaders() {
    start(
        1,
        config ->
            config
                .with(NodeConfig.WAL_MAX_RECORD_BYTES, 4L << 20)
                .with(NodeConfig.WAL_SEGMENT_BYTES, 8L << 20));
    String stream = key(1);
    String value = "v".repeat(1 << 20);
    List<Supplier<String>> readers = many(70, "XREAD BLOCK 0 STREAMS " + stream + " $");
    pass(SECOND);
    String added = call("XADD " + stream + " 1-1 field " + value);
    assertTrue(added.contains("1-1"), added);
    for (String reply : replies(readers)) {
      assertTrue(reply.length() > value.length(), () -> reply);
    }
  }

  /**
   * Two of the four groups have their leader on the same node, and use the same ID for their long
   * replies.
   */
  @Test
  @Tag("long")
  void longRepliesOfSeveralGroupsAreNotMixedUp() {
    start(1, 4, config -> config);
    StringBuilder mget = new StringBuilder("MGET");
    for (int group = 1; group <= 4; group++) {
      String key = key(group);
      call("SETRANGE " + key + " 17000000 of-group-" + group);
      mget.append(' ').append(key);
    }
    String reply = call(mget.toString());
    assertEquals(
        List.of("1", "2", "3", "4"),
        Stream.of(reply.split("of-group-")).skip(1).map(each -> each.substring(0, 1)).toList(),
        () -> reply.substring(0, Math.min(200, reply.length())));
  }

  @Test
  void eachOfManySlowWritesIsExecutedOnce() {
    start(2);
    String key = key(1);
    call("SETRANGE " + key + " 8000000 x");
    String script = "redis.call('bitcount',KEYS[1]);return(redis.call('incr',KEYS[2]))";
    List<Supplier<String>> writers = many(40, "EVAL " + script + " 2 " + key + " {" + key + "}n");
    assertEquals(
        IntStream.rangeClosed(1, 40).mapToObj(i -> ":" + i).sorted().toList(),
        replies(writers).stream().sorted().toList());
  }

  @Test
  void swappedDatabasesFollowTheirSlots() {
    start(3);
    String key = key(1);
    check("SET " + key + " zero; SELECT 5; RPUSH " + key + " five; SWAPDB 0 5", "+OK");
    move(key);
    await("the slot's move", () -> groupOf(key) == 2);
    check("SWAPDB 5 6; LLEN " + key, ":1");
    check("SELECT 6; STRLEN " + key, ":4");
    check("SELECT 5; DBSIZE", ":0");
    pass(SECOND);
    world.watch().checkEqual();
  }
}
