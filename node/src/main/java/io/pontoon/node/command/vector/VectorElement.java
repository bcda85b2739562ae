package io.pontoon.node.command.vector;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * One element of a vector set, on the heap.
 *
 * @param stored its vector as {@link Quantization} stores it
 * @param attributes empty if it has none
 */
@SuppressWarnings("ArrayRecordComponent") // Elements are never compared.
@NullMarked
public record VectorElement(byte[] name, byte[] stored, byte[] attributes) {
  /**
   * The maximum length in bytes of an element's name, and of its attributes. The limit bounds two
   * costs: a filter parses the attributes on the heap, and VREM copies an entire element.
   */
  static final int TEXT_MAX = 1 << 20;

  static final String TOO_LARGE =
      "ERR an element's name or attributes exceed "
          + TEXT_MAX
          + " bytes; store them in another key";

  /** Builds a stored vector from its quantized components, its original length and its range. */
  public static byte[] stored(byte[] components, float length, float range) {
    byte[] stored = Arrays.copyOf(components, components.length + Quantization.TAIL);
    ByteBuffer.wrap(stored)
        .order(ByteOrder.LITTLE_ENDIAN)
        .position(components.length)
        .putInt(Float.floatToIntBits(length))
        .putInt(Float.floatToIntBits(range));
    return stored;
  }

  public int bytes() {
    return name.length + stored.length + attributes.length;
  }
}
