package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.tests.harness.TestSeed;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Other clients make a transaction over groups begin again, but fail it no more than they would
 * with one group. The first router is so distant that only a few rounds fit its deadline.
 */
@Tag("integration")
@NullMarked
final class ContentionTest extends Scenario {
  private static final long DEADLINE = SECOND;

  private long trip = DEADLINE / 8;
  private String first = "";
  private String last = "";

  private void begin(int groups) {
    routerSettings = config -> config.with(RouterConfig.DEADLINE, (int) (DEADLINE / MILLI));
    start(
        TestSeed.FIRST_WORLD,
        groups,
        config ->
            config
                .with(NodeConfig.MEMORY_BUFFERS_MAX, 1L << 20)
                .with(NodeConfig.WAL_MAX_RECORD_BYTES, 2L << 20)
                .with(NodeConfig.WAL_SEGMENT_BYTES, 4L << 20)
                .with(NodeConfig.WAL_BYTES_MAX, 64L << 20)
                .with(NodeConfig.RAFT_APPEND_BYTES_MAX, 1L << 20)
                .with(NodeConfig.RAFT_LOG_BYTES_MAX, 32L << 20));
    first = key(1);
    last = key(groups);
  }

  /** Slows the first router's links, and has {@code others} act twice in each of its trips. */
  private void disturb(BooleanSupplier isDone, IntConsumer others) {
    for (int step = 0; !isDone.getAsBoolean(); step++) {
      assertTrue(step < 400, "no reply in world " + world.plan().seed());
      if (step % 2 == 0) {
        world.nodes().forEach(node -> delay(router(1), node, trip));
      }
      others.accept(step);
      pass(trip / 2);
    }
  }

  private String disturbed(String line, IntConsumer others) {
    Supplier<String> reply = ask(router(1), line, null);
    disturb(() -> reply.get() != null, others);
    return reply.get();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aScriptWhoseKeysAreNewEachTime(int groups) {
    begin(groups);
    String script =
        ("EVAL local\tn=redis.call('GET',KEYS[1])redis.call('GET',KEYS[2])"
                + "for\ti=1,3\tdo\tn=redis.call('INCR',ARGV[1]..n..i)+n\tend"
                + "\treturn(redis.call('SET',KEYS[2],n)) 2 %s %s {%2$s}")
            .formatted(first, last);
    check("SET " + first + " 0", "+OK");
    assertEquals(
        "+OK",
        disturbed(
            script,
            step -> {
              ask(router(2), "INCR " + first, null);
              for (int n = Math.max(0, step - 30); n <= step; n++) {
                ask(router(2), "INCR {" + last + "}" + n + "1", null);
              }
            }));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aSortWhosePatternsLeadToNewKeysEachTime(int groups) {
    begin(groups);
    check("RPUSH " + first + " 0", ":1");
    String reply =
        disturbed(
            "SORT %s BY {%s}* STORE %2$s".formatted(first, last),
            step -> ask(router(2), "LSET " + first + " 0 " + (step + 1), null));
    assertEquals(":1", reply);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aBlockAmongOthersWhoseWatchesFailOneByOne(int groups) {
    begin(groups);
    List<String> own = IntStream.range(0, 30).mapToObj(_ -> key(1)).toList();
    List<SimClient> clients = own.stream().map(_ -> client()).toList();
    for (int i = 0; i < own.size(); i++) {
      Supplier<String> watched = send(clients.get(i), router(1), "WATCH " + own.get(i)).getLast();
      await("the watch", () -> watched.get() != null);
    }
    String block = "MULTI; INCR %s; INCR %s; EXEC".formatted(first, last);
    List<Supplier<String>> replies =
        clients.stream().map(each -> send(each, router(1), block).getLast()).toList();
    disturb(
        () -> replies.stream().allMatch(each -> each.get() != null),
        step -> ask(router(2), "INCR " + own.get(Math.min(step, own.size() - 2)), null));
    for (Supplier<String> reply : replies) {
      assertTrue(reply.get().startsWith("["), reply.get());
    }
    assertTrue(replies.getLast().get().startsWith("[:"), "its key has not changed");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aSearchWhosePageChangesBetweenItsRounds(int groups) {
    begin(groups);
    check(
        "FT.CREATE i SCHEMA n NUMERIC SORTABLE; EVAL for\ti=1,300\tdo"
            + "\tredis.call('HSET','d'..i,'n',i)end\treturn(1) 0",
        ":1");
    check("FT.SEARCH i * LIMIT 0 0", "[:300]");
    trip = DEADLINE * 6 / 10;
    String reply =
        disturbed(
            "FT.SEARCH i * SORTBY n LIMIT 0 150",
            step -> ask(router(2), "HSET d1 n " + step / 99.0, null));
    assertTrue(reply.startsWith("[:300, $d"), reply);
  }

  /** The parts wait in one group for the vote of the other, and fill its share of the heap. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void moreTransactionsThanAGroupHasRoomFor(int groups) {
    begin(groups);
    String value = "v".repeat(30_000);
    List<Supplier<String>> replies = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      String line = "MSET %s %s %s %2$s".formatted(key(1), value, key(groups));
      replies.add(ask(router(1), line, null));
    }
    disturb(() -> replies.stream().allMatch(each -> each.get() != null), _ -> {});
    assertEquals(List.of("+OK"), replies.stream().map(Supplier::get).distinct().toList());
  }
}
