package io.pontoon.tests.sim;

import org.junit.jupiter.api.Test;

/** Clients of a router that has no map yet. */
class RouterStartTest extends Scenario {
  private SimRouter routerWithoutMap() {
    start(1);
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
}
