/**
 * What a leader keeps in memory so that pipelines over several groups take effect in order:
 * reserved keys, and recent changes. Nothing here is replicated. Pure; used by {@code
 * node.replica}.
 *
 * <h2>Reservations</h2>
 *
 * <p>Batches and reads that meet a reserved key wait. So do reads of keys that the commands before
 * a run have yet to write. Only commands with exact keys are reserved; any other ends the run, and
 * conflicts with every reservation. Two effects belong to no command, and have a rule each:
 *
 * <ul>
 *   <li>A write can wake a blocked command such as {@code BLMOVE}, which then writes another key.
 *       So all keys of a group's blocked commands with several keys conflict with each other.
 *   <li>A key's expiry is a change too. So a read is reserved as a write if a key of its slot may
 *       expire meanwhile.
 * </ul>
 *
 * <p>A client that is blocked on several groups pops for the first notification. So a key that it
 * awaits is not reserved for a push that follows one in another group. The run ends there, and the
 * later push is sent after the earlier one has notified the client.
 *
 * <p>A reservation never waits, and skips keys that are locked, reserved or in a waiting batch, so
 * there is no deadlock. If the leader is too busy for a run's batch, its keys stay reserved for the
 * retry, and that router loop gets no other reservation meanwhile. Pipelined reads are validated
 * instead, and repeated after a key that has changed.
 *
 * <h2>Joint rounds</h2>
 *
 * <p>If one lane leads all groups of a round, the reservations and the batches travel in one
 * <em>joint</em> message. The lane either reserves all keys and takes the batches, or refuses the
 * whole round. After a refusal the router reserves the keys in a separate message.
 *
 * <p>A leadership can leave the lane at any moment, so the router resends no batch before it knows
 * the lane's decision. It may send the next round earlier. That round carries the ID of the one
 * before it, and the lane refuses it if it has refused that one, because a refused round leaves
 * gaps in the sessions of its groups.
 *
 * <p>Groups of one lane still have a session record each, because each must recognize a resent
 * batch after their leaders have separated. The router also still sends a transaction's commit.
 * That commit shares a log entry with the next run, so letting the lane commit by itself would save
 * no entry. A run over two lanes reserves first, because neither lane may take its batches before
 * the other has granted the keys.
 *
 * <h2>The path of a pipeline over two groups</h2>
 *
 * <ol>
 *   <li>{@code Pipelines.flush}, {@code RunPlan} (router loop): at the tick, the longest prefix of
 *       the connection's steps that can travel together becomes a run. These keys are in two
 *       groups.
 *   <li>{@code ReservedRuns}, {@code ReserveRound} (router loop): the runs of all connections share
 *       one request to each leader, with the hashes of their keys.
 *   <li>{@code RunOrder}, {@code Reservations} (lane): the leader reserves the keys in memory, and
 *       names those that it cannot.
 *   <li>{@code ReservedRuns.sendIfReserved}, {@code GroupLink} (router loop): all have answered:
 *       the commands go to their logs as {@code SET} does.
 *   <li>{@code RunOrder}, {@code RunState} (lane): batches and reads that met a reserved key follow
 *       the run's batch.
 * </ol>
 *
 * <p>If one lane leads all groups, steps 2 and 4 are one message, and step 3 needs no reply: {@code
 * JointRounds}, {@code JointReservation}.
 *
 * <h2>How routers time their runs</h2>
 *
 * <p>On a connection that several callers share, those that have just received their replies
 * usually send again at once. So after a run that wrote to several groups, the next one waits for
 * their commands, which saves a log entry in each group. It waits at most as long as the last run
 * took, within bounds of 2 and 8 ms. It does not wait if one lane leads all groups and there are at
 * most eight.
 *
 * <p>A transaction's commit waits up to 5 ms to travel with the waiting run, and its keys stay
 * locked meanwhile. A node with one lane also waits up to 3 ms for the run's entries from the other
 * leaders, and syncs them together.
 *
 * <p>A run travels in one of these ways:
 *
 * <ul>
 *   <li>all for one group: in one log entry. Rounds: one through the log.
 *   <li>each for one group, all led by one lane: in one message, with their keys. Rounds: one
 *       through the log.
 *   <li>the same with several lanes: the leaders first reserve their keys in memory. Rounds: one to
 *       the leaders, one through the log.
 *   <li>some over several groups, such as {@code MSET}: as one transaction of at most 256 commands.
 *       Rounds: one through the log.
 *   <li>only reads: to all leaders at once; with several lanes, reads behind a key that has just
 *       changed are repeated. Rounds: one to the leaders, rarely more.
 * </ul>
 *
 * <p>A run may continue in later batches before it has replies. In each group such a part begins
 * with {@code follow_command}, which names the run's last command there. The group skips the part
 * unless its session's kept replies show that it has executed that command.
 *
 * <p>A part of a reserved run is sent after all earlier parts, and only if they had all their keys,
 * so the parts are ordered like one run. Its own reservation may overlap theirs: a session can have
 * several open reservations, each for one sequence number. With several leaders, a write that must
 * follow one in another group therefore takes one round trip more than {@code SET}.
 *
 * <p>Two other ways to order groups were rejected. With timestamps on batches, one stalled router
 * stops its groups. A round for each change of group is as slow as no pipeline.
 *
 * <p>A {@code PUBLISH} is sent with the run if that is for the group of slot 0, and after it
 * otherwise.
 */
package io.pontoon.node.run;
