package io.pontoon.router.transaction;

import io.pontoon.router.scatter.CommandList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The request of a {@link PrepareRound} to one group.
 *
 * @param flags of {@code PartHeader}, except WAITS and EXCLUSIVE, which the round sets
 * @param locks keys to lock besides those of the commands
 * @param watches the ID of the watch of each key of {@code watched}
 * @param watched the keys that clients watch in this group
 * @param resp3 whether the commands reply in RESP3
 */
@NullMarked
public record PartRequest(
    int flags,
    CommandList commands,
    List<byte[]> locks,
    List<Long> watches,
    List<byte[]> watched,
    boolean resp3) {}
