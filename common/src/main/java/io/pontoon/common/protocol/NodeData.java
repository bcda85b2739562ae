package io.pontoon.common.protocol;

/**
 * What a node's data takes, and what has become of keys since the node's start.
 *
 * @param hits keys that commands which read have found
 * @param misses keys that they have not found
 * @param expired keys that expired in groups which the node led
 * @param evicted keys that were evicted there
 * @param usedBytes memory of all its data, in which cold values count with their full size
 * @param maxBytes how much that may be; 0: not bounded
 * @param run differs after each start of the node; 0 from a build that does not tell it
 * @param machineBytes memory of the node's machine or container; 0: not known
 * @param expiredFields hash fields that expired in groups which the node led
 */
public record NodeData(
    long hits,
    long misses,
    long expired,
    long evicted,
    long usedBytes,
    long maxBytes,
    long run,
    long machineBytes,
    long expiredFields,
    NodeMemory memory) {
  public static final NodeData NONE = new NodeData(0, 0, 0, 0, 0, 0);

  /** Without resident memory. */
  public NodeData(
      long hits,
      long misses,
      long expired,
      long evicted,
      long usedBytes,
      long maxBytes,
      long run,
      long machineBytes,
      long expiredFields) {
    this(
        hits,
        misses,
        expired,
        evicted,
        usedBytes,
        maxBytes,
        run,
        machineBytes,
        expiredFields,
        NodeMemory.NONE);
  }

  /** Without a run and a machine. */
  public NodeData(
      long hits, long misses, long expired, long evicted, long usedBytes, long maxBytes) {
    this(hits, misses, expired, evicted, usedBytes, maxBytes, 0, 0, 0);
  }

  /** The part of {@link #usedBytes} that is in memory. */
  public long hotBytes() {
    return usedBytes - memory.tiering().savedBytes();
  }

  /** This and another's together, with the run and the machine of this one. */
  public NodeData and(NodeData other) {
    return new NodeData(
        hits + other.hits,
        misses + other.misses,
        expired + other.expired,
        evicted + other.evicted,
        usedBytes + other.usedBytes,
        maxBytes + other.maxBytes,
        run,
        machineBytes,
        expiredFields + other.expiredFields,
        memory.and(other.memory));
  }
}
