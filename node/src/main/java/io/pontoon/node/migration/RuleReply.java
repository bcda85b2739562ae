package io.pontoon.node.migration;

import org.jspecify.annotations.NullMarked;

/**
 * The reply to a {@link RuleStep.Piece}: how much of the transfer the destination has applied.
 *
 * @param group the destination
 * @param leader the node that leads the destination; 0 if that is unknown
 * @param next the index of the piece of {@code attempt} that it expects
 * @param complete whether it has the whole transfer, of any attempt
 */
@NullMarked
public record RuleReply(
    long number, int group, int leader, long attempt, int next, boolean complete) {}
