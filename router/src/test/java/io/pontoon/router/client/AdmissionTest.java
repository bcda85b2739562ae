package io.pontoon.router.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.metrics.MetricName;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What clients see of limits. In replies {@code |} stands for a line's end. */
class AdmissionTest {
  private static final String LIMITED = "-RATELIMITED Rate limited - try again later|";
  private static final byte[] NIL = "*-1\r\n".getBytes(StandardCharsets.US_ASCII);

  private RouterWorld world;

  private FrontClient clientWith(String setting, String value) throws StartupException {
    world = new RouterWorld(RouterConfig.read(null, Map.of(), Map.of(setting, value)), 3);
    return world.client();
  }

  private long reached(String labels) {
    return world.metrics().count(MetricName.LIMITS_REACHED, labels);
  }

  @ParameterizedTest
  @ValueSource(strings = {"user", "address"})
  void aCommandAboveTheRateIsRefusedAndNotExecuted(String who) throws StartupException {
    FrontClient client = clientWith("limit." + who + ".commands", "2");
    assertEquals(":1|:2|" + LIMITED, client.send("INCR n\r\n".repeat(3)).replies());
    assertEquals(LIMITED, world.client().send("INCR n\r\n").replies());
    world.passMillis(500);
    assertEquals(":3|" + LIMITED, client.send("INCR n\r\n".repeat(2)).replies());
    assertEquals(3, reached(who + ",commands"));
  }

  @Test
  void argumentsAndRepliesAreChargedAndAValueAboveTheBurstPasses() throws StartupException {
    FrontClient client = clientWith("limit.user.bytes", "1000");
    assertEquals("+OK|", client.send("SET k " + "x".repeat(2_500) + "\r\n").replies());
    world.pass(1);
    assertEquals(LIMITED, client.send("GET k\r\n").replies());
    world.pass(1);
    assertTrue(client.send("GET k\r\n").replies().startsWith("$2500|"));
    world.pass(1);
    assertEquals(LIMITED, client.send("GET k\r\n").replies());
    assertEquals(2, reached("user,bytes"));
  }

  @Test
  void aRefusedCommandAbortsItsTransaction() throws StartupException {
    FrontClient client = clientWith("limit.user.commands", "2");
    client.send("MULTI\r\nINCR n\r\nINCR n\r\nEXEC\r\n");
    assertEquals(
        "+OK|+QUEUED|" + LIMITED + "-EXECABORT Transaction discarded because of previous errors.|",
        client.replies());
    assertEquals(0, world.carriedOut());
  }

  @Test
  void whatChangesTheMeaningOfLaterCommandsIsSlowedDownAndNotRefused() throws StartupException {
    FrontClient client = clientWith("limit.user.commands", "2");
    client.send("PING\r\nPING\r\nSELECT 1\r\nMULTI\r\nDISCARD\r\n");
    assertEquals("+PONG|+PONG|+OK|", client.replies());
    world.passMillis(499);
    assertEquals("", client.replies());
    world.passMillis(1);
    assertEquals("+OK|", client.replies());
    world.passMillis(500);
    assertEquals("+OK|", client.replies());
  }

  @Test
  void anAddressHasOnlySoManyConnections() throws StartupException {
    FrontClient first = clientWith("limit.address.connections", "1");
    FrontClient second = world.client();
    assertEquals("-ERR max number of clients reached for address unknown|", second.replies());
    assertFalse(second.isOpen());
    first.close();
    assertEquals("+PONG|", world.client().send("PING\r\n").replies());
    assertEquals(1, reached("address,connections"));
    assertEquals(1, world.clients());
  }

  @Test
  void aConnectionCountsForItsUserOnceItHasGreeted() throws StartupException {
    FrontClient first = clientWith("limit.user.connections", "1").send("PING\r\n");
    FrontClient second = world.client();
    assertTrue(second.send("HELLO 2\r\n").replies().startsWith("*"));
    second.send("MULTI\r\nINCR n\r\n");
    assertEquals("-ERR max number of clients reached for user 'default'|", second.replies());
    assertFalse(second.isOpen());
    first.close();
    assertEquals(":1|", world.client().send("INCR n\r\n").replies());
  }

  @Test
  void unreadRepliesOfAllConnectionsCountTogether() throws StartupException {
    FrontClient reader = clientWith("limit.address.output", "100kb");
    reader.send("SET k " + "x".repeat(30_000) + "\r\n");
    FrontClient little = world.client().reading(false).send("GET k\r\n");
    FrontClient much = world.client().reading(false).send("GET k\r\n".repeat(3));
    world.passMillis(200);
    assertFalse(much.isOpen());
    assertTrue(little.isOpen() && reader.isOpen());
    assertEquals(1, reached("address,output"));
    little.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "a b c d e f"})
  void aWaitForKeysEndsAtTheTimeLimit(String keys) throws StartupException {
    FrontClient client = clientWith("limit.user.time", "2s");
    world.internal((group, name, args) ->
        switch (name) {
          case "block" -> new Signal.Blocked(0, null, NIL).reply();
          case "unblock" -> new Signal.Cancelled().reply();
          case "await" -> NIL;
          case "late" -> "*0\r\n".getBytes(StandardCharsets.US_ASCII);
          default -> "*1\r\n+OK\r\n".getBytes(StandardCharsets.US_ASCII);
        });
    client.send("BLPOP " + keys + " 0\r\nPING\r\n");
    world.passMillis(1_900);
    assertEquals("", client.replies());
    world.passMillis(200);
    assertEquals(
        "-TIMEOUT a command of user 'default' may take 2000 ms; not executed|+PONG|",
        client.replies());
    assertEquals(1, reached("user,time"));
  }

  @Test
  void aScriptEndsAtTheTimeLimit() throws StartupException {
    FrontClient client = clientWith("limit.user.time", "50ms");
    world.internal((group, name, args) -> "+OK\r\n".getBytes(StandardCharsets.US_ASCII));
    world.creep(1_000_000);
    client.send("EVAL 'while true do end' 0\r\n");
    world.pass(1);
    assertEquals(
        "-TIMEOUT a command of user 'default' may take 50 ms; not executed|", client.replies());
    assertEquals(1, reached("user,time"));
  }

  @Test
  void ratelimitTellsTheCallersState() throws StartupException {
    FrontClient client = clientWith("limit.user.commands", "3");
    world.answering(false);
    world.client().send("INCR n\r\nINCR n\r\nGET n\r\nPING\r\n");
    assertEquals(
        "*10|backpressure_level|0.000|queue_delay_us|:0|"
            + "queue_depths|*4|pending_writes|:2|pending_commands|:3|"
            + "rate_limiter|*30|type|token_bucket|name|default|rate|:3|burst|:3|tokens|:-1|"
            + "bytes_rate|:0|bytes_burst|:0|bytes_tokens|:0|"
            + "total_requests|:5|allowed|:4|rejected|:1|rejection_rate|0.200|"
            + "connections|:2|connections_max|:0|unread_bytes|:0|address_limiter|$-1|",
        client.send("RATELIMIT\r\n").replies().replaceAll("\\$[0-9]+\\|", ""));
  }

  /** How many commands of a long pipeline the router has taken while no group answers. */
  private long takenOfAPipeline(FrontClient greedy) {
    greedy.send("SET k v\r\n".repeat(2_000)).replies();
    world.answering(false);
    greedy.send("SET k v\r\n".repeat(2_000));
    String state = world.client().send("RATELIMIT\r\n").replies();
    world.answering(true);
    assertEquals("+OK|".repeat(2_000), greedy.replies());
    return Long.parseLong(state.replaceAll(".*pending_writes\\|:([0-9]+).*", "$1"));
  }

  @Test
  void aLongPipelineYieldsWhileAnotherClientSendsCommands() throws StartupException {
    FrontClient greedy = clientWith("limit.fair-pipelines", "on");
    greedy.send("SET k v\r\n".repeat(2_000)).replies();
    world.pass(60);
    assertEquals(2_000, takenOfAPipeline(greedy));
    world.client().send("GET k\r\n");
    assertTrue(takenOfAPipeline(greedy) <= 64);
    world.pass(60);
    assertEquals(2_000, takenOfAPipeline(greedy));
  }

  @Test
  void underOverloadWhoHasManyConnectionsWaitingIsRefused() throws StartupException {
    FrontClient slow = clientWith("limit.queue-delay", "100ms");
    for (int i = 0; i < 11; i++) {
      world.answering(false);
      slow.send("GET k\r\n");
      world.passMillis(200);
      world.answering(true);
    }
    world.answering(false);
    List<FrontClient> many = new ArrayList<>();
    for (int i = 0; i < 17; i++) {
      many.add(world.client().send("INCR n\r\nINCR n\r\n"));
    }
    assertTrue(many.getLast().replies().startsWith("-BUSY the cluster is overloaded"));
    world.answering(true);
    assertEquals(":33|", many.getLast().send("INCR n\r\n").replies());
    assertEquals(2, world.metrics().count(MetricName.COMMANDS_SHED, ""));
  }

  @Test
  void aFloodOfDeferredCommandsIsResentInTurnAndShedsNobody() throws StartupException {
    FrontClient light = clientWith("limit.queue-delay", "1s");
    world.slowCommandsPerBatch(4);
    world.answering(false);
    List<FrontClient> flood = new ArrayList<>();
    for (int i = 0; i < 400; i++) {
      flood.add(world.client().send("SUNIONSTORE n n\r\n"));
    }
    for (int round = 0; round < 200; round++) {
      light.send("SET k v\r\n");
      world.passMillis(50);
      world.answerOnce();
    }
    assertEquals("+OK|".repeat(200), light.replies());
    assertEquals(400, flood.stream().map(FrontClient::replies).distinct().count());
    world.answering(true);
    assertEquals(":401|", light.send("INCR n\r\n").replies());
    assertTrue(world.carriedOut() < 200 + 3 * 400, world.carriedOut() + " commands were sent");
  }

  @Test
  void whenHundredsRunIntoTheirDeadlineThatIsOverloadToo() throws StartupException {
    clientWith("limit.queue-delay", "1s");
    world.answering(false);
    List<FrontClient> many = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      many.add(world.client().send("INCR n\r\n"));
    }
    for (int i = 0; i < 55; i++) {
      world.passMillis(100);
    }
    for (FrontClient each : many) {
      String reply = each.replies();
      assertTrue(
          reply.contains("within the deadline") || reply.startsWith("-INDETERMINATE"), reply);
      each.send("INCR n\r\n");
    }
    assertEquals(300 - 16, world.metrics().count(MetricName.COMMANDS_SHED, ""));
  }
}
