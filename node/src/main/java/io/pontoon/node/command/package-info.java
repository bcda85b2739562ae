/**
 * What every command needs to execute: {@code Execution} and its parts, watched keys and blocked
 * commands. The commands are in the sub-packages, one for each data type; this package knows none
 * of them. Deterministic: the timestamp and the random seed come with the log entry. Must not know
 * Raft or threads.
 */
package io.pontoon.node.command;
