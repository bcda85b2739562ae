package io.pontoon.common.protocol;

import java.util.List;

/**
 * Who leads a group, as the sender knows it.
 *
 * @param leader the leading node's id; 0 when none is known
 */
public record LeaderInfo(int group, long term, int leader) {
  /**
   * Body of {@link Frame#LEADER_INFO}: nodes push one group to routers whenever its leader changes,
   * and all of theirs when a router comes.
   *
   * @param lanes the sender's number of lanes; 0 if it takes no {@link ClientBatch#JOINT} rounds
   */
  public record Groups(List<LeaderInfo> all, int lanes) {
    public Groups(List<LeaderInfo> all) {
      this(all, 0);
    }
  }
}
