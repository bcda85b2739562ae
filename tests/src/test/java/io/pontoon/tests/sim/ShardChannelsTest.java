package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.message.ChannelKind;
import io.pontoon.node.meta.MapChange;
import io.pontoon.tests.harness.TestSeed;
import io.pontoon.tests.sim.base.PendingCommand;
import io.pontoon.tests.sim.base.Reply;
import io.pontoon.tests.sim.base.SimRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Shard channels live in the groups of their slots, and move with them. */
@Tag("integration")
final class ShardChannelsTest extends Scenario {
  private static final String DISCONNECTED = "disconnected";

  private final List<String> received = new ArrayList<>();

  private void subscribe(String channels) {
    subscribe("SSUBSCRIBE", channels);
  }

  private void subscribe(String command, String channels) {
    Work listener =
        new Work() {
          @Override
          public SimProcess server(SimWorld in, SimRandom random) {
            return router(1);
          }

          @Override
          public List<PendingCommand> batch(SimClient client, int count) {
            return List.of();
          }

          @Override
          public void disconnected(boolean byServer) {
            received.add(DISCONNECTED);
          }

          @Override
          public boolean takesPush(Reply value) {
            if (value.kind() != '>') {
              return false;
            }
            List<Reply> parts = value.elements();
            if (parts.getFirst().text().endsWith("message")) {
              received.add(parts.getLast().text());
              return true;
            }
            return !channels.endsWith(parts.get(1).text());
          }
        };
    SimClient client = new SimClient(world, 99, listener, 0, SECOND);
    client.rest();
    var reply = ask(client, router(1), "HELLO 3; " + command + " " + channels, null, false);
    await("the subscription", () -> reply.get() != null);
  }

  private void expect(String... messages) {
    await("the messages", () -> received.size() >= messages.length);
    assertEquals(List.of(messages), received);
    received.clear();
  }

  @Test
  void theyDependOnlyOnTheirOwnGroup() {
    start(TestSeed.VALUE, 3, config -> config.with(NodeConfig.CLUSTER_REPLICAS, 1));
    int first = world.watch().map().slots().of(ChannelKind.SLOT);
    SimNode avoided = leader(first);
    int[] others = IntStream.rangeClosed(1, 3).filter(group -> group != first).toArray();
    String one = key(others[0]);
    String two = key(others[1]);
    subscribe(one + " " + two);
    check("PUBSUB SHARDNUMSUB " + two + " nobody", "[$" + two + ", :1, $nobody, :0]");
    check("PUBSUB SHARDCHANNELS " + one, "[$" + one + "]");
    for (String key : List.of(one, two, key(first))) {
      check("EVAL return(redis.call('spublish',ARGV[1],'script')) 1 " + key + " " + one, ":1");
      check("MULTI; SET " + key + " 1; SPUBLISH " + one + " multi; EXEC", "[+OK, :1]");
      expect("script", "multi");
    }

    world.nemesis().request(new MapChange.Depart(slotOf(one), others[0], others[1]));
    await("the move", () -> groupOf(one) == others[1]);
    assertNotEquals(avoided, leader(others[1]));
    pass(SECOND);
    avoided.downFor(3_600 * SECOND);
    avoided.die(SimProcess.End.KILLED);
    check("SPUBLISH " + one + " moved", ":1");
    expect("moved");
    subscribe(two);
    check("SPUBLISH " + two + " both", ":2");
    expect("both", "both");
  }

  /**
   * The channels move to the pipeline's group, but the router's cluster map does not show that yet.
   * So the router expects to publish the second message itself, while the group publishes it
   * directly.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "SET %s 1; PUBLISH news a; MULTI; SET %s 2; PUBLISH news b; EXEC",
        "SET %s 1; PUBLISH news a; EVAL redis.call('publish','news','b') 1 %s",
        "MULTI; SET %s 1; PUBLISH news a; EXEC; EVAL redis.call('publish','news','b') 1 %s",
        "MULTI; PUBLISH news a; EVAL redis.call('publish','news','b') 1 %s; EXEC"
      })
  void messagesKeepTheirOrderWhenTheChannelsMoveToTheGroupOfARun(String publishing) {
    start(1, 3, config -> config);
    int from = groupOf("");
    int to = from % 3 + 1;
    String key = key(to);
    subscribe("SUBSCRIBE", "news");
    String line = publishing.replace("%s", key);
    SimClient client = client();
    send(client, router(2), line);
    expect("a", "b");

    world.nodes().forEach(node -> delay(node, router(2), 250 * MILLI));
    world.nemesis().request(new MapChange.Depart(0, from, to));
    await("the move", () -> groupOf("") == to);
    send(client, router(2), line);

    expect("a", "b");
  }

  /**
   * The transaction runs in a group that does not own slot 0. In that case the router publishes the
   * transaction's message, and does so only after the transaction has finished.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "MULTI; SET %s 1; SPUBLISH %s a; EXEC; SPUBLISH %s b",
        "MULTI; SET %s 1; SPUBLISH %s a; EXEC; EVAL redis.call('spublish',KEYS[1],'b') 1 %s",
        "MULTI; SPUBLISH %s a; EVAL redis.call('spublish',KEYS[1],'b') 1 %s; EXEC"
      })
  void aTransactionsShardMessageIsNotOvertakenInItsOwnGroup(String publishing) {
    start(1, 3, config -> config);
    String channel = key(groupOf("") % 3 + 1);
    subscribe(channel);
    SimClient client = client();
    client.depth(Integer.MAX_VALUE);

    for (int round = 0; round < 3; round++) {
      send(client, router(2), publishing.replace("%s", channel));
      expect("a", "b");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {6, 7, 8, 9})
  void aTransactionsShardMessagesKeepTheirOrderWhenSlotZeroLeavesTheirGroup(int version) {
    start(1, config -> config.with(NodeConfig.CLUSTER_VERSION, version));
    int home = groupOf("");
    String channel = key(home);
    subscribe(channel);
    String line =
        "MULTI; SPUBLISH %s a; EVAL redis.call('spublish',KEYS[1],'b') 1 %s; EXEC"
            .formatted(channel, channel);
    SimClient client = client();
    client.depth(Integer.MAX_VALUE);

    world.nemesis().request(new MapChange.Depart(0, home, home % 2 + 1));
    int rounds = 50;
    for (int round = 0; round < rounds; round++) {
      send(client, router(2), line);
      pass(MILLI);
    }

    expect("ab".repeat(rounds).split(""));
    assertNotEquals(home, groupOf(""));
  }

  @ParameterizedTest
  @ValueSource(ints = {7, 8, 9})
  void theOnlyGroupPostsATransactionsShardMessagesWithoutItsRouter(int version) {
    start(1, 1, config -> config.with(NodeConfig.CLUSTER_VERSION, version));
    subscribe("c");
    String line = "MULTI; SPUBLISH c a; EVAL redis.call('spublish',KEYS[1],'b') 1 c; EXEC";
    SimClient client = client();
    var first = ask(client, router(2), line, null, false);
    await("the router's session", () -> first.get() != null);
    expect("a", "b");

    world.nodes().forEach(node -> delay(node, router(2), SECOND));
    send(client, router(2), line);
    pass(SECOND / 2);

    assertEquals(List.of("a", "b"), received);
  }

  @Test
  void aTransactionsManyMessagesPrecedeTheNextCommands() {
    start(1);
    subscribe("SUBSCRIBE", "news");
    SimClient client = client();
    client.depth(Integer.MAX_VALUE);
    String many =
        "MULTI; SET " + key(groupOf("") % 2 + 1) + " 1; " + "PUBLISH news a; ".repeat(300);

    send(client, router(2), many + "EXEC; PUBLISH news b");

    expect(("a".repeat(300) + "b").split(""));
  }

  /**
   * The reservation takes long enough for the router to learn that the channels have moved to
   * another group.
   */
  @Test
  void messagesKeepTheirOrderWhenTheChannelsMoveDuringAReservation() {
    start(1, 3, config -> config.with(NodeConfig.LANES, 3));
    int from = groupOf("");
    int first = from % 3 + 1;
    int second = first % 3 + 1;
    subscribe("SUBSCRIBE", "news");
    String transaction = "MULTI; SET %s 1; PUBLISH news %s; EXEC";
    String line =
        transaction.formatted(key(first), "a") + "; " + transaction.formatted(key(second), "b");
    SimClient client = client();
    client.depth(Integer.MAX_VALUE);
    send(client, router(2), line);
    expect("a", "b");

    world.nodes().forEach(node -> delay(router(2), node, 250 * MILLI));
    send(client, router(2), line);
    world.nemesis().request(new MapChange.Depart(0, from, second));

    expect("a", "b");
  }

  /**
   * A group keeps a mailbox of messages for each router, and drops a mailbox that is not read. When
   * slot 0 moves, the router starts to read its mailbox in the new group. It must also keep reading
   * in the old group, which still has the shard channel.
   */
  @Test
  void aShardSubscriberOutlivesMovesOfOtherSlots() {
    start(1);
    int home = groupOf("");
    int other = home % 2 + 1;
    String channel = key(home);
    subscribe(channel);
    world.nemesis().request(new MapChange.Depart(0, home, other));
    pass(40 * SECOND);
    world.nemesis().request(new MapChange.Depart(0, other, home));
    pass(3 * SECOND);

    check("SPUBLISH " + channel + " a", ":1");
    expect("a");
  }

  /**
   * Keyspace events are off when the client subscribes, so the router confirms the subscription
   * although it cannot reach one group. Events are then turned on, and the client could miss those
   * of that group.
   */
  @Test
  void eventsThatAGroupMayMissCloseTheConnection() {
    start(1, 3, config -> config.with(NodeConfig.CLUSTER_REPLICAS, 1));
    int silent =
        IntStream.rangeClosed(1, 3)
            .filter(group -> leader(group) != leader(groupOf("")) && leader(group) != leader(0))
            .findFirst()
            .orElseThrow();
    separate(router(1), leader(silent));
    subscribe("SUBSCRIBE", "__keyevent@0__:set");

    ask(router(2), "CONFIG SET notify-keyspace-events E$", "+OK");
    judge();
    ask(router(2), "SET " + key(silent) + " v", "+OK");
    judge();
    world.network().heal();

    expect(DISCONNECTED);
  }
}
