/**
 * The handlers of commands that wait for keys, in one group or several, and the return of elements
 * that were popped for clients that have left.
 *
 * <p>A pop over several groups first asks which keys have elements, and leaves out those behind the
 * first one; if one group has the rest, it needs no transaction.
 *
 * <h2>The path of a BLPOP on an empty list</h2>
 *
 * <ol>
 *   <li>{@code BlockedCommand.beginDirect}, {@code BlockingCommands.send} (router loop): the
 *       command gets an ID and is wrapped in an internal command; the client's later commands wait.
 *   <li>{@code KeyspaceStateMachine.apply}, {@code BlockedCommands} (lane): the list is empty, so
 *       the command is stored in the group's state; the reply is {@code Blocked}.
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
 * BlockedCommand.Phase}).
 */
package io.pontoon.router.command.blocking;
