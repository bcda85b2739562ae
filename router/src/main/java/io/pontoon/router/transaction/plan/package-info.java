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
 */
package io.pontoon.router.transaction.plan;
