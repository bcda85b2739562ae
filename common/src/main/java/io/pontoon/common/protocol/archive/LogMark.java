package io.pontoon.common.protocol.archive;

import org.jspecify.annotations.NullMarked;

/** A position in one group's log: the entries up to and including {@code index}. */
@NullMarked
public record LogMark(int group, long index) {}
