/**
 * The proof that anyone can run again: {@code ops/pontoon verify} starts a cluster of real
 * processes, drives clients through its routers, breaks it as a seed says, writes down every call
 * and answer, and judges them. Called by the command line and by end-to-end suites. Must not know
 * how the product works inside: it sees processes, ports, files and replies, and where a key lives
 * only to tell groups apart in the report.
 *
 * <h2>What a run does and reports</h2>
 *
 * <p>{@code --auto-shards} starts with one group, as a new cluster does, and adds 5 MB of keys that
 * split groups at 1 MB; a run without a split fails. {@code --archive} runs an archiver throughout.
 * At the end it replays every base, restores the last point, and compares that with the cluster,
 * key by key. {@code --mirror} does the same with a Redis that follows a mirror of that archive,
 * and {@code --standby} with a standby cluster, which it promotes first.
 *
 * <p>{@code --cold-values} makes those keys and groups eight times as large, and gives each node 16
 * MB of memory and tiering. Each write of such a key is followed by a read of a random earlier one,
 * and all are read at the end. A run fails if one differs, or if no cold value was read.
 *
 * <p>For keys whose replies fit no valid order, the report counts writes that were lost,
 * duplicated, or refused yet done, and reads that were stale or returned a value that nobody wrote.
 * A key with too many orders to check is <em>undecided</em>, which fails the run. A group is
 * <em>unavailable</em> while it acknowledges nothing for over 200 ms.
 *
 * <h2>History format</h2>
 *
 * <p>{@code --history FILE} writes one JSON line for each call and each result, in Jepsen's style.
 * {@code --check FILE} checks it again.
 *
 * <pre>
 * {"process":3,"type":"invoke","f":"append","key":"g2:0:l5:6","value":"17,","time":4133294576}
 * {"process":3,"type":"ok","f":"append","key":"g2:0:l5:6","value":"51","time":4139000121}
 * </pre>
 *
 * <p>{@code type} is {@code invoke}, then {@code ok}, {@code fail} (no effect) or {@code info}
 * (unknown). A {@code process} has one command in flight, and {@code nemesis} lines record faults.
 * {@code time} is in nanoseconds. For Porcupine or Knossos, drop {@code fail} and treat {@code
 * info} as returning at the end. For Elle, {@code tests/elle} converts the registers or the lists.
 */
package io.pontoon.tests.verify;
