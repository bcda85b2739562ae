package io.pontoon.node.placement;

import io.pontoon.node.meta.MapChange;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The changes that placement asks for, and the problems that it cannot solve.
 *
 * @param decisions what the changes do and why, one sentence each; slots that follow the ring have
 *     none
 * @param overloaded the IDs of the groups that contribute to an overload, see {@link
 *     Load#overloadMillis}
 */
@NullMarked
public record Plan(
    List<MapChange> changes,
    List<String> decisions,
    Blocked blocked,
    List<Integer> overloaded,
    List<HotSlot> hotSlots,
    Sizing sizing) {
  /**
   * A slot with more work than a lane should have. It cannot be split.
   *
   * @param work in plain commands per second
   * @param busy the share of a lane's time that it takes
   */
  public record HotSlot(int slot, int group, long work, double busy) {}

  /**
   * Replicas and slots that must move, but for which no node has room.
   *
   * @param reason why the first of them does not fit; empty if there is none
   */
  public record Blocked(int replicas, int slots, String reason) {
    public static final Blocked NOTHING = new Blocked(0, 0, "");
  }
}
