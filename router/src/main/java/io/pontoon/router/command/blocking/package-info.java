/**
 * The handlers of commands that wait for keys, in one group or several, and the return of elements
 * that were popped for clients that have left.
 *
 * <p>A pop over several groups first asks which keys have elements, and leaves out those after the
 * first one; if one group has the rest, it needs no transaction.
 *
 * <h2>The path of a BLPOP on an empty list</h2>
 *
 * <ol>
 *   <li>{@code BlockedCommand.beginDirect}, {@code BlockingCommands.send} (router loop): the
 *       command gets an ID and is wrapped in an internal command; the client's later commands wait.
 *   <li>{@code KeyspaceStateMachine.apply}, {@code BlockedCommands} (lane): the list is empty, so
 *       the command is stored in the group's state; the reply is {@code Signal.Blocked}.
 *   <li>{@code KeyChanges.changed}, {@code Commands.wake} (lane): another client pushes: commands
 *       blocked on the key are executed in the same entry.
 *   <li>{@code LateReplies} (lane): the reply is sent on the router's most recent connection; the
 *       router asks each new leader for replies that it may have missed.
 *   <li>{@code GroupWait.onLate}, {@code BlockedCommand.deliver} (router loop): the client gets its
 *       element, and the group drops the stored reply. If the client has left or got an error, the
 *       wait is cancelled and {@code PutBacks} returns the element.
 * </ol>
 *
 * <p>With keys in several groups the client has a {@code BlockedPart} queued in each. The group
 * that receives an element notifies the first client in its queue, which then pops it ({@code
 * BlockedCommand.Phase}). While rounds are slow a group can execute that pop itself, which saves
 * round trips; {@code PopPermission} ensures that only one group or the router pops.
 *
 * <h2>Bursts and half-closed connections</h2>
 *
 * <p>A router loop starts at most 512 blocking commands over several groups at a time. Others wait
 * for up to four times {@code router.deadline}.
 *
 * <p>TCP cannot distinguish a client that has left from one that has only closed its output, as
 * {@code nc -N} does. A client that closes within 100 ms of its last command still gets an element
 * that is already there, if no reply takes over a second. Otherwise it counts as gone.
 */
package io.pontoon.router.command.blocking;
