package io.pontoon.node.store.memory;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
final class SparseCopyTest {
  @ParameterizedTest
  @ValueSource(ints = {20_000, 17 << 20, (17 << 20) + 5})
  void replacesEveryByteOfTheTargetAndNoOther(int length) {
    byte[] value = new byte[length];
    for (int at : new int[] {7, 2 * NativeMemory.PAGE - 1, 3 * NativeMemory.PAGE + 8, length - 1}) {
      value[at] = 1;
    }
    byte[] expected = new byte[length + 2];
    Arrays.fill(expected, (byte) 9);
    long from = NativeMemory.allocate(length);
    long to = NativeMemory.allocate(expected.length);
    NativeMemory.copyIn(value, 0, from, length);
    NativeMemory.copyIn(expected, 0, to, expected.length);

    NativeMemory.copySparse(from, to + 1, length);

    byte[] actual = new byte[expected.length];
    NativeMemory.copyOut(to, actual, 0, actual.length);
    NativeMemory.free(from);
    NativeMemory.free(to);
    System.arraycopy(value, 0, expected, 1, length);
    assertArrayEquals(expected, actual);
  }
}
