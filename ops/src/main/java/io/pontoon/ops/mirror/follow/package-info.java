/**
 * Replays a continuous backup from cut to cut, and describes each step as Redis commands.
 *
 * <h2>The path of a write</h2>
 *
 * <ol>
 *   <li>{@code BaseLoad} loads the newest base, and {@code Follower} reads the later log objects.
 *   <li>{@code ReplayedCluster} applies the entries up to the next consistent cut.
 *   <li>Each group's {@code GroupRecorder} notes the changed keys in {@code Changes}. Notes that
 *       are made under an undo journal wait until it is kept.
 *   <li>{@code ReplayedGroup.enterCut} makes the keys equal to those of a restore.
 *   <li>{@code BatchWriter} writes each changed key, either whole or as its recorded commands.
 * </ol>
 *
 * <h2>Transactions at a cut</h2>
 *
 * <p>The replicas must stay equal to the cluster's, so they end no transaction early. A part that
 * is committed but only prepared here is executed under an undo journal while a batch or a dump is
 * written. When the log commits it, its forwarded calls are dropped. Its whole keys are sent again,
 * which does no harm. The changes of an uncommitted long script are reverted under the same
 * journal, so long scripts delay no batch.
 *
 * <p>A cut is skipped while only some groups have switched their prefix rules, and while a
 * committed transaction holds all keys of a large cluster, because undoing a flush would need a
 * copy of them. If the log ends at such a cut, the replicas end these changes as a restore does,
 * and a base is loaded again should the log continue.
 *
 * <h2>Forwarding calls</h2>
 *
 * <p>The column {@code mirror} of the command table names each write's {@code MirrorRule}. A rule
 * applies to each key that is alive before and after the call, and was larger than 1 KiB or is a
 * series. It first reads what it needs of the old value. After a call that has changed the key
 * without an error, it sends commands that name only this key. {@code RecordedCall} adds a changed
 * deadline, and the recorder deletes expired hash fields. The key is sent whole if the rule gives
 * up, if the followers lack one of its commands, or if the commands are longer than the value.
 *
 * <p>Rules send results rather than calls wherever a follower might compute something else: it has
 * its own clock, settings, number parser and page boundaries, and it treats overdue fields as
 * alive. They give up on rare cases instead of modelling them. The times at which consumers were
 * last seen are not sent, as in Redis.
 *
 * <h2>Limits</h2>
 *
 * <p>Notes may take an eighth of the heap. Beyond that, keys are sent whole, and then followers
 * load a new dump. They also do so after {@code FLUSHALL}, {@code SWAPDB}, a large {@code FLUSHDB},
 * and a value that would exceed 512 MiB as an argument. Deadlines are sent in Unix time, and are
 * not sent again when the cluster's clock is set.
 */
package io.pontoon.ops.mirror.follow;
