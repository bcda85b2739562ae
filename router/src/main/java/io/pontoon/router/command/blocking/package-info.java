/**
 * The handlers of commands that wait for keys, in one group or several, and the return of elements
 * that were popped for clients that have left.
 *
 * <p>A pop over several groups first asks which keys have elements, and leaves out those behind the
 * first one; if one group has the rest, it needs no transaction.
 */
package io.pontoon.router.command.blocking;
