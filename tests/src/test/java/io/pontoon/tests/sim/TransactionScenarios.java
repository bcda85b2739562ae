package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.message.ChannelKind;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import io.pontoon.node.transaction.Transactions.Part;
import io.pontoon.tests.sim.base.SimFailure;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Orders of events in transactions over two groups that random faults bring about too rarely. Each
 * group has one replica, on a node of its own, so that it can be held up alone. In commands {@code
 * <a>} is a key of group 1 and {@code <b>} one of group 2; the seed draws speeds and settings.
 */
public final class TransactionScenarios extends Scenario {
  private static final long MINUTE = 60 * SECOND;

  /** As {@link Reply} shows a nil array. */
  private static final String NIL = "[]";

  /** For so long {@link #holdUp} keeps a part from the second group. */
  private static final long HELD = 3 * SECOND / 2;

  /** Longer than groups remember how a transaction has ended. */
  private static final long FORGOTTEN = 10 * MINUTE + 20 * SECOND;

  private static final Map<String, Consumer<TransactionScenarios>> BY_NAME =
      Map.ofEntries(
          Map.entry("late-refusal", TransactionScenarios::lateRefusal),
          Map.entry("write-behind-shared-lock", TransactionScenarios::writeBehindSharedLock),
          Map.entry("weak-read-meets-lock", TransactionScenarios::weakReadMeetsLock),
          Map.entry("write-between-parts", TransactionScenarios::writeBetweenParts),
          Map.entry("write-between-reads", TransactionScenarios::writeBetweenReads),
          Map.entry("router-dies-between-grants", TransactionScenarios::routerDiesBetweenGrants),
          Map.entry("unheard-grant", TransactionScenarios::unheardGrant),
          Map.entry("late-question", TransactionScenarios::lateQuestion),
          Map.entry("long-outage", TransactionScenarios::longOutage),
          Map.entry("late-second-part", TransactionScenarios::lateSecondPart),
          Map.entry("crossing-parts", TransactionScenarios::crossingParts),
          Map.entry("slot-leaves", TransactionScenarios::slotLeaves),
          Map.entry("held-key-expires", TransactionScenarios::heldKeyExpires),
          Map.entry("shared-key-expires", TransactionScenarios::sharedKeyExpires),
          Map.entry("tried-key-expires", TransactionScenarios::triedKeyExpires),
          Map.entry("change-while-exec-waits", TransactionScenarios::changeWhileExecWaits),
          Map.entry("watched-keys-split", TransactionScenarios::watchedKeysSplit),
          Map.entry("lost-late-reply", TransactionScenarios::lostLateReply),
          Map.entry("two-consumers", TransactionScenarios::twoConsumers),
          Map.entry("script-meets-lock", TransactionScenarios::scriptMeetsLock),
          Map.entry("script-meets-frozen-slot", TransactionScenarios::scriptMeetsFrozenSlot),
          Map.entry("killed-long-script", TransactionScenarios::killedLongScript),
          Map.entry("stopped-script-publishes", TransactionScenarios::stoppedScriptPublishes));

  private String first;
  private String second;

  private TransactionScenarios() {}

  /**
   * Plays one scenario; returns null when all was as it should be, else what was seen.
   *
   * @param seconds is not used: a scenario takes its own time
   */
  public static String run(long seed, String name, int seconds) {
    TransactionScenarios scenario = new TransactionScenarios();
    try {
      scenario.begin(seed);
      BY_NAME.get(name).accept(scenario);
      scenario.judge();
      return null;
    } catch (AssertionError | SimFailure failed) {
      return failed.getMessage().lines().findFirst().orElse("");
    } finally {
      scenario.close();
    }
  }

  private void begin(long seed) {
    start(seed, config -> config.with(NodeConfig.CLUSTER_REPLICAS, 1));
    first = key(1);
    second = key(2);
  }

  private String keyed(String line) {
    return line.replace("<a>", first).replace("<b>", second);
  }

  private Supplier<String> send(int router, String line, String expected) {
    return ask(router(router), keyed(line), expected);
  }

  private void expect(String line, String expected) {
    check(keyed(line), expected);
  }

  /** Begins a transaction; returns when the first group has its part, and the second has not. */
  private void holdUp(String line, String expected) {
    delay(router(1), leader(2), HELD);
    send(1, line, expected);
    pass(SECOND / 5);
  }

  /**
   * Both groups grant an MSET, and the router never hears it of the second. Returns the token of
   * its error.
   */
  private String loseGrant() {
    delay(leader(2), router(1), MINUTE);
    Supplier<String> reply = send(1, "MSET <a> new <b> new", null);
    pass(SECOND / 5);
    separate(router(1), leader(2));
    await("the deadline", () -> reply.get() != null);
    assertTrue(reply.get().startsWith("-INDETERMINATE "), reply);
    return reply.get().split(" ")[1];
  }

  private void writeBetweenParts() {
    readAroundWrite("MGET <b> <a>", "[$new, $new]");
  }

  private void writeBetweenReads() {
    readAroundWrite("GET <b>; GET <a>", "$new");
  }

  /** The first group is read before another router's MSET, and the second after it. */
  private void readAroundWrite(String reads, String expected) {
    expect("MSET <a> old <b> old", "+OK");
    send(1, "GET <a>; GET <b>", "$old");
    judge();
    pass(SECOND / 10);
    delay(router(1), leader(2), SECOND / 2);
    send(1, reads, expected);
    pass(SECOND / 10);
    send(2, "MSET <a> new <b> new", "+OK");
  }

  /** The second group refuses long after the first has granted. */
  private void lateRefusal() {
    expect("SET <b> old", "+OK");
    holdUp("MSETNX <a> new <b> new", ":0");
    judge();
    expect("EXISTS <a>", ":0");
  }

  /**
   * A client reads what it has written, though the write had to wait. With per-group order, only
   * the lock's queue keeps the read behind it.
   */
  private void writeBehindSharedLock() {
    holdUp("MULTI; EXISTS <a>; SET <b> new; EXEC", "[:0, +OK]");
    expect("CLIENT ORDER GROUP; SET <a> new; GET <a>", "$new");
  }

  /** Only a read that accepts any committed state gets the value from before a transaction. */
  private void weakReadMeetsLock() {
    expect("SET <a> old", "+OK");
    expect("CONSISTENCY ANY GET <a>", "$old");
    holdUp("MSET <a> new <b> new", "+OK");
    expect("CONSISTENCY ANY GET <a>", "$old");
    expect("CONSISTENCY ANY MAXLAG 1 GET <a>", "$new");
  }

  /** The first group only holds its keys, the second has granted its part. */
  private void routerDiesBetweenGrants() {
    expect("RPUSH <a> x", ":1");
    // The first group's part is older, so that group is the first to resolve the transaction.
    delay(router(1), leader(2), 400 * MILLI);
    send(1, "LMOVE <a> <b> LEFT LEFT", null);
    pass(350 * MILLI);
    delay(router(1), leader(1), MINUTE);
    await("the second grant", () -> parts(2).stream().anyMatch(Part::isGranted));
    assertEquals(List.of(false), parts(1).stream().map(Part::isGranted).toList());
    router(1).die(SimProcess.End.KILLED);
    expect("MULTI; LLEN <a>; LLEN <b>; EXEC", "[:1, :0]");
  }

  private Collection<Part> parts(int group) {
    var machine = (KeyspaceStateMachine) world.watch().replicasOf(group).getFirst().machine();
    return machine.transactions().parts();
  }

  /**
   * The second group commits by itself while the router still waits for its grant. The router's
   * clock runs fast, so that its deadline comes before the first group resolves its part too.
   */
  private void unheardGrant() {
    router(1).rate(1.8);
    loseGrant();
    expect("MGET <a> <b>", "[$new, $new]");
  }

  /** A client asks for a commit that the groups have forgotten. */
  private void lateQuestion() {
    String token = loseGrant();
    router(1).die(SimProcess.End.KILLED);
    pass(FORGOTTEN);
    expect("MGET <a> <b>", "[$new, $new]");
    for (int i = 0; i < 40; i++) {
      expect("SET <a> x; SET <b> x", "+OK"); // a group that rests forgets nothing
      pass(SECOND / 2);
    }
    String outcome = call("CLIENT OUTCOME " + token);
    assertTrue(
        outcome.startsWith("-ERR the outcome of the write has expired"), "the outcome: " + outcome);
  }

  /** A group is out of reach between its grant and the commit, and the router dies. */
  private void longOutage() {
    delay(leader(1), router(1), SECOND / 2);
    send(1, "MSET <a> new <b> new", "+OK");
    pass(SECOND / 4);
    separate(leader(2), router(1));
    separate(leader(2), leader(1));
    judge();
    pass(SECOND);
    router(1).die(SimProcess.End.KILLED);
    pass(MINUTE + MINUTE / 4);
    world.network().heal();
    expect("MGET <a> <b>", "[$new, $new]");
  }

  /**
   * The groups are asked in order, and the second only when it has forgotten that the attempt was
   * given up.
   */
  private void lateSecondPart() {
    holdUp("MSET <a> old <b> old", "+OK");
    send(2, "MSET <a> new <b> new", "+OK");
    pass(SECOND / 2);
    delay(leader(1), router(2), FORGOTTEN + SECOND);
    router(2).rate(0.001); // as in a machine that was suspended: its deadline does not pass
    pass(FORGOTTEN);
    router(2).rate(1);
    for (int i = 0; i < 8; i++) {
      send(2, "SET {<b>}other x", "+OK"); // the router learns how far the log is
    }
    judge();
    expect("MGET <a> <b>", "[$new, $new]");
  }

  /** Two transactions reach the groups in opposite orders. */
  private void crossingParts() {
    holdUp("MSET <a> 1 <b> 1", "+OK");
    send(2, "MSET <a> 2 <b> 2", "+OK");
  }

  /** A slot is to leave while its key is held. */
  private void slotLeaves() {
    holdUp("MSET <a> new <b> new", "+OK");
    move(first);
    judge();
    await("the move", () -> groupOf(first) == 2);
    expect("MGET <a> <b>", "[$new, $new]");
  }

  /** The time of a key runs out between grant and commit. */
  private void heldKeyExpires() {
    expect("SET <a> old PX 500", "+OK");
    holdUp("MULTI; PERSIST <a>; SET <b> new; EXEC", "[:1, +OK]");
    judge();
    expect("GET <a>", "$old");
  }

  /** Who finds a key gone comes after the transaction that has seen it. */
  private void sharedKeyExpires() {
    expect("SET <a> old PX 500", "+OK");
    holdUp("MULTI; GET <a>; SET <b> new; EXEC", "[$old, +OK]");
    pass(SECOND / 2);
    expect("EXISTS <a>", ":0");
    expect("GET <b>", "$new");
  }

  /** A key keeps its expiry when a part is tried and undone. */
  private void triedKeyExpires() {
    expect("SET <a> 1 EX 1000; MULTI; INCR <a>; INCR <b>; EXEC", "[:2, :1]");
    expect("PERSIST <a>", ":1");
  }

  /** A watched key changes when the EXEC is in the log already. */
  private void changeWhileExecWaits() {
    SimClient watcher = client();
    ask(watcher, router(2), keyed("WATCH <a>"), "+OK", false);
    judge();
    holdUp("MSET <a> 1 <b> 1", "+OK");
    ask(watcher, router(2), keyed("MULTI; SET <a> 2; SET <b> 2; EXEC"), NIL, true);
  }

  /** One of the keys of a WATCH moves to another group while the WATCH is in flight. */
  private void watchedKeysSplit() {
    String third = key(1);
    expect("MSET <a> old " + third + " old", "+OK");
    SimClient watcher = client();
    delay(router(1), leader(1), HELD);
    Supplier<String> reply =
        ask(watcher, router(1), keyed("WATCH " + third + " <a>"), "+OK", false);
    pass(100 * MILLI);
    move(first);
    await("the move", () -> groupOf(first) == 2);
    assertNull(reply.get(), "the reply came before the move");
    judge();
    ask(watcher, router(1), keyed("MULTI; SET <a> 1; EXEC"), "[+OK]", true);
  }

  /** A script for the first group that increments {@code <a>} and does not declare it. */
  private String undeclaredIncrement() {
    return "EVAL return(redis.call('incr',ARGV[1])) 1 " + key(1) + " <a>";
  }

  /** A script uses an undeclared key that a transaction holds. */
  private void scriptMeetsLock() {
    String increment = undeclaredIncrement();
    expect(increment, ":1");
    holdUp("MULTI; INCR <a>; INCR <b>; EXEC", "[:2, :1]");
    expect(increment, ":3");
  }

  /** A script uses an undeclared key after its slot was copied, and before the map shows that. */
  private void scriptMeetsFrozenSlot() {
    String increment = undeclaredIncrement();
    expect(increment, ":1");
    KeyspaceStateMachine source =
        (KeyspaceStateMachine) world.watch().replicasOf(1).getFirst().machine();
    int unfrozen = source.slots().table().digest();
    move(first);
    for (long end = world.time() + 10 * SECOND;
        source.slots().table().digest() == unfrozen;
        pass(MILLI / 20)) {
      assertTrue(world.time() < end, "the slot does not freeze");
    }
    delay(leader(2), leader(1), HELD);
    pass(SECOND / 10);
    expect(increment, ":2");
    await("the move", () -> groupOf(first) == 2);
    expect("GET <a>", "$2");
  }

  /** A script publishes in the group that has the channels, and then exceeds every memory limit. */
  private void stoppedScriptPublishes() {
    SimClient subscriber = client();
    ask(subscriber, router(1), "SUBSCRIBE news", "[$subscribe, $news, :1]", false);
    judge();
    String key = key(world.watch().map().slots().of(ChannelKind.SLOT));
    String reply = call("EVAL redis.call('publish','news','x');string.rep('x',2^30) 1 " + key);
    assertTrue(reply.startsWith("-ERR the script was stopped"), reply);
    pass(SECOND);
    ask(subscriber, router(1), "PING", "[$pong, $]", true);
  }

  /** Nothing of a script that runs in slices reaches a reader or a snapshot before its commit. */
  private void killedLongScript() {
    expect("SET <a> 0", "+OK");
    send(1, "CONSISTENCY ANY GET <a>", "$0"); // a replica confirms its first read with the leader
    judge();
    String endless = "while true do for j = 1, 1e4 do end redis.call('incr', KEYS[1]) end";
    send(2, "EVAL " + endless.replace(' ', '\t') + " 1 <a>", null);
    KeyspaceStateMachine machine =
        (KeyspaceStateMachine) world.watch().replicasOf(1).getFirst().machine();
    await("a slice", () -> machine.keyspace().journals().suspendedBytes() > 0);
    world.watch().replicasOf(1).getFirst().snapshots().want();
    send(1, "CONSISTENCY ANY GET <a>", "$0");
    pass(SECOND / 8);
    expect("SCRIPT KILL", "+OK");
    judge();
    expect("GET <a>", "$0");
    pass(SECOND);
    SimNode node = leader(1);
    node.die(SimProcess.End.KILLED);
    node.start();
    expect("GET <a>", "$0");
  }

  /** A node dies while its reply to a client that has waited is on its way. */
  private void lostLateReply() {
    send(1, "BLPOP <a> 0", keyed("[$<a>, $x]"));
    pass(SECOND / 2);
    delay(leader(1), router(1), MINUTE);
    expect("RPUSH <a> x y", ":2");
    leader(1).die(SimProcess.End.KILLED);
    judge();
    expect("LRANGE <a> 0 -1", "[$y]");
  }

  /** Two consumers of one group read streams of both groups at the same time. */
  private void twoConsumers() {
    expect(
        "XGROUP CREATE <a> g $ MKSTREAM; XGROUP CREATE <b> g $ MKSTREAM; XADD <a> 1-1 f v", "$1-1");
    holdUp("XREADGROUP GROUP g one STREAMS <a> <b> > >", keyed("[[$<a>, [[$1-1, [$f, $v]]]]]"));
    expect("XREADGROUP GROUP g other STREAMS <a> <b> > >", NIL);
  }
}
