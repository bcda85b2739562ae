/**
 * The archiver: it takes cuts, copies the groups' logs and takes bases. It reaches the cluster, the
 * store and the clock through ports, so the simulator runs it too. Called by the command line.
 *
 * <h2>Cuts</h2>
 *
 * <p>One archiver reads committed entries through a router, from any replica, so nodes need no
 * store credentials and failovers cause no duplicates. It buffers almost nothing: the nodes' WALs
 * are the queue. A restore replays them offline, and ends open transactions and slot moves as
 * recovery does.
 *
 * <p>A restorable point is a <em>cut</em>: one index for each group. After a probe has found all
 * leaders, each finishes its reserved pipeline runs, stops proposing and names its last index. When
 * all have answered, the router releases them, and each proves with a strong read that it still
 * leads in that term. The holds overlap, so a cut contains everything that its writes depend on. A
 * hold logs nothing, and expires after 25 ms, or up to 200 ms after failures. A single group needs
 * none. A leader also reports whether it knows a newer group than the router, so the meta group
 * takes no part.
 *
 * <p>A flush locks all groups, so the entries before its commits are a cut too.
 *
 * <p>Rejected: uploads by leaders, which multiply small objects and need their own failover; a
 * learner, which holds all data; cuts by timestamp, which can keep a write and lose an earlier one;
 * the backup's lock for each cut, which stops reads and waits for scripts.
 *
 * <h2>The path of a write into the archive</h2>
 *
 * <ol>
 *   <li>{@code Cutter} (archiver): asks a router for a cut, once a second.
 *   <li>{@code CutRound}, {@code LaneCuts}, {@code CutHold} (router loop, lane): all leaders hold,
 *       name their last indexes, and confirm them after the release.
 *   <li>{@code LogWriter}, {@code FlushIndex}, {@code LogBuffer} (archiver): reads the entries up
 *       to the cut ({@code LogRead}, {@code LogReads}), and stores them as one object.
 *   <li>{@code LaneArchive}, {@code LogRetention} (lane): the report of what is stored lets
 *       replicas truncate their logs.
 *   <li>{@code BaseWriter}, {@code StoreCheck}, {@code Pruning} (archiver): meanwhile a backup's
 *       snapshots become a base, the stored objects are checked, and older ones are deleted.
 *   <li>{@code Catalog}, {@code Restore}, {@code Replay} (restore): a base and the log after it are
 *       replayed into a dump, which is imported.
 * </ol>
 *
 * <h2>Wrong clocks</h2>
 *
 * <p>Points are dated by the router's clock, and the archiver checks each reading against its own
 * monotonic clock. If the router's clock jumps by more than a second, the archiver reports an error
 * and dates the points itself. It follows the new time if its own wall clock has made the same step
 * and has kept it for a minute. A step forward then leaves a pause, and a step back begins a new
 * range.
 *
 * <p>Pruning never relies on a clock alone. A time of more than 150 seconds without log objects
 * does not count toward {@code archive.retention}, because it may be the step of a wrong clock. An
 * archive that was stopped long ago therefore keeps its last week.
 *
 * <h2>Lost objects</h2>
 *
 * <p>Every 30 seconds, the archiver reads its newest manifest and log object back from the store.
 * It also reads the other objects that the newest point needs in turn, about 2 MB of them each
 * time. If one is missing or damaged, it reports an error, counts that in {@code
 * pontoon_archive_gaps_total} and takes a new base. It also checks before each base. Only {@code
 * verify} reads all objects at once, so run it regularly.
 *
 * <p>A small object under {@code markers/} names the newest log object and the bases of each
 * timeline. It lets a restore notice that the end of the log is gone, which a listing cannot show.
 * It is up to five seconds behind a busy archiver. Copy it with the archive: without it, {@code
 * verify} and a restore of the latest point can only warn.
 */
package io.pontoon.ops.archive.run;
