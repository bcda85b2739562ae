package io.pontoon.node.replica;

import org.jspecify.annotations.NullMarked;

/**
 * A leader's message with the {@link io.pontoon.node.command.ScriptEffects} of one committed entry.
 * It may be lost, late or out of order: the follower then runs the scripts itself.
 *
 * @param to the follower's replica ID
 * @param term the entry's term
 */
@NullMarked
@SuppressWarnings("ArrayRecordComponent") // the bytes are passed without a copy
public record EntryEffects(int to, long term, long index, byte[] bytes) {}
