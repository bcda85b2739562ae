/**
 * The path of every command: the gate, the handler table, and the routing decision. Builds the
 * handlers. Must not know sockets.
 */
package io.pontoon.router.dispatch;
