/**
 * What a front and the handlers share: a request, its client's context and session, the loop, and
 * the interfaces of the dispatcher and of routing. Must not know sockets, the dispatcher or any
 * handler.
 */
package io.pontoon.router.request;
