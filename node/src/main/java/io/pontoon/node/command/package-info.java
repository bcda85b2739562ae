/**
 * What every command needs to execute: {@code Execution} and its parts, watched keys and blocked
 * commands. The commands are in the sub-packages, one for each data type; this package knows none
 * of them. Deterministic: the timestamp and the random seed come with the log entry. Must not know
 * Raft or threads.
 *
 * <p>The pieces of an upload have 1 MiB and a deadline each, and sessions make them survive a
 * change of leader. A group frees them after the execution, or 15 seconds after the last one came.
 * A long string is copied in neither direction: its upload becomes the key's cell, and a reply
 * borrows that cell, which a write then copies first.
 */
package io.pontoon.node.command;
