package io.pontoon.ops.archive;

import io.pontoon.common.protocol.archive.EntryFragment;
import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * A log object that was read.
 *
 * @param fragments {@link EntryFragment}s of all groups
 * @param hash the SHA-256 of its content
 */
@NullMarked
@SuppressWarnings("ArrayRecordComponent") // These records are never compared.
public record LogObject(LogName name, LogHeader header, ByteBuffer fragments, byte[] hash) {}
