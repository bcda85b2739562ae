package io.pontoon.node.replica.batch;

import org.jspecify.annotations.NullMarked;

/**
 * How a batch may add more data than its own size.
 *
 * @param bytes about the most that its commands copy or pad
 * @param mayExpand whether it has a write whose size does not bound what it adds
 * @param hasScript whether only apply can tell what it adds
 */
@NullMarked
public record BatchGrowth(long bytes, boolean mayExpand, boolean hasScript) {
  public static final BatchGrowth NONE = new BatchGrowth(0, false, false);
}
