/**
 * The state machine of a data group: applies entries, expires and evicts keys, writes snapshots.
 */
package io.pontoon.node.replica.machine;
