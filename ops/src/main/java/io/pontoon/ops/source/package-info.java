/**
 * Reads from a Redis or Valkey: its replication stream, its keys by SCAN and DUMP, the nodes of a
 * Redis Cluster, and its dump and AOF files. Called by {@code ops.transfer}. It writes no keys.
 */
package io.pontoon.ops.source;
