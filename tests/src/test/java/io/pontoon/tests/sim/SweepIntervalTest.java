package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code expiry.sweep-interval} delays the deletion of a key, but not its expiry. */
@Tag("integration")
final class SweepIntervalTest extends Scenario {
  private static final int INTERVAL_MILLIS = 10_000;

  @Test
  void anExpiredKeyIsHiddenAtOnceAndDeletedAtTheNextSweep() {
    start(1, 1, config -> config.with(NodeConfig.SWEEP_INTERVAL, INTERVAL_MILLIS));
    pass((INTERVAL_MILLIS - unixMillis() % INTERVAL_MILLIS) * MILLI + SECOND);
    call("SET untouched 1 PX 100");
    call("SET read 1 PX 100");
    pass(3 * SECOND);
    check("EXISTS read", ":0");
    assertFalse(call("INFO stats").contains("expired_keys:2"));
    pass(INTERVAL_MILLIS * MILLI);
    assertTrue(call("INFO stats").contains("expired_keys:2"));
  }
}
