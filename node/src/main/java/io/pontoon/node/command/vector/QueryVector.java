package io.pontoon.node.command.vector;

import io.pontoon.node.command.Execution;
import io.pontoon.node.command.Work;
import io.pontoon.node.store.memory.NativeMemory;
import org.jspecify.annotations.NullMarked;

/** Compares a query with the stored vectors of a set, for the duration of a command. */
@NullMarked
final class QueryVector implements AutoCloseable {
  private static final int COMPARED_BYTES_OF_STEP = 32;

  private final Execution x;
  private final ElementPages elements;
  private final long query;

  QueryVector(Execution x, ElementPages elements, byte[] stored) {
    this.x = x;
    this.elements = elements;
    query = NativeMemory.allocate(stored.length);
    NativeMemory.copyIn(stored, 0, query, stored.length);
  }

  static long stepsOfComparing(ElementPages elements, long vectors) {
    return vectors
        * (Work.STEPS_OF_ELEMENT + elements.format().storedBytes() / COMPARED_BYTES_OF_STEP);
  }

  /**
   * Computes an element's distance from the query, and packs it with the element's number for
   * {@link Nearest}.
   */
  long result(int number) {
    SetFormat format = elements.format();
    float distance =
        format
            .quantization()
            .distance(x.scratch.sums(), query, elements.vector(number), format.dimension());
    return ((long) Float.floatToIntBits(distance) << Integer.SIZE) | number;
  }

  @Override
  public void close() {
    NativeMemory.free(query);
  }
}
