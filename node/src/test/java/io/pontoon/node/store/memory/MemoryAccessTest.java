package io.pontoon.node.store.memory;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MemoryAccessTest {
  private final long block = NativeMemory.allocate(32);

  @AfterEach
  void free() {
    NativeMemory.free(block);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void valuesAreUnalignedAndLittleEndian(boolean bySegment) throws Throwable {
    MemoryAccess access = bySegment ? MemoryAccess.bySegment() : MemoryAccess.fastest();
    access.setter(JAVA_BYTE).invokeExact(block, (byte) 1);
    access.setter(JAVA_SHORT).invokeExact(block + 1, (short) 0x0302);
    access.setter(JAVA_INT).invokeExact(block + 3, 0x07060504);
    access.setter(JAVA_LONG).invokeExact(block + 7, 0x0f0e0d0c0b0a0908L);

    assertEquals(0x0908070605040302L, (long) access.getter(JAVA_LONG).invokeExact(block + 1));
    assertEquals(0x0f0e0d0c, (int) access.getter(JAVA_INT).invokeExact(block + 11));
    assertEquals(0x0504, (short) access.getter(JAVA_SHORT).invokeExact(block + 3));
    assertEquals(1, (byte) access.getter(JAVA_BYTE).invokeExact(block));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void copiesMayOverlap(boolean bySegment) throws Throwable {
    MemoryAccess access = bySegment ? MemoryAccess.bySegment() : MemoryAccess.fastest();
    byte[] bytes = {9, 1, 2, 3, 4};
    access.copier().invoke(bytes, access.arrayBase() + 1, null, block, 4L);
    access.copier().invoke(null, block, null, block + 1, 4L);
    access.copier().invoke(null, block, bytes, access.arrayBase(), 5L);

    assertArrayEquals(new byte[] {1, 1, 2, 3, 4}, bytes);
  }

  @Test
  void aCopyStaysWithinItsArray() {
    byte[] bytes = new byte[8];
    assertThrows(IndexOutOfBoundsException.class, () -> NativeMemory.copyIn(bytes, 1, block, 8));
    assertThrows(IndexOutOfBoundsException.class, () -> NativeMemory.copyOut(block, bytes, -1, 2));
    assertThrows(IndexOutOfBoundsException.class, () -> NativeMemory.copyOut(block, bytes, 0, -1));
  }
}
