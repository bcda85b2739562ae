package io.pontoon.ops.transfer.key;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Random;
import java.util.function.IntToLongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ValueSummaryTest {
  private static final long DEADLINE = 4_102_444_800_000L;
  private static final long HOUR = 3_600_000;

  private static ValueSummary string(byte[] value) {
    ValueSummary summary = new ValueSummary(0);
    summary.string(value);
    return summary;
  }

  private static ValueSummary hash(int fields, IntToLongFunction deadline) {
    ValueSummary summary = new ValueSummary(0);
    for (int i = 0; i < fields; i++) {
      summary.field(("f" + i).getBytes(ISO_8859_1), new byte[1], deadline.applyAsLong(i));
    }
    return summary;
  }

  @Test
  void noChangeOfTwoNeighbouringBytesIsMissed() {
    byte[] value = new byte[16];
    Random random = new Random(1);
    for (int round = 0; round < 8; round++) {
      random.nextBytes(value);
      ValueSummary original = string(value);
      for (int change = 1; change < 1 << 16; change++) {
        byte[] changed = value.clone();
        changed[round] ^= (byte) change;
        changed[round + 1] ^= (byte) (change >> 8);
        assertFalse(original.isAlike(string(changed)));
      }
    }
  }

  @Test
  void onlyAMissingCountOfAHyperLogLogIsExcused() {
    ValueSummary counted = string("HYLL\1\0\0\0\3\0\0\0\0\0\0\0ab".getBytes(ISO_8859_1));
    assertTrue(counted.isAlike(string("HYLL\1\0\0\0\2\0\0\0\0\0\0\200ab".getBytes(ISO_8859_1))));
    assertFalse(counted.isAlike(string("HYLL\1\0\0\0\2\0\0\0\0\0\0\0ab".getBytes(ISO_8859_1))));
    assertFalse(
        string("HYLL is a string of text".getBytes(ISO_8859_1))
            .isAlike(string("HYLL is A string of text".getBytes(ISO_8859_1))));
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 10_000, 70_000})
  void eachFieldHasItsOwnDeadline(int fields) {
    ValueSummary original = hash(fields, i -> DEADLINE + i * HOUR);
    assertTrue(original.isAlike(hash(fields, i -> DEADLINE + i * HOUR + 900)));
    assertFalse(original.isAlike(hash(fields, i -> DEADLINE + i * HOUR + 1_100)));
    assertFalse(original.isAlike(hash(fields, i -> DEADLINE + (i ^ 1) * HOUR)));
    int last = fields - 1;
    assertFalse(original.isAlike(hash(fields, i -> DEADLINE + i * HOUR - (i == last ? 2_000 : 0))));
  }

  @Test
  void deadlinesMayDifferWithinTheToleranceEachByItself() {
    assertTrue(hash(100, _ -> DEADLINE).isAlike(hash(100, i -> DEADLINE + i - 50)));
  }
}
