package io.pontoon.node.store.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class SparseLongsTest {
  @Test
  void behavesLikeAnArray() {
    long[] expected = new long[2_048];
    Arrays.fill(expected, -1);
    SparseLongs sparse = new SparseLongs(1_024, -1);
    SplittableRandom random = new SplittableRandom(3);
    for (int i = 0; i < 200; i++) {
      if (i == 100) {
        sparse.grow(expected.length);
      }
      int index = random.nextInt(sparse.length());
      expected[index] = random.nextInt(-1, 3);
      sparse.set(index, expected[index]);
    }

    for (int index = 0; index < expected.length; index++) {
      assertEquals(expected[index], sparse.get(index));
    }
  }
}
