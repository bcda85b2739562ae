/**
 * The handlers of commands about the connection and the server: INFO, CONFIG, CLIENT, ACL,
 * CONSISTENCY and others.
 */
package io.pontoon.router.command.server;
