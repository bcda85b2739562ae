package io.pontoon.tests.sim.large;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.node.meta.MapChange;
import io.pontoon.tests.harness.TestSeed;
import io.pontoon.tests.sim.SimClient;
import io.pontoon.tests.sim.SimNode;
import io.pontoon.tests.sim.SimProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Two long scripts run concurrently with readers and a writer of their keys while random faults
 * strike. Each takes effect once or not at all, nobody sees its intermediate values, and no lock
 * remains.
 */
@Tag("integration")
@NullMarked
final class LongScriptFaultsTest extends LongScriptScenario {
  private static final int KEYS = 4500;

  /** The prefix of values that exist only while a script is running. */
  private static final String UNCOMMITTED = "77700";

  /**
   * A script that adds one to every numbered key, rebuilds the list from the new values, and
   * increments the key that the other writer also increments.
   */
  private static final String ADD =
      "local p = ARGV[1] if ARGV[2] then redis.call('scan', 0) end"
          + " redis.call('incr', p .. 'w') redis.call('del', p .. 'list')"
          + " for _, by in ipairs({777000000, -776999999}) do for i = 1, "
          + KEYS
          + " do for j = 1, 400 do end local n = redis.call('incrby', p .. i, by)"
          + " if i % 10 == 0 and by < 0 then redis.call('rpush', p .. 'list', n) end"
          + " end end return 1";

  /** A script that returns the value that all keys and elements share, or -1 if they differ. */
  private static final String AUDIT =
      "local p = ARGV[1] local n = redis.call('get', p .. 1) for i = 1, "
          + KEYS
          + ", 23 do if redis.call('get', p .. i) ~= n then return -1 end end"
          + " local list = redis.call('lrange', p .. 'list', 0, -1) for i = 1, "
          + KEYS / 10
          + " do if list[i] ~= n then return -1 end end return n + 0";

  private enum Path {
    SLICES,
    CHUNKS,
    CHUNKS_UNDER_ALL_LOCKS,
    SLICES_IN_THE_ONLY_GROUP
  }

  private enum Strike {
    LEADER_DIES,
    SLOTS_MOVE,
    NODE_DIES,
    ALL_NODES_DIE,
    LEADER_IS_ISOLATED,
    ROUTER_DIES,
    ROUTER_IS_ISOLATED,
    CLIENT_LEAVES,
    SCRIPT_KILL,
    SNAPSHOTS
  }

  /** The minimum and maximum number of times that a write has taken effect. */
  private static final class Count {
    private long least;
    private long most;

    void add(String reply) {
      boolean isDone = reply.startsWith(":");
      least += isDone ? 1 : 0;
      most += isDone || !reply.startsWith("-") || reply.startsWith("-INDETERMINATE") ? 1 : 0;
    }

    void settle(long actual, String where) {
      assertTrue(
          least <= actual && actual <= most, where + actual + " not in " + least + ".." + most);
      least = actual;
      most = actual;
    }
  }

  private final Count scripts = new Count();
  private final Count increments = new Count();
  private final List<Supplier<String>> reads = new ArrayList<>();
  private final List<Supplier<String>> writes = new ArrayList<>();
  private int groups;
  private String prefix = "";
  private String arguments = "";

  @Test
  void aLeaderDiesAndSlotsMoveDuringSlices() {
    prepare(1, Path.SLICES);
    round(List.of(Strike.SLOTS_MOVE, Strike.LEADER_DIES));
    assertEquals(3, scripts.least);
    replicasAreAlike();
  }

  static LongStream worlds() {
    return LongStream.range(
        TestSeed.FIRST_WORLD, TestSeed.FIRST_WORLD + Integer.getInteger("sim.worlds", 24));
  }

  @Tag("long")
  @ParameterizedTest
  @MethodSource("worlds")
  void underRandomFaults(long seed) {
    prepare(seed, Path.values()[Math.floorMod(seed, Path.values().length)]);
    for (int i = 0; i < 4; i++) {
      round(List.of(anyStrike(), anyStrike(), anyStrike()));
    }
    replicasAreAlike();
  }

  private Strike anyStrike() {
    return Strike.values()[anyOf(Strike.values().length)];
  }

  private int anyOf(int count) {
    return (int) (chance.unit() * count);
  }

  private void prepare(long seed, Path path) {
    groups = path == Path.SLICES_IN_THE_ONLY_GROUP ? 1 : 2;
    begin(seed, groups);
    prefix = path == Path.SLICES ? "{" + key(1) + "}" : "spread";
    arguments = (path == Path.SLICES ? "1 " + prefix : "0") + " " + prefix;
    check(eval(ADD, arguments), ":1");
    check("RPUSH " + prefix + "names 1 " + KEYS, ":2");
    scripts.add(":1");
    arguments += path == Path.CHUNKS_UNDER_ALL_LOCKS ? " scan" : "";
  }

  private void round(List<Strike> strikes) {
    SimClient leaving = client();
    Supplier<String> first = ask(leaving, router(1), eval(ADD, arguments), null, true);
    Supplier<String> second = ask(router(2), eval(ADD, arguments), null);
    int group = groupOf(prefix + 1);
    awaitOpen(group);
    for (Strike strike : strikes) {
      for (int i = anyOf(3); i >= 0; i--) {
        useKeys();
        pass(chance.between(0, 2 * (world.plan().latency() + world.plan().syncNanos())));
      }
      strike(strike, group, leaving);
    }
    useKeys();
    pass(chance.between(0, 2 * SECOND));
    heal();
    String where = "world " + world.plan().seed() + " after " + strikes + ": ";
    scripts.add(strikes.contains(Strike.CLIENT_LEAVES) ? "unknown" : reply(first));
    scripts.add(reply(second));
    writes.forEach(each -> increments.add(reply(each)));
    for (Supplier<String> each : reads) {
      assertFalse(reply(each).contains(UNCOMMITTED), () -> where + each.get());
    }
    reads.clear();
    writes.clear();
    audit(where);
  }

  private void useKeys() {
    String key = prefix + (1 + anyOf(anyOf(2) == 0 ? 10 : KEYS));
    for (String read :
        List.of(
            "GET " + key,
            "CONSISTENCY ANY GET " + key,
            "MGET " + prefix + 1 + " " + prefix + 2 + " " + key,
            "SORT_RO " + prefix + "names GET " + prefix + "*",
            eval("return redis.call('get', ARGV[1])", "1 " + prefix + "names " + key))) {
      reads.add(ask(router(2), read, null));
    }
    writes.add(ask(router(2), "INCR " + prefix + "w", null));
  }

  private void strike(Strike strike, int group, SimClient client) {
    SimNode known = world.watch().leaderOf(group);
    SimNode any = world.nodes().get(anyOf(3));
    SimNode leader = known == null ? any : known;
    switch (strike) {
      case LEADER_DIES -> kill(leader);
      case NODE_DIES -> kill(any);
      case ALL_NODES_DIE -> List.copyOf(world.nodes()).forEach(this::kill);
      case ROUTER_DIES -> kill(router(1));
      case LEADER_IS_ISOLATED -> isolate(leader);
      case ROUTER_IS_ISOLATED -> isolate(router(1));
      case CLIENT_LEAVES -> client.hangUp();
      case SCRIPT_KILL -> ask(router(2), "SCRIPT KILL", null);
      case SNAPSHOTS -> world.watch().replicasOf(group).forEach(each -> each.snapshots().want());
      case SLOTS_MOVE -> {
        for (int i = 1; i <= 8 && groups > 1; i++) {
          world.nemesis().request(new MapChange.Depart(slotOf(prefix + i), group, 3 - group));
        }
      }
    }
  }

  private void kill(SimProcess process) {
    if (process.isUp()) {
      process.die(SimProcess.End.POWER_CUT);
    }
  }

  private void isolate(SimProcess process) {
    for (SimNode node : world.nodes()) {
      if (process.isUp() && node.isUp() && !node.equals(process)) {
        separate(process, node);
      }
    }
  }

  private void heal() {
    world.network().heal();
    List.copyOf(world.nodes()).stream().filter(each -> !each.isUp()).forEach(SimNode::start);
    if (!router(1).isUp()) {
      router(1).start();
    }
  }

  private String reply(Supplier<String> asked) {
    await("a reply", () -> asked.get() != null);
    return asked.get();
  }

  /**
   * Waits, and then checks the data. The wait is needed because a router may retry a script for up
   * to five seconds, even if the script's client has disconnected.
   */
  private void audit(String where) {
    pass((scripts.most > scripts.least ? 12 : 3) * SECOND);
    String keys = arguments.replace(" scan", "");
    String value = call(eval(AUDIT, keys));
    assertTrue(value.startsWith(":"), where + value);
    scripts.settle(Long.parseLong(value.substring(1)), where + "scripts: ");
    String written = call("INCRBY " + prefix + "w 0");
    assertTrue(written.startsWith(":"), where + written);
    increments.settle(Long.parseLong(written.substring(1)) - scripts.least, where + "INCR: ");
    check("DBSIZE", ":" + (KEYS + 3)); // DBSIZE waits until all locks are released
  }
}
