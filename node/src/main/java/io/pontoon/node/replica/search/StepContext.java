package io.pontoon.node.replica.search;

import org.jspecify.annotations.NullMarked;

/**
 * The circumstances of one step of a query.
 *
 * @param nanos monotonic
 * @param millis the time by which this replica's clock judges expiry
 * @param strong whether the replica answers as the leader, at level STRONG
 * @param reserved whether pipelines have reserved writes that a strong read must follow
 */
@NullMarked
public record StepContext(
    int group,
    Slice slice,
    long nanos,
    long millis,
    boolean strong,
    boolean reserved,
    boolean overMemory,
    SearchUsage usage) {}
