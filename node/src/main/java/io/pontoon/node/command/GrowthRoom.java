package io.pontoon.node.command;

import org.jspecify.annotations.NullMarked;

/**
 * How many bytes a group's data may grow by; {@code Long.MAX_VALUE} for no bound.
 *
 * @param disk the room for cold files; 0 if the disk is full
 * @param memory the room in the memory of nodes without tiering
 * @param share the part of the room that no other group can take at the same time
 */
@NullMarked
public record GrowthRoom(long disk, long memory, long share) {
  public static final GrowthRoom UNBOUNDED =
      new GrowthRoom(Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE);

  /** The most that one write can add. */
  public long whole() {
    return Math.min(disk, memory);
  }

  /** The room that both this node and another one have. */
  public GrowthRoom min(GrowthRoom other) {
    return new GrowthRoom(
        Math.min(disk, other.disk), Math.min(memory, other.memory), Math.min(share, other.share));
  }
}
