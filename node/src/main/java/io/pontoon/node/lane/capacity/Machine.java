package io.pontoon.node.lane.capacity;

import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * The memory of the machine and the process in which a node runs.
 *
 * @param bytes the memory of the machine or container; 0 if it is not known
 * @param process identifies the process, which several nodes may share
 * @param processBytes measures the resident memory of the process; 0 if that is not known
 */
@NullMarked
public record Machine(long bytes, long process, LongSupplier processBytes) {
  public static final Machine UNKNOWN = new Machine(0, 0, () -> 0);
}
