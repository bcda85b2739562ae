package io.pontoon.node.replica;

import org.jspecify.annotations.NullMarked;

/**
 * A follower's message to its leader with keys that its reads have used. Since cluster version 10.
 *
 * @param to the leader's replica ID
 * @param keys each a varint length and its bytes; empty if any key may have been used
 */
@NullMarked
@SuppressWarnings("ArrayRecordComponent") // The bytes are passed without a copy.
public record UsedKeys(int to, byte[] keys) {}
