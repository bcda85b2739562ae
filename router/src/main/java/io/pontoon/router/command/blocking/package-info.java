/**
 * The handlers of commands that wait for keys, in one group or several, and the return of elements
 * that were popped for clients that have left.
 */
package io.pontoon.router.command.blocking;
