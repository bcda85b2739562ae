/**
 * Simulated clients that send every data command of the command table, and the oracle that checks
 * them: it searches for a serial order in which one keyspace gives the same replies.
 *
 * <h2>Drawn commands</h2>
 *
 * <p>Four clients send the drawn commands in short rounds on a few shared keys. Their serial order
 * must agree with real time and with each connection's order. Values that depend on a clock or a
 * replica are not compared, nor are listings outside transactions and scripts.
 *
 * <p>A third of the rounds copy, rename, restore and store paged values of every type, most of them
 * trimmed, among six keys in one or two slots. Some consist of pipelined scripts; below cluster
 * version 10 they have no scripts, because old log entries keep their faults. Every run prints the
 * copies of each type, and a mixed run of 500 simulated minutes or more fails if a type has none.
 *
 * <ul>
 *   <li>nil from {@code EXEC}: if a watched key has changed in the serial order, or a documented
 *       cause may apply: a failed {@code WATCH}, a move of its slot, a rule change, a full buffer
 *       budget, or a concurrent transaction that rewrites the key.
 *   <li>{@code OOM}: while a fault sets {@code maxmemory}, and for three seconds afterwards; after
 *       such a fault also during disruptions.
 * </ul>
 *
 * <p>The search for an order tries only one of the orders that differ in commands on different
 * keys, and gives up after 10,000 states. Any run fails if it gives up on more than 2% of its
 * rounds. A round is also skipped if the effect of a failed command cannot be replayed, if only the
 * put-back of a blocking pop could explain it, or if the cluster version changes meanwhile. It is
 * also skipped if a version below 9 refuses to copy a hash with expiring fields. A run of 1,000
 * rounds or more fails if it skips over 3% for all reasons together. Every run prints what it
 * compared and, by reason, what it skipped, and a mixed run of 500 simulated minutes or more fails
 * if a data command never succeeded. {@code CommandSourceTest} fails for a command or option that
 * the generator cannot make succeed.
 *
 * <p>The reference keyspace lacks the data commands that routers execute. Worlds with {@code
 * search} send these in <em>episodes</em>: sequences on names of their own, whose replies are known
 * in advance. An episode is abandoned when a write has an unknown outcome. {@code
 * CommandSimulationTest} fails for such a command that no episode sends.
 */
package io.pontoon.tests.sim.oracle;
