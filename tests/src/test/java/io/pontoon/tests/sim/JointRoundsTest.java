package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.PlacementConfig;
import io.pontoon.common.config.choice.LeaderPlacement;
import io.pontoon.node.meta.MapChange;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests pipelines whose groups are all led by one lane. The router sends their reservations and
 * batches in one message, a joint round.
 */
@Tag("integration")
final class JointRoundsTest extends Scenario {
  private String first;
  private String second;
  private String third;
  private SimNode home;
  private SimClient client;

  /**
   * Starts the cluster and sends a first pipeline, whose separate round of reservations opens the
   * router's sessions.
   */
  private void startPacked() {
    startPacked(3_600_000);
  }

  private void startPacked(int sessionMillis) {
    start(
        1,
        3,
        config ->
            config
                .with(NodeConfig.SESSION_EXPIRY, sessionMillis)
                .with(PlacementConfig.LEADERS, LeaderPlacement.AUTO)
                .with(NodeConfig.LANES, 1)
                .with(NodeConfig.RAFT_INFLIGHT_MAX, 1)
                .with(NodeConfig.RAFT_BATCH_INTERVAL, 0));
    home = leader(1);
    await("packed leaders", () -> leader(2) == home && leader(3) == home);
    first = key(1);
    second = key(2);
    third = key(3);
    client = client();
    for (int i = 0; i < 2; i++) {
      awaitAll(pipeline("SET %s 0; SET %s 0; SET %s 0".formatted(first, second, third)));
    }
  }

  private List<Supplier<String>> pipeline(String line) {
    return send(client, router(1), line);
  }

  private List<String> awaitAll(List<Supplier<String>> replies) {
    await("all replies", () -> replies.getLast().get() != null);
    return replies.stream().map(Supplier::get).toList();
  }

  private void separateLeaderOf(int group) {
    SimNode other = world.nodes().stream().filter(node -> node != home).findFirst().orElseThrow();
    world.nemesis().request(new MapChange.ManualLead(group, other.id()));
    await("another leader", () -> world.watch().leaderOf(group) == other);
  }

  @Test
  void aRunIsExecutedBeforeTheRouterHearsFromTheLeader() {
    startPacked();
    delay(home, router(1), 400 * MILLI);

    List<Supplier<String>> replies = pipeline("INCR " + first + "; INCR " + second);
    pass(100 * MILLI);

    check("MGET " + first + " " + second, "[$1, $1]");
    assertNull(replies.getFirst().get());
    assertEquals(List.of(":1", ":1"), awaitAll(replies));
  }

  /**
   * One group gets a new leader, and the router learns of it while its joint round is still in
   * flight to the old leader.
   */
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aRunKeepsItsOrderWhenLeadershipSeparates(int leaving) {
    startPacked();
    delay(router(1), home, 450 * MILLI);
    List<Supplier<String>> replies = pipeline("INCR " + first + "; INCR " + second);
    pass(10 * MILLI);

    separateLeaderOf(leaving);

    await("the later write", () -> call("GET " + second).equals("$1"));
    check("GET " + first, "$1");
    assertEquals(List.of(":1", ":1"), awaitAll(replies));
  }

  @Test
  void aRunBehindARefusedOneIsRefusedToo() {
    checkRunBehindRefusedOne();
  }

  void checkRunBehindRefusedOne() {
    startPacked();
    SimClient other = client();
    awaitAll(send(other, router(1), "PING"));
    delay(router(1), home, 450 * MILLI);
    pipeline("INCR " + key(1) + "; INCR " + third);
    pass(10 * MILLI);
    List<Supplier<String>> later = send(other, router(1), "INCR " + first + "; INCR " + second);
    pass(10 * MILLI);
    separateLeaderOf(3);
    delay(home, router(1), 450 * MILLI);

    // The refused round leaves a gap in group 1's sequence numbers. The later pipeline must not
    // overtake the missing batch.
    await("the later run", () -> call("GET " + second).equals("$1"));

    check("GET " + first, "$1");
    assertEquals(List.of(":1", ":1"), awaitAll(later));
  }

  @Test
  void aRunBehindOneWhoseSessionHasExpiredKeepsItsOrder() {
    startPacked(1_000);
    pass(3 * SECOND);
    String earlier = key(1);
    String later = key(2);
    check("SET " + earlier + " 0", "+OK");
    world.nodes().stream()
        .filter(node -> node != home)
        .forEach(node -> delay(node, home, 80 * MILLI));
    pipeline("INCR " + first + "; INCR " + second);
    pass(25 * MILLI);
    List<Supplier<String>> replies =
        send(client(), router(1), "INCR " + earlier + "; INCR " + later);
    pass(40 * MILLI);
    delay(router(1), home, 400 * MILLI);

    await("the later write", () -> call("GET " + later).equals("$1"));

    check("GET " + earlier, "$1");
    assertEquals(List.of(":1", ":1"), awaitAll(replies));
  }

  /**
   * Only the second group's entry reaches the followers, because the first group may send no
   * further Append until its previous one is answered.
   */
  @Test
  void eachCommandRunsOnceIfOnlySomeEntriesWereReplicated() {
    startPacked();
    world.nodes().stream()
        .filter(node -> node != home)
        .forEach(node -> delay(node, home, 10 * SECOND));
    ask(router(2), "SET " + key(1) + " v", null);
    pass(10 * MILLI);
    long[] before = {lastIndexOfFollowers(1), lastIndexOfFollowers(2)};
    List<Supplier<String>> replies = pipeline("INCR " + first + "; INCR " + second);
    await("the second entry", () -> lastIndexOfFollowers(2) > before[1]);
    assertEquals(before[0], lastIndexOfFollowers(1));

    home.die(SimProcess.End.KILLED);

    assertEquals(List.of(":1", ":1"), awaitAll(replies));
    check("MGET " + first + " " + second, "[$1, $1]");
  }

  /**
   * Another router changes the keys while the reads are in flight. A snapshot read over several
   * lanes would notice the change and be repeated. These reads go to a single lane, and must take
   * only one round trip.
   */
  @ParameterizedTest
  @ValueSource(strings = {"MGET %s %s", "GET %s; GET %s", "MGET %1$s %2$s; MGET %2$s %1$s"})
  void readsOfOneLaneAreNotRepeatedAfterAChange(String line) {
    startPacked();
    awaitAll(pipeline(line.formatted(first, second)));
    delay(router(1), home, 200 * MILLI);
    List<Supplier<String>> replies = pipeline(line.formatted(first, second));
    pass(10 * MILLI);
    ask(router(2), "MSET " + first + " 1 " + second + " 1", "+OK");
    pass(290 * MILLI);
    String expected = line.startsWith("GET") ? "$1" : "[$1, $1]";
    replies.forEach(reply -> assertEquals(expected, reply.get()));
  }

  /**
   * An MSET precedes the pipeline in the first group's log. That group cannot replicate either
   * entry until its previous Append is answered. So the second group applies its part of the
   * pipeline before the first group applies the MSET.
   */
  @Test
  void aReadThatSeesARunSeesTheWritesThatTheRunFollows() {
    startPacked();
    String other = key(1);
    check("MGET " + other + " " + second, "[$null, $0]");
    List<SimNode> followers = world.nodes().stream().filter(node -> node != home).toList();
    followers.forEach(node -> delay(node, home, 100 * MILLI));
    ask(router(1), "SET " + key(1) + " v", "+OK");
    pass(10 * MILLI);
    ask(router(2), "MSET " + other + " 1 " + first + " 1", "+OK");
    pass(10 * MILLI);
    List<Supplier<String>> replies = pipeline("INCR " + first + "; INCR " + second);
    pass(70 * MILLI);
    followers.forEach(node -> delay(home, node, 100 * MILLI));
    pass(30 * MILLI);
    check("GET " + second, "$1");
    assertNull(replies.getFirst().get());
    check("GET " + other, "$1");
    assertEquals(List.of(":2", ":1"), awaitAll(replies));
  }

  private long lastIndexOfFollowers(int group) {
    return world.watch().replicasOf(group).stream()
        .filter(replica -> !replica.leads())
        .mapToLong(replica -> replica.lastIndex())
        .max()
        .orElseThrow();
  }
}
