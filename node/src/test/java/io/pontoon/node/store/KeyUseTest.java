package io.pontoon.node.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class KeyUseTest {
  private static final long MINUTE = 60_000;

  private static int used(KeyUse use, int times) {
    int bits = use.first();
    for (int i = 0; i < times; i++) {
      bits = use.again(bits);
    }
    return use.count(bits);
  }

  /** What Redis's documentation says of its scale: 10 after 100 uses, 18 after 1000. */
  @Test
  void theCountGrowsTheMoreRarelyTheHigherItIs() {
    KeyUse use = new KeyUse(null, true);
    use.clock(1_000 * MINUTE);
    assertEquals(5, used(use, 0));
    int hundred = used(use, 100);
    int thousand = used(use, 1_000);
    assertTrue(hundred >= 7 && hundred <= 14, "after 100 uses " + hundred);
    assertTrue(thousand >= 14 && thousand <= 25, "after 1000 uses " + thousand);
    assertEquals(KeyUse.COUNT_MAX, used(use, 3_000_000));
  }

  @Test
  void theCountFallsByOneAMinute() {
    KeyUse use = new KeyUse(null, true);
    use.clock(65_530 * MINUTE);
    int bits = use.bits(12);
    use.clock(65_540 * MINUTE); // the clock has come round
    assertEquals(2, use.count(bits));
    use.clock(65_560 * MINUTE);
    assertEquals(0, use.count(bits));
  }

  @Test
  void withoutCountsItTellsWhenAKeyWasUsed() {
    KeyUse use = new KeyUse(null, false);
    use.clock(100_000);
    int bits = use.first();
    use.clock(107_000);
    assertEquals(7, use.idle(bits));
    assertEquals(0, use.idle(use.again(bits)));
  }
}
