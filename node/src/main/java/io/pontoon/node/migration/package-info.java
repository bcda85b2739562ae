/**
 * Which slots a group holds, and how one moves to another group: frozen, copied, taken, forgotten.
 * Called by {@code replica}. Pure; must not know the map's placement, threads, links or disks.
 *
 * <h2>Changing prefix rules</h2>
 *
 * <p>A change of prefix rules is a two-phase commit among all groups, with the map as its commit
 * record. Each group finds the keys whose slot changes, logs {@code Freeze} and sends them to their
 * new groups, then logs {@code Settle}, which swaps keys and rules in one entry. The map commits
 * only when every key is in its new group's log, and no group serves keys between {@code Freeze}
 * and {@code Settle}. An abort just drops the copies.
 *
 * <p>Rejected: a router-led transaction, which cannot change the map atomically; moving keys one by
 * one, which makes every command look in two groups; learning rules automatically, since a wrong
 * rule puts a whole application in one slot.
 *
 * <h2>Waves</h2>
 *
 * <p>While clients are active, slots move in waves of about 125 ms. A shared connection waits for
 * every frozen slot that it meets, so a busy one loses the time in which any slots are frozen,
 * however many they are. The pause after a wave keeps that loss to a fifth of its time: it is up to
 * four times as long as the wave and at most 600 ms, and there is none if the reported load would
 * rarely meet a frozen slot.
 *
 * <h2>The path of a moving slot</h2>
 *
 * <ol>
 *   <li>{@code Controller.tick}, {@code Planner.plan}: at the leader of the meta group: the ring
 *       assigns the slot to another group, so the planner proposes {@code MapChange.Depart}. {@code
 *       MetaStateMachine} applies it, and nodes and routers receive the difference ({@code
 *       MapPatch}).
 *   <li>{@code SlotMigrations.advance}, {@code SlotCopy.next}: the source's leader sends the keys
 *       in pieces, and resends those that were written meanwhile ({@code KeyChangeListener}).
 *   <li>{@code SlotMigrations.onPiece}, {@code SlotStateMachine.apply}: at the destination each
 *       piece is an entry; its keys are stored but not yet visible.
 *   <li>{@code SlotChange.Freeze}: an entry in the source's log: from here on {@code
 *       KeyspaceStateMachine} answers commands for the slot with {@code Signal.Moved}.
 *   <li>{@code SlotOwnership.take}: the last piece, an entry in the destination's log: from here on
 *       the slot is the destination's.
 *   <li>{@code SlotMessages.arrived}, {@code MapChange.Arrived}: the map records the new owner;
 *       {@code ClusterClient.follow} at each router.
 *   <li>{@code MovedCommands.resubmitIfReady}, {@code Resubmitter.reroute}: commands that were
 *       rejected meanwhile are resent in order; {@code SlotBarrier} releases those that waited.
 *   <li>{@code SlotChange.Gone}: the source deletes its copy.
 * </ol>
 *
 * <p>Slots that are used together move together: each router loop reports repeating slot sets
 * ({@code UsageObserver}), the controller sums the reports ({@code UsageHistory}), {@code
 * PinPlanner} adds {@code Pins} to the ring, and step 1 follows.
 *
 * <p>A joining node contacts its seeds ({@code ClusterJoin}, {@code ControllerEndpoint}) until it
 * is in the map. {@code Planner} assigns it replicas with {@code MapChange.Move}, each group's
 * leader adds them by {@code ConfigSteps}, and {@code LeaderTransfer} hands each group to the
 * replica that the map names first. {@code NodeSpace} keeps every plan within the memory and disk
 * that nodes state in their {@code LoadReport}. While a node's {@code Fitness} is poor, {@code
 * LeaderHandover} gives its groups to others.
 */
package io.pontoon.node.migration;
