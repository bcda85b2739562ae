package io.pontoon.tests.sim.tier;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.node.lane.Lane;
import io.pontoon.node.replica.Replica;
import io.pontoon.node.replica.machine.StateMachine;
import io.pontoon.tests.sim.SimNode;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster whose own backlog has filled its disks admits commands by their effect. */
@Tag("long")
@NullMarked
final class FullDiskTest extends TierScenario {
  private static final String MISCONF = "-MISCONF";
  private static final long DISK_BYTES = 40 << 20;

  private int jobs;

  /** Pushes jobs until the disks stay full. */
  private void fillQueue(String queue) {
    for (int refusals = 0; refusals < 4; ) {
      assertTrue(jobs < DISK_BYTES / VALUE_BYTES, "the disks are never full");
      List<String> replies = callEach(0, 50, i -> "RPUSH " + queue + " " + value(i));
      List<String> errors = replies.stream().filter(reply -> reply.startsWith("-")).toList();
      errors.forEach(error -> assertStarts(MISCONF, error));
      jobs += replies.size() - errors.size();
      refusals = errors.size() == replies.size() ? refusals + 1 : 0;
      pass(errors.isEmpty() ? 0 : SECOND);
    }
  }

  private void startSmall() {
    startTiered(2);
    world.nodes().forEach(node -> node.disk().resize(DISK_BYTES));
    world.nodes().forEach(node -> node.restartWith(config -> config));
    await("a write", () -> call("SET first 1").equals("+OK"));
  }

  private List<String> pipeline(String line) {
    return awaitAll(send(client(), router(2), line));
  }

  @Test
  void deletionsOfAnySizeWorkBesideRefusedWrites() {
    startSmall();
    String queue = key(1);
    String name = "{" + queue + "}" + "n".repeat(40);
    checkEach(0, 1_500, i -> "SET " + name + i + " 1", _ -> "+OK");
    fillQueue(queue);

    check("DEL " + names(name, 0, " "), ":500");
    assertEquals(Collections.nCopies(500, ":1"), pipeline("DEL " + names(name, 500, "; DEL ")));
    List<String> block = pipeline("MULTI; UNLINK " + names(name, 1_000, "; UNLINK ") + "; EXEC");
    assertEquals(Collections.nCopies(500, ":1").toString(), block.getLast());
    List<String> mixed = pipeline("RPUSH %1$s job; RPOP %1$s; RPUSH %1$s job".formatted(queue));
    assertStarts(MISCONF, mixed.getFirst());
    assertStarts("$", mixed.get(1));
    assertStarts(MISCONF, mixed.getLast());
    check("LLEN " + queue, ":" + (jobs - 1));

    check("FLUSHALL", "+OK");
    await("room", () -> call("SET another value").equals("+OK"));
    audit();
  }

  private static String names(String name, int from, String separator) {
    return IntStream.range(from, from + 500)
        .mapToObj(i -> name + i)
        .collect(Collectors.joining(separator));
  }

  @Test
  void aLargeValueIsNotCopied() {
    startSmall();
    String queue = key(1);
    String other = key(1);
    String small = key(1);
    check("SET " + small + " 1", "+OK");
    fillQueue(queue);

    String rename = "RENAME " + queue + " " + other;
    assertStarts(MISCONF, call(rename));
    assertStarts(MISCONF, call("RENAME " + queue + " " + key(2)));
    assertStarts(MISCONF, call("MULTI; " + rename + "; EXEC"));
    assertStarts(MISCONF, pipeline("DEL " + other + "; " + rename).getLast());
    for (String copy : List.of("rename", "copy")) {
      String script = "redis.call('del',KEYS[2]) return redis.call(ARGV[1],KEYS[1],KEYS[2])";
      assertStarts(MISCONF, call(eval(script, "2 " + queue + " " + other + " " + copy)));
    }
    check("LLEN " + queue, ":" + jobs);
    check("RENAME " + small + " " + other, "+OK");
    check("RENAME " + queue + " {" + queue + "}old", "+OK");
    audit();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "redis.call('copy',KEYS[1],KEYS[1]..KEYS[2])",
        "redis.pcall('rename',KEYS[1],KEYS[3])",
        "for i=1,30 do redis.call('setrange','{'..KEYS[1]..'}'..i,500000,'x') end",
        "for i=1,30 do redis.call('set','{'..KEYS[1]..'}'..i,string.rep('x',500000)) end",
        "for i=1,30000 do redis.call('exists',KEYS[1]) end redis.call('copy',KEYS[1],KEYS[3])"
      })
  void aScriptThatIsRefusedAfterAWriteIsUndone(String addition) {
    startSmall();
    String queue = key(1);
    String kept = key(1);
    check("SET " + kept + " 1", "+OK");
    fillQueue(queue);

    for (int groupOfOther : List.of(1, 2)) {
      String keys = "3 " + queue + " " + kept + " " + key(groupOfOther);
      String script = eval("redis.call('del',KEYS[2]) " + addition + " return 1", keys);
      // A router commits a script over groups as one command, which must fit a record of the WAL.
      String tooLarge = groupOfOther == 2 ? "|-.* the command is larger .*" : "";
      String reply = call(script);
      assertTrue(reply.matches(MISCONF + " .*" + tooLarge), reply);
      check("GET " + kept, "$1");
      String block = call("MULTI; LPOP " + queue + "; " + script + "; EXEC");
      assertTrue(block.matches("-(EXECABORT .*)?MISCONF .*" + tooLarge), block);
      check("LLEN " + queue, ":" + jobs);
      check("DBSIZE", ":3");
    }
    audit();
  }

  /** Reading a value does not free it, so the script must remove what it has stored again. */
  @Test
  void aScriptMayMoveMuchDataButNotKeepACopy() {
    startSmall();
    String queue = key(1);
    String keys = "2 " + queue + " {" + queue + "}other";
    fillQueue(queue);

    String copy =
        "redis.call('lpop',KEYS[1])"
            + " redis.call('rpush',KEYS[2],unpack(redis.call('lrange',KEYS[1],0,399)))";
    assertStarts(MISCONF, call(eval(copy + " return 1", keys)));
    check("LLEN " + queue, ":" + jobs);
    check(eval(copy + " redis.call('ltrim',KEYS[1],400,-1) return 1", keys), ":1");
  }

  @Test
  void aScriptWhoseFirstWriteIsRefusedUndoesItsBlock() {
    startSmall();
    String queue = key(1);
    fillQueue(queue);
    String script = eval("redis.pcall('set',KEYS[1],'x') return 1", "1 " + key(1));
    String block = call("MULTI; LPOP " + queue + "; " + script + "; EXEC");
    assertTrue(block.matches("-(EXECABORT .*)?MISCONF .*"), block);
    check("LLEN " + queue, ":" + jobs);
  }

  /** The script's undo journal needs the first copy of each value, but none of the later ones. */
  @ParameterizedTest
  @ValueSource(strings = {"i%count", "math.random(0,count-1)"})
  void aScriptRewritesTheColdValuesManyTimes(String number) {
    startSmall();
    String queue = key(1);
    String name = "{" + queue + "}";
    int count = 1_500;
    checkEach(0, count, i -> "HSET " + name + i + " v " + value(i), _ -> ":1");
    fillQueue(queue);

    String script =
        "redis.call('lpop',KEYS[1]) local count=%d for i=1,8*count do local k=ARGV[1]..%s"
                .formatted(count, number)
            + " redis.call('hset',k,'n',i) redis.call('hdel',k,'n') end return 1";
    check(eval(script, "1 " + queue + " " + name), ":1");
    checkEach(0, count, i -> "HGET " + name + i + " v", i -> "$" + value(i));
    world.watch().checkEqual();
  }

  @Test
  void aTransactionThatWouldOutgrowTheDiskIsRefusedBeforeThatIsFull() {
    startSmall();
    String queue = key(1);
    checkEach(0, 500, i -> "RPUSH " + queue + " " + value(i), i -> ":" + (i + 1));
    String copy = "COPY " + queue + " {" + queue + "}";

    String copies =
        IntStream.range(0, 30).mapToObj(i -> copy + i).collect(Collectors.joining("; "));
    assertStarts(MISCONF, call("MULTI; " + copies + "; EXEC"));
    assertStarts(MISCONF, call("SETRANGE " + key(1) + " " + DISK_BYTES + " x"));
    check(copy + 0, ":1");
    audit();
  }

  /** Each write fits the disk by itself, and no group's entry knows of the others. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "SETRANGE %s 4000000 x",
        "EVAL return(redis.call('setrange',KEYS[1],4000000,'x')) 1 %s"
      })
  void groupsDoNotShareOneRoomForTheirPaddings(String padding) {
    int groups = 12;
    startTiered(groups);
    world.nodes().forEach(node -> node.disk().resize(DISK_BYTES));
    world.nodes().forEach(node -> node.restartWith(config -> config));
    await("a write", () -> call("SET first 1").equals("+OK"));
    IntStream.rangeClosed(1, groups)
        .forEach(group -> await("a write", () -> call("SET " + key(group) + " 1").equals("+OK")));

    List<Supplier<String>> replies =
        IntStream.rangeClosed(1, groups)
            .mapToObj(group -> ask(router(2), padding.formatted(key(group)), null))
            .toList();
    awaitLong("replies", () -> replies.stream().allMatch(reply -> reply.get() != null));
    replies.forEach(
        reply -> assertTrue(reply.get().matches(":4000001|-(MISCONF|OOM) .*"), reply.get()));
    check("FLUSHALL", "+OK");
    await("room", () -> call("SET another value").equals("+OK"));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void workersMoveAndFinishJobsAfterARestart(int groupOfActive) {
    startSmall();
    String queue = key(1);
    String active = key(groupOfActive);
    String keys = "3 " + queue + " " + active + " " + key(groupOfActive);
    fillQueue(queue);
    world.nodes().forEach(node -> node.restartWith(config -> config));
    await("the restart", () -> call("LLEN " + queue).equals(":" + jobs));
    pass(3 * SECOND);

    assertStarts(MISCONF, call(eval("return redis.call('rpush',KEYS[1],KEYS[2])", keys)));
    assertStarts("$", call("LMOVE " + queue + " " + active + " LEFT RIGHT"));
    assertStarts("$", call("BRPOPLPUSH " + queue + " " + active + " 1"));
    String take =
        "local job=redis.call('rpoplpush',KEYS[1],KEYS[2]) redis.call('set',KEYS[3],1) return #job";
    check(eval(take, keys), ":" + VALUE_BYTES);
    check("LLEN " + active, ":3");
    callEach(3, jobs, _ -> "RPOP " + queue)
        .forEach(job -> assertEquals(VALUE_BYTES + 1, job.length()));
    await("room", () -> call("SET another value").equals("+OK"));
    audit();
  }

  /** The others commit without it, so it must not catch up when they become full too. */
  @ParameterizedTest
  @ValueSource(ints = {2, 3, 4})
  void aReplicaWithASmallerDiskKeepsItsReserve(int divisor) {
    startTiered(2);
    world.nodes().forEach(node -> node.disk().resize(DISK_BYTES));
    SimNode small = world.nodes().getLast();
    small.disk().resize(DISK_BYTES / divisor);
    world.nodes().forEach(node -> node.restartWith(config -> config));
    await("a write", () -> call("SET first 1").equals("+OK"));
    String queue = key(1);
    fillQueue(queue);
    pass(10 * SECOND);
    world.nodes().forEach(node -> node.restartWith(config -> config));
    await("the restart", () -> call("LLEN " + queue).equals(":" + jobs));
    pass(10 * SECOND);
    assertTrue(small.disk().freeBytes() > MEMORY_MAX, small.disk().freeBytes() + " bytes free");

    check("FLUSHALL", "+OK");
    awaitLong("all replicas", () -> call("CONSISTENCY ALL LLEN " + queue).equals(":0"));
    audit();
  }

  @Test
  void aFullReplicaCatchesUpAfterADeletionWhileTheOthersHaveSpace() {
    startTiered(
        2,
        config ->
            config
                .with(NodeConfig.WAL_BYTES_MAX, 256L << 20)
                .with(NodeConfig.SNAPSHOT_AFTER_BYTES, 64L << 20));
    SimNode small = world.nodes().getLast();
    small.disk().resize(DISK_BYTES / 3);
    small.restartWith(config -> config);
    await("a write", () -> call("SET first 1").equals("+OK"));
    String queue = key(1);
    for (int from = 0; from < KEYS; from += 100) {
      checkEach(from, from + 100, i -> "RPUSH " + queue + " " + value(i), i -> ":" + (i + 1));
      pass(200 * MILLI);
    }
    pass(5 * SECOND);
    assertTrue(usage(small).coldBytes() < DATA_BYTES / 2, "it has all data");

    check("DEL " + queue, ":1");
    awaitLong("all replicas", () -> call("CONSISTENCY ALL LLEN " + queue).equals(":0"));
    audit();
  }

  /** The disk's reserve relies on this. After a move the table of slots exceeds this data. */
  @Test
  void aSnapshotIsNoLargerThanItsEstimate() {
    startTiered(2);
    String moved = key(1);
    check("SET " + moved + " 1", "+OK");
    move(moved);
    await("the move", () -> groupOf(moved) == 2);
    pass(SECOND);
    for (Lane lane : leader(2).core().lanes().all()) {
      for (int i = 0; i < lane.replicas().size(); i++) {
        Replica replica = lane.replicas().at(i);
        StateMachine.SnapshotSource source = replica.machine().snapshot();
        long bytes =
            Stream.generate(source::next)
                .takeWhile(Objects::nonNull)
                .mapToLong(block -> block.length)
                .sum();
        assertTrue(bytes <= replica.snapshots().expectedBytes() + (4 << 10), bytes + " bytes");
      }
    }
  }

  /** Another program leaves less than the next snapshot needs, and then slightly more. */
  @Test
  void deletionsWorkWithAnyFreeSpace() {
    startTiered(2);
    String queue = key(1);
    checkEach(0, 1_000, i -> "RPUSH " + queue + " " + value(i), i -> ":" + (i + 1));
    pass(SECOND); // The WAL prepares its spare segments.
    for (int step = 0; step < 32; step++) {
      long free = step * (256L << 10);
      world.nodes().forEach(node -> node.disk().limit(node.disk().used() + free));
      pass(SECOND);
      assertStarts("$" + step + "-", call("LPOP " + queue));
    }
  }
}
