/** The threads that run the WAL, the ticks and the startup work. */
package io.pontoon.node.server.thread;
