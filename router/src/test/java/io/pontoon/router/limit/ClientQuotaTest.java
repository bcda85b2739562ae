package io.pontoon.router.limit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.Quota;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.metrics.Metrics;
import java.net.InetAddress;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Each connection here is on a loop of its own. */
class ClientQuotaTest {
  private final Metrics metrics = new Metrics(MetricName.Of.ROUTER, "test");
  private Limiter limiter;

  private void limit(Map<String, String> settings) throws StartupException {
    limiter = new Limiter(RouterConfig.read(null, Map.of(), settings), metrics, 0);
  }

  private ClientQuota from(String address) {
    return limiter.forLoop(0).newQuota(InetAddress.ofLiteral(address));
  }

  private ClientQuota of(String user, String address) {
    ClientQuota quota = from(address);
    assertNull(quota.connect(0));
    assertNull(quota.logIn(user, 0));
    return quota;
  }

  private static int admitted(ClientQuota quota) {
    int count = 0;
    while (count < 100 && quota.admit(0, 0)) {
      count++;
    }
    return count;
  }

  @Test
  void nothingIsLimitedUnlessItIsSet() throws StartupException {
    limit(Map.of());
    assertFalse(limiter.forLoop(0).hasQuotas());
  }

  @Test
  void aUserHasOneBucketOnAllLoopsAndAfterConnectingAgain() throws StartupException {
    limit(Map.of("limit.user.commands", "10"));
    ClientQuota first = of("alice", "10.0.0.1");
    assertTrue(first.admit(0, 0));
    first.close();
    assertEquals(9, admitted(of("alice", "10.0.0.2")));
    assertEquals(10, admitted(of("bob", "10.0.0.1")));
    assertEquals(2, metrics.count(MetricName.LIMITS_REACHED, "user,commands"));
  }

  @Test
  void whatTheAddressRefusesCostsTheUserNothing() throws StartupException {
    limit(Map.of("limit.user.commands", "10", "limit.address.commands", "6"));
    assertEquals(6, admitted(of("alice", "10.0.0.1")));
    assertEquals(0, admitted(of("alice", "10.0.0.1")));
    assertEquals(4, admitted(of("alice", "10.0.0.2")));
  }

  @Test
  void theFirstOverrideThatFitsHolds() throws StartupException {
    limit(
        Map.of(
            "limit.address.commands",
            "5",
            "limit.overrides",
            "address:10.0.0.7 commands=0, address:10.0.0.0/29 commands=8, user:bob commands=2"));
    assertEquals(100, admitted(of("alice", "10.0.0.7")));
    assertEquals(8, admitted(of("alice", "10.0.0.6")));
    assertEquals(8, admitted(of("alice", "10.0.0.5")), "each address of a network for itself");
    assertEquals(5, admitted(of("alice", "10.0.0.8")));
    assertEquals(5, admitted(of("alice", "::1")));
    assertEquals(2, admitted(of("bob", "10.0.0.7")));
  }

  @Test
  void aRefusedLoginChangesNothing() throws StartupException {
    limit(Map.of("limit.user.connections", "1"));
    ClientQuota alice = of("alice", "10.0.0.1");
    ClientQuota bob = of("bob", "10.0.0.1");
    assertNull(alice.logIn("alice", 0));
    assertEquals("ERR max number of clients reached for user 'alice'", bob.logIn("alice", 0));
    assertNotNull(from("10.0.0.1").logIn("bob", 0));
    alice.close();
    assertNull(alice.logIn("carol", 0), "a password is checked, and the client has left meanwhile");
    assertNull(bob.logIn("alice", 0));
    of("bob", "10.0.0.1");
    of("carol", "10.0.0.1");
  }

  @Test
  void whoHasTheMostUnreadIsBlamed() throws StartupException {
    limit(Map.of("limit.user.output", "1000"));
    ClientQuota small = of("alice", "10.0.0.1");
    ClientQuota large = of("alice", "10.0.0.2");
    assertNull(large.checkOutput(900));
    assertNull(small.checkOutput(200));
    assertNotNull(large.checkOutput(900));
    assertNull(small.checkOutput(200));
  }

  @Test
  void theTableIsBoundedAndForgetsNobodyWhoIsConnected() {
    Accounts accounts = new Accounts(RouterConfig.defaults());
    Quota one = new Quota(0, 0, 1, 0, 0, 0);
    Account stays = accounts.join(Scope.ADDRESS, "stays", one, 0);
    for (int i = 0; i < 2 * Accounts.IDLE_MAX; i++) {
      accounts.leave(accounts.join(Scope.ADDRESS, "passes" + i, one, 0));
    }
    assertEquals(Accounts.IDLE_MAX + 1, accounts.size());
    assertSame(stays, accounts.join(Scope.ADDRESS, "stays", Quota.NONE, 0));
  }
}
