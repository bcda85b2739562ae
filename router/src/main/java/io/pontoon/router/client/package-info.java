/**
 * The sockets of clients: the RESP and text ports, parsing, back-pressure and the writing of
 * replies. Started by {@code Router}. Hands commands to a {@code CommandDispatcher}, and must not
 * know the dispatcher's classes or any handler.
 */
package io.pontoon.router.client;
