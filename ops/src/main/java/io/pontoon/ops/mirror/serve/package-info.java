/**
 * Serves a {@link io.pontoon.ops.mirror.MirrorState} to followers, as a Redis master would.
 *
 * <p>There are two threads. {@code ReplayThread} owns the state and writes all files: batches
 * through {@code BacklogWriter}, and dumps through {@code DumpWriter}. One event loop owns the
 * connections, the {@code Backlog} and the {@code Followers}, and only reads files. The replay
 * thread hands each complete batch or dump to the loop, and waits until the loop has taken it. So a
 * dump's offset is simply the end of the backlog at that moment.
 *
 * <p>The backlog is an index into the files, and its PINGs exist only in that index. Followers
 * therefore get them also while the replay writes a dump, waits for the store or finds the disk
 * full. A newline cannot replace them, because a replica would count it in its offset.
 *
 * <p>A dump is complete before {@code +FULLRESYNC} is sent, and is sent with its length. The second
 * connection that Redis 8 and Valkey offer for dumps is not used: it saves a master's output
 * buffers, and the mirror has none.
 *
 * <p>A follower may resume at any byte. Redis discards an open {@code MULTI} and resumes before it,
 * but {@code pontoon import} keeps all bytes that it has received.
 *
 * <p>On a full disk the replay waits inside its write. A reset would make every follower load a
 * dump, for which there is no room either.
 *
 * <p>To add a subcommand of {@code MIRROR}, add a row to {@code MirrorSubcommands}. All but {@code
 * DEFINITIONS} exist for {@code ops.transfer.MirrorComparison}.
 */
package io.pontoon.ops.mirror.serve;
