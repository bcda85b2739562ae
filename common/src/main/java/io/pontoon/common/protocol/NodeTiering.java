package io.pontoon.common.protocol;

import io.pontoon.common.codec.WhenAbsent;
import org.jspecify.annotations.NullMarked;

/**
 * How the data of a node, or of several, is divided between memory and cold files.
 *
 * @param nodes the number of tiered nodes that the figures cover
 * @param fullDisks the number of those whose disk takes no more cold values
 * @param dataMax {@code tiering.data-max}
 * @param memoryMax {@code memory.max}
 * @param hotBytes the data in memory
 * @param fixedBytes the part of it that cannot go cold
 * @param savedBytes the part of {@link NodeData#usedBytes} that is not in memory
 * @param diskBytes the size of the cold files, including garbage
 * @param reads the loads of cold values since the start, including those from the page cache
 */
@NullMarked
public record NodeTiering(
    int nodes,
    int fullDisks,
    long dataMax,
    long memoryMax,
    long hotBytes,
    long fixedBytes,
    long savedBytes,
    long coldValues,
    long coldBytes,
    long diskBytes,
    long reads,
    long readBytes,
    long readMicros,
    long writtenBytes) {
  /** The value for a node without tiering. */
  @WhenAbsent
  public static final NodeTiering OFF = new NodeTiering(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0);

  public boolean isOn() {
    return nodes > 0;
  }

  public NodeTiering and(NodeTiering other) {
    return new NodeTiering(
        nodes + other.nodes,
        fullDisks + other.fullDisks,
        dataMax + other.dataMax,
        memoryMax + other.memoryMax,
        hotBytes + other.hotBytes,
        fixedBytes + other.fixedBytes,
        savedBytes + other.savedBytes,
        coldValues + other.coldValues,
        coldBytes + other.coldBytes,
        diskBytes + other.diskBytes,
        reads + other.reads,
        readBytes + other.readBytes,
        readMicros + other.readMicros,
        writtenBytes + other.writtenBytes);
  }
}
