package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients can connect during an outage, because commands that need no data succeed at once. */
@Tag("integration")
final class ConnectDuringOutageTest extends Scenario {
  /** Simulated time. */
  private static final long AT_ONCE = 300 * MILLI;

  /** What client libraries and job queues send before their first use of a key. */
  private static final List<String> HANDSHAKES =
      List.of(
          "HELLO 3",
          "HELLO 2 SETNAME app",
          "HELLO 3 AUTH app secret SETNAME app",
          "AUTH app secret",
          "CLIENT SETINFO LIB-NAME lib",
          "CLIENT SETINFO LIB-VER 1.0",
          "CLIENT SETNAME app",
          "CLIENT NO-EVICT ON",
          "CLIENT NO-TOUCH ON",
          "SELECT 1",
          "ECHO hello",
          "COMMAND INFO get",
          "CONFIG GET databases",
          "CONFIG GET maxmemory-policy",
          "CONFIG GET notify-keyspace-events",
          "CONFIG GET *");

  private static final String SECTIONS =
      "default all everything server clients memory persistence stats replication cpu modules"
          + " commandstats errorstats latencystats cluster keyspace keysizes search health raft"
          + " reads node storage migration options archive";

  /** Rows that end the connection or never reply. */
  private static final Set<String> NOT_SENT = Set.of("monitor", "quit", "shutdown");

  /** The commands and containers that need a leader or a report of the nodes, and so may wait. */
  private static final Set<String> NEED_THE_CLUSTER =
      Set.of(
          "activity",
          "archive",
          "backup",
          "failover",
          "ft._list",
          "function",
          "migrate",
          "pubsub",
          "punsubscribe",
          "raft",
          "rebalance",
          "script",
          "standby|room",
          "stats",
          "unsubscribe",
          "upgrade");

  /**
   * What a router answers before any node has sent it the map. It does not know the users then, so
   * it can neither check a password nor show anything that a password may protect.
   */
  private static final Pattern NEEDS_NO_USERS =
      Pattern.compile(
          "INFO.*|HELLO( 3| 2 SETNAME app)?|CLIENT (SET.*|ID|INFO|GETNAME)|COMMAND.*|SELECT.*"
              + "|ECHO.*|READONLY|READWRITE|RESET|TIME");

  enum Outage {
    MAJORITY_KILLED,
    MAJORITY_HANGS,
    ALL_KILLED,
    ALL_HANG,
    ROUTER_STARTS_WITH_ONE_NODE,
    ROUTER_STARTS_WITHOUT_NODES;

    boolean restartsRouter() {
      return this == ROUTER_STARTS_WITH_ONE_NODE || this == ROUTER_STARTS_WITHOUT_NODES;
    }
  }

  private record Answer(String reply, long nanos) {
    boolean isPromptSuccess() {
      return !reply.startsWith("-") && nanos <= AT_ONCE;
    }

    @Override
    public String toString() {
      return reply.substring(0, Math.min(60, reply.length())).replaceAll("\\s+", " ")
          + " after "
          + nanos / MILLI
          + " ms\n";
    }
  }

  private Answer answer(String line) {
    long began = world.time();
    Supplier<String> reply = ask(router(2), line, null);
    await("a reply to " + line, () -> reply.get() != null);
    return new Answer(reply.get(), world.time() - began);
  }

  private void begin(Outage outage) {
    boolean sparesOne =
        outage == Outage.MAJORITY_KILLED
            || outage == Outage.MAJORITY_HANGS
            || outage == Outage.ROUTER_STARTS_WITH_ONE_NODE;
    for (SimNode node : world.nodes().subList(sparesOne ? 1 : 0, 3)) {
      if (outage == Outage.MAJORITY_HANGS || outage == Outage.ALL_HANG) {
        node.processRun().pauseUntil(world.time() + 3_600 * SECOND);
      } else {
        node.downFor(3_600 * SECOND);
        node.die(SimProcess.End.KILLED);
      }
    }
    if (outage.restartsRouter()) {
      router(2).die(SimProcess.End.KILLED);
      router(2).start();
    }
    pass(4 * SECOND);
  }

  private void startWithKeys(int groups) {
    start(1, groups, config -> config);
    router(2).core().pollKeyCounts();
    check("ACL SETUSER app on >secret ~* &* +@all", "+OK");
    check("MSET a 1 b 2 c 3", "+OK");
    pass(5 * SECOND);
  }

  /** The handshakes, and each row that a router answers and that takes no arguments. */
  private static List<String> commands() {
    List<String> lines = new ArrayList<>(HANDSHAKES);
    for (String section : SECTIONS.split(" ", -1)) {
      lines.add("INFO " + section);
    }
    for (CommandSpec row : CommandTable.standard().rows()) {
      boolean isSubcommand = row.name().contains("|");
      if (row.route() == CommandSpec.Route.ROUTER
          && !row.isInternal()
          && row.accepts(isSubcommand ? 1 : 0)
          && !NOT_SENT.contains(row.name())
          && !NEED_THE_CLUSTER.contains(row.name())
          && !NEED_THE_CLUSTER.contains(row.name().split("\\|", 2)[0])) {
        lines.add(row.name().replace('|', ' ').toUpperCase(Locale.ROOT));
      }
    }
    return lines;
  }

  @ParameterizedTest
  @EnumSource
  void whatNeedsNoLeaderSucceedsAtOnce(Outage outage) {
    startWithKeys(2);
    List<String> working = commands().stream().filter(line -> !call(line).startsWith("-")).toList();
    assertTrue(working.containsAll(HANDSHAKES), working::toString);
    assertTrue(
        working.containsAll(List.of("INFO", "PING", "ROLE", "CLUSTER SLOTS", "MEMORY STATS")));
    begin(outage);
    Map<String, Answer> failed = new TreeMap<>();
    for (String line : working) {
      if (outage != Outage.ROUTER_STARTS_WITHOUT_NODES || NEEDS_NO_USERS.matcher(line).matches()) {
        Answer answer = answer(line);
        if (!answer.isPromptSuccess()) {
          failed.put(line, answer);
        }
      }
    }
    assertEquals(Map.of(), failed);
  }

  /** From nine groups on, INFO uses the nodes' totals. */
  static Stream<Arguments> outagesAndGroups() {
    return Stream.of(Outage.values())
        .flatMap(outage -> Stream.of(Arguments.of(outage, 2), Arguments.of(outage, 9)));
  }

  @ParameterizedTest
  @MethodSource("outagesAndGroups")
  void infoShowsTheLastCountsWithTheirAgeAndTheVerdict(Outage outage, int groups) {
    startWithKeys(groups);
    begin(outage);
    Answer answer = answer("INFO");
    String info = answer.reply();
    assertTrue(answer.nanos() <= 2 * AT_ONCE, answer::toString);
    assertTrue(info.contains("cluster_state:fail") && info.contains("loading:0"), info);
    assertTrue(info.contains("maxmemory_policy:noeviction"), info);
    String keyspace = call("INFO keyspace");
    assertTrue(keyspace.contains("health is down"), keyspace);
    if (outage.restartsRouter()) {
      assertTrue(info.contains("cluster_keyspace_age_seconds:-1\r\n"), info);
      assertFalse(keyspace.contains(":"), keyspace);
    } else {
      assertTrue(info.matches("(?s).*cluster_keyspace_age_seconds:[5-8]\r\n.*"), info);
      assertTrue(info.contains("used_memory:"), info);
      assertTrue(keyspace.contains("db0:keys=3,expires=0"), keyspace);
    }
  }

  @Test
  void theFirstInfoAfterNodesHangWaitsOnlyForTheirStatus() {
    startWithKeys(2);
    world.nodes().forEach(node -> node.processRun().pauseUntil(world.time() + 8 * SECOND));
    Answer answer = answer("INFO");
    assertTrue(answer.nanos() < SECOND + AT_ONCE, answer::toString);
    assertTrue(answer.reply().contains("db0:keys=3,"), answer.reply());

    pass(12 * SECOND);
    String info = call("SET d 4; INFO");
    assertTrue(info.contains("db0:keys=4,") && info.contains("age_seconds:0\r\n"), info);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 9})
  void aSlowButHealthyClusterIsCountedExactly(int groups) {
    startWithKeys(groups);
    for (int keys = 4; keys < 8; keys++) {
      check("SET key" + keys + " v", "+OK");
      world.nodes().forEach(node -> delay(node, router(2), 600 * MILLI));
      String info = call(keys % 2 == 0 ? "INFO" : "INFO keyspace");
      assertTrue(info.contains("db0:keys=" + keys + ",") && !info.contains("Stale"), info);
    }
  }
}
