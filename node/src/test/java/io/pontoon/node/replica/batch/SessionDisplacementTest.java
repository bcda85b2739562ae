package io.pontoon.node.replica.batch;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/**
 * A group's session table evicts old router sessions when new ones arrive. The group grants a
 * reservation only to a session that cannot be evicted in this way.
 */
class SessionDisplacementTest {
  private static final SessionLimits LIMITS = new SessionLimits(16, 60_000);

  private final Sessions sessions = new Sessions(LIMITS.max(), LIMITS.expiryMillis());
  private long lastId;

  private void open(int count) {
    for (int i = 0; i < count; i++) {
      lastId++;
      sessions.record(lastId, 0, new Sessions.Recorded(1, 0, true, 0, new byte[0]), 0, lastId);
      sessions.expire(0);
    }
  }

  @Test
  void theOldestSessionsOfAFullTableAreNotPromised() {
    open(8);
    assertTrue(sessions.keeps(1, 0, 1_000, LIMITS));
    open(8);
    assertFalse(sessions.keeps(8, 0, 1_000, LIMITS));
    assertTrue(sessions.keeps(9, 0, 1_000, LIMITS));
    open(8);
    assertFalse(sessions.applied(8, 1));
    assertTrue(sessions.applied(9, 1));
  }
}
