package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.AuthConfig;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Clients of a router that has no map yet. */
class RouterStartTest extends Scenario {
  private SimRouter routerWithoutMap() {
    start(1);
    return restartWithoutMap();
  }

  private void startWithUsers() {
    List<String> users =
        List.of("app on >secret ~* &* +@all", "reader on >secret ~* +get", "default off");
    routerSettings = config -> config.with(AuthConfig.USER, users);
    start(1);
    pass(3 * SECOND);
  }

  private String reply(SimClient client, SimRouter router, String line) {
    Supplier<String> reply = ask(client, router, line, null, false);
    await("a reply to " + line, () -> reply.get() != null);
    return reply.get();
  }

  private void assertStarts(String expected, String reply) {
    assertTrue(reply.startsWith(expected), reply);
  }

  private SimRouter restartWithoutMap() {
    SimRouter router = router(1);
    world.nodes().forEach(node -> separate(router, node));
    router.die(SimProcess.End.KILLED);
    router.start();
    pass(SECOND);
    return router;
  }

  @Test
  void aTransactionThatIsDiscardedBeforeTheMapHasComeIsOver() {
    SimRouter router = routerWithoutMap();
    SimClient client = client();
    ask(client, router, "MULTI; SET k v; DISCARD", "+OK", false);
    judge();

    world.network().heal();
    pass(3 * SECOND);
    ask(client, router, "EXISTS k", ":0", true);
    judge();
  }

  @Test
  void aTransactionThatBeginsBeforeTheMapHasComeStaysOne() {
    SimRouter router = routerWithoutMap();
    SimClient client = client();
    ask(client, router, "MULTI", "+OK", false);
    judge();

    world.network().heal();
    pass(3 * SECOND);
    ask(client, router, "SET k v; DISCARD", "+OK", true);
    judge();
    check("EXISTS k", ":0");
  }

  @Test
  void aUserOfTheStartValuesConnectsDuringAnOutageAndWorksAfterIt() {
    startWithUsers();
    SimRouter router = restartWithoutMap();
    SimClient client = client();
    assertStarts("-LOADING", reply(client, router, "INFO server"));
    assertEquals("+OK", reply(client, router, "AUTH app secret"));
    assertEquals("+OK", reply(client, router, "CLIENT SETNAME worker; SELECT 1"));
    assertTrue(reply(client, router, "INFO server").contains("redis_version"));
    assertStarts("-LOADING", reply(client, router, "SET k v"));
    assertStarts("-LOADING", reply(client, router, "PING"));

    world.network().heal();
    pass(3 * SECOND);
    assertEquals("+OK", reply(client, router, "SET k v"));
    assertTrue(reply(client, router, "ACL WHOAMI").contains("app"));
    check("AUTH app secret; SELECT 1; EXISTS k", ":1");
  }

  @Test
  void aCommandBehindAnEarlyLoginWaitsForAMapThatComesInTime() {
    startWithUsers();
    SimRouter router = restartWithoutMap();
    SimClient client = client();
    assertEquals("+OK", reply(client, router, "AUTH app secret"));
    ask(client, router, "SET k v", "+OK", true);
    world.network().heal();
    judge();
  }

  @Test
  void aLoginOfAUserThatOnlyTheClusterKnowsWaitsForTheEndOfAnOutage() {
    start(1);
    check("ACL SETUSER app on >secret ~* +@all", "+OK");
    SimRouter router = restartWithoutMap();
    Supplier<String> right = ask(client(), router, "AUTH app secret", null, false);
    Supplier<String> wrong = ask(client(), router, "AUTH app guess", null, false);
    pass(40 * SECOND);
    assertNull(right.get());

    world.network().heal();
    await("both replies", () -> right.get() != null && wrong.get() != null);
    assertEquals("+OK", right.get());
    assertStarts("-WRONGPASS", wrong.get());
  }

  @Test
  void aLoginIsNotRefusedByTheMapOfANodeThatHasMissedItsUser() {
    start(1);
    List<SimNode> nodes = world.nodes();
    nodes.forEach(node -> node.downFor(3_600 * SECOND));
    nodes.getLast().die(SimProcess.End.KILLED);
    check("ACL SETUSER app on >secret ~* +@all", "+OK");
    pass(SECOND);
    nodes.subList(0, 2).forEach(node -> node.die(SimProcess.End.KILLED));
    router(1).die(SimProcess.End.KILLED);
    router(1).start();
    nodes.getLast().start();
    pass(3 * SECOND);
    Supplier<String> right = ask(client(), router(1), "AUTH app secret", null, false);
    Supplier<String> wrong = ask(client(), router(1), "AUTH app guess", null, false);
    pass(20 * SECOND);

    nodes.getFirst().start();
    await("both replies", () -> right.get() != null && wrong.get() != null);
    assertEquals("+OK", right.get());
    assertStarts("-WRONGPASS", wrong.get());
  }

  @Test
  void startValuesAdmitNoWrongPasswordAndNoCommandBeyondTheUsersRules() {
    startWithUsers();
    SimRouter router = restartWithoutMap();
    SimClient client = client();
    for (String login : List.of("AUTH app guess", "AUTH nobody secret")) {
      Supplier<String> refusal = ask(client, router, login, null, false);
      pass(56 * SECOND);
      assertStarts("-CLUSTERDOWN", refusal.get());
    }
    assertStarts("-LOADING", reply(client, router, "INFO server"));
    assertEquals("+OK", reply(client, router, "AUTH reader secret"));
    assertStarts("-NOPERM", reply(client, router, "INFO server"));
    assertStarts("-LOADING", reply(client, router, "AUTH app secret; RESET; INFO server"));

    world.network().heal();
    pass(3 * SECOND);
    assertStarts("-NOAUTH", reply(client, router, "GET k"));
  }

  @Test
  void anEarlyLoginWithAPasswordThatTheClusterHasChangedExecutesNothing() {
    startWithUsers();
    check("AUTH app secret; ACL SETUSER app resetpass >newer", "+OK");
    SimRouter router = restartWithoutMap();
    SimClient client = client();
    assertEquals("+OK", reply(client, router, "AUTH app secret"));
    ask(client, router, "SET k v", null, false);

    world.network().heal();
    await("the connection's end", () -> client.socket() == null);
    check("AUTH app newer; EXISTS k", ":0");
  }
}
