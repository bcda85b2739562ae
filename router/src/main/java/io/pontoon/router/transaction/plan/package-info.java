/**
 * Transactions whose commands depend on earlier replies, such as scripts: they are planned by trial
 * runs, and the plan is then prepared.
 *
 * <p>Time and random seeds are part of the plan, or {@code XADD *} and {@code SPOP} would never
 * validate. A call whose result is discarded is assumed to succeed, and that is validated too.
 * After a conflict the router locks the keys used; after eight conflicts over new keys, all keys.
 *
 * <p>To read in bulk, the router runs the script a second time with guessed replies and tries those
 * calls together. The real run takes a prefetched reply only if it has made the same writes to that
 * key.
 *
 * <h2>Distant groups</h2>
 *
 * <p>If a read takes a millisecond or more, that second run precedes a script's first call, and all
 * calls on declared keys are tried in one round trip ({@code FirstReads}). Other keys are left out,
 * because a guessed name could make the script wait for a lock or a group that it does not need.
 *
 * <p>Even that trip is saved if the script reads only short strings and hash fields that nobody
 * else has changed lately. The loop then takes the replies from {@code RecentValues}, and the
 * prepare validates them. After a wrong guess the script runs again with trials.
 *
 * <p>Rejected: letting a lane that leads all the groups run the script. The router would not know
 * the parts that it must resend after a failover, nor the reply for {@code CLIENT OUTCOME}. Pins
 * move keys that are often used together into one group, which has the same effect.
 *
 * <h2>The path of an EVALSHA</h2>
 *
 * <ol>
 *   <li>{@code ScriptCommands}, {@code ScriptCatalog}, {@code ScriptRouting} (router loop): the
 *       compiled script is found; if its declared keys are in one group, it goes there as {@code
 *       SET} does. {@code ExecRouting} does the same for a {@code MULTI} with scripts.
 *   <li>{@code AppliedScript}, {@code ScriptScope} (lane): the leader runs it, with any keys of the
 *       group; from cluster version 7, followers normally apply its effects for 15 entries in 16
 *       ({@code ReplicaEffects}), and otherwise run it too. Done, unless it needs other keys or
 *       more steps: then it is undone.
 *   <li>{@code RetryDriver}, {@code ScriptProcedure}, {@code Planner} (router loop): the router
 *       runs it; each call joins a {@code Plan}, and gets its reply from a trial at the key's
 *       leader.
 *   <li>{@code PlannedAttempt}, {@code PrepareRound}, {@code PlannedCommands} (lane): the plan is
 *       prepared as a transaction; a group votes to commit if the replies are still the same.
 * </ol>
 *
 * <p>A long script is an {@code OpenTransaction} in each of its groups: it changes keys in place,
 * and the {@code UndoJournal} stays open until its commit or abort.
 *
 * <ul>
 *   <li>With keys in one group, {@code SlicedProcedure} requests one slice after the other. {@code
 *       SlicedScript} resumes the {@code AppliedScript}, and locks each key that it uses.
 *   <li>With keys in several, {@code PlannedAttempt} sends the {@code Plan} in chunks, and {@code
 *       Lookahead} finds the calls for a {@code Prefetch}. {@code PlannedCommands} validates and
 *       executes each chunk.
 * </ul>
 *
 * <h2>Large values</h2>
 *
 * <p>If a call's values prove too large to fetch, the procedure runs again, and {@code LockedCalls}
 * stages them. Its trials go through the log and lock their keys; so do those of calls whose
 * arguments must be uploaded. An ordinary transaction stages only values that it has not changed,
 * and is otherwise {@code HandedOver} to the planner. A SORT with patterns stages nothing: {@code
 * RouterSort} reads just the strings and fields that it needs.
 *
 * <p>A locked trial follows a chunk with all earlier writes. Only then is a flush or swap executed
 * before the commit.
 *
 * <p>Rejected: moving the slots into one group instead of staging. A slot can be far larger than
 * the value, and the command would depend on the controller and on rebalancing.
 *
 * <h2>Scripts that exceed a router's limits</h2>
 *
 * <p>A script whose own values outgrow the router's heap has no other way. Nor has one whose round
 * trips take too long, or whose staged values exceed a group's limit on new data. {@code
 * GatheredRun} has the controller lease its slots to one group, and sends it there as if the
 * cluster had no other. A group's refusal lists the slots that it still lacks, so undeclared keys
 * follow.
 *
 * <p>Rejected: pins. They are part of the cluster map, which bounds their number, and an operator
 * may turn them off.
 *
 * <h2>When a group leaves a script to the router</h2>
 *
 * <p>A group that cannot finish a script undoes it, and the router runs it without an error. Even
 * with one group, this applies to a script that:
 *
 * <ul>
 *   <li>exceeds its step budget with hardly any calls, or within {@code MULTI}, or exceeds a
 *       group's memory limit;
 *   <li>calls {@code KEYS} among more than 65,536 keys;
 *   <li>uses an undeclared key that is locked, or whose slot is frozen for a move;
 *   <li>calls {@code SCAN}, {@code RANDOMKEY}, {@code FLUSHALL}, {@code FLUSHDB}, {@code SWAPDB},
 *       or a server command such as {@code INFO}, {@code PUBSUB} or {@code CLUSTER};
 *   <li>calls {@code OBJECT IDLETIME} or {@code OBJECT FREQ} and is not read-only, since replicas
 *       would see different replies;
 *   <li>is in a {@code MULTI} block with a command on all keys or a {@code SORT} with patterns;
 *   <li>is a numbered write, belongs to a user with a private keyspace, or calls a command that its
 *       user may not;
 *   <li>may use undeclared keys while its client has {@code CLIENT TRACKING} on;
 *   <li>is read-only, at a level other than {@code STRONG}, and uses keys outside the slots of its
 *       declared keys.
 * </ul>
 *
 * <h2>Long scripts</h2>
 *
 * <p>In one group it locks its declared keys first, then each key that it uses. Over several groups
 * the router sends its calls in chunks of 8,192 and locks the keys of each; after a conflict it
 * starts again with its keys locked, or all keys. After 16 round trips it predicts the next calls,
 * and fetches up to 8,192 replies at once.
 *
 * <ul>
 *   <li>From a script's fifth {@code SCAN} on, pages grow to 4,096 keys whatever its {@code COUNT}.
 *       Deleting a key of the last page needs no round trip. If a script makes the same reads of
 *       each key of a page, they are fetched together from the third key on.
 * </ul>
 */
package io.pontoon.router.transaction.plan;
