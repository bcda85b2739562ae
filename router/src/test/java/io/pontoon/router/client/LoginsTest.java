package io.pontoon.router.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.acl.AclException;
import io.pontoon.common.config.AuthConfig;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.config.choice.Switch;
import io.pontoon.router.auth.StartValues;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class LoginsTest {
  private static final String ELSEWHERE = "192.0.2.7";
  private static final RouterConfig WITH_PASSWORD =
      RouterConfig.defaults().with(AuthConfig.REQUIREPASS, "secret");

  @Test
  void withoutAPasswordOnlyLoopbackIsServed() {
    RouterWorld world = new RouterWorld();
    assertEquals("+PONG|", world.client("127.0.0.2").send("PING\r\n").replies());
    String told = world.client(ELSEWHERE).send("SET k v\r\n").replies();
    assertTrue(told.matches("-DENIED [^|]*protected mode[^|]*\\|"), told);
    assertEquals(0, world.carriedOut());
  }

  @Test
  void aPasswordOrTheSettingEndsProtectedMode() {
    RouterConfig off = RouterConfig.defaults().with(AuthConfig.PROTECTED_MODE, Switch.OFF);
    assertEquals("+PONG|", new RouterWorld(off).client(ELSEWHERE).send("PING\r\n").replies());
    FrontClient client = new RouterWorld(WITH_PASSWORD).client(ELSEWHERE);
    assertEquals("+OK|+PONG|", client.send("AUTH secret\r\nPING\r\n").replies());
  }

  /** The node of this world never answers a change of users. */
  @Test
  void startValuesHoldBeforeTheMetaGroupHasThem() {
    FrontClient client = new RouterWorld(WITH_PASSWORD).client();
    assertEquals("-NOAUTH Authentication required.|", client.send("SET k v\r\n").replies());
  }

  @Test
  void whoHasNotLoggedInAndDoesNotReadIsDisconnected() {
    FrontClient client = new RouterWorld(WITH_PASSWORD).client().reading(false);
    for (int i = 0; i < 20; i++) {
      client.send("PING\r\n".repeat(10_000));
    }
    assertFalse(client.isOpen());
  }

  @Test
  void guessesAreSlowedForTheirHostAndForNoOther() {
    RouterWorld world = new RouterWorld(WITH_PASSWORD);
    FrontClient guesser = world.client(ELSEWHERE).send("AUTH guess\r\n".repeat(1_000));
    world.pass(60);
    long answered = guesser.replies().chars().filter(letter -> letter == '|').count();
    assertTrue(answered > 50 && answered < 110, answered + " guesses in a minute");

    assertEquals("+OK|", world.client().send("AUTH secret\r\n").replies());
    FrontClient right = world.client(ELSEWHERE).send("AUTH secret\r\n");
    assertEquals("", right.replies());
    world.pass(1);
    assertEquals("+OK|", right.replies());
  }

  @Test
  void anUnknownUserIsRefusedAsLateAsAWrongPassword() {
    RouterWorld world = new RouterWorld(WITH_PASSWORD);
    world.pass(2); // A new router also delays refusals until its map is certain to be current.
    FrontClient unknown = world.client().send("AUTH nobody guess\r\n");
    FrontClient known = world.client().send("AUTH default guess\r\n");
    world.passMillis(99);
    assertEquals("", unknown.replies() + known.replies());
    world.passMillis(2);
    String told = unknown.replies();
    assertFalse(told.isEmpty());
    assertEquals(told, known.replies());
  }

  @Test
  void aStartValueWithAnEmptyPasswordIsRejected() {
    RouterConfig config = RouterConfig.defaults().with(AuthConfig.USER, List.of("ann on > +@all"));
    String message = assertThrows(AclException.class, () -> StartValues.read(config)).getMessage();
    assertTrue(message.contains("is empty"), message);
  }
}
