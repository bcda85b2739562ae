/** What runs the WAL, the ticks and the work at a start. */
package io.pontoon.node.server.thread;
