package io.pontoon.tests.sim.base;

import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/**
 * A coincidence that has caused bugs or is likely to. A long run counts each, and fails if one
 * never happens, because its worlds then say nothing about that case.
 */
@NullMarked
public enum RareEvent {
  SLOT_MOVE_DURING_SWAPDB,
  SLOT_MOVE_DURING_TRANSACTION,
  SLOT_MOVE_DURING_SCRIPT,
  SLOT_MOVE_DURING_BLOCKING_COMMAND,
  SLOT_MOVE_DURING_SCAN,
  SLOT_MOVE_DURING_QUERY,
  SLOT_MOVE_DURING_ARCHIVE_CUT,
  SPLIT_DURING_INDEX_BUILD,
  AUTOMATIC_SPLIT,
  AUTOMATIC_MERGE,
  LEADER_CHANGE_DURING_SLOT_MOVE,
  LEADER_CHANGE_DURING_QUERY,
  LEADER_CHANGE_DURING_INDEX_BUILD,
  LEADER_CHANGE_DURING_ARCHIVE_CUT,
  LEADER_CHANGE_WITH_PREPARED_TRANSACTION,
  LEADER_CHANGE_WITHIN_RUN,
  LEADER_CHANGE_WITHIN_RUN_ON_ONE_LANE,
  SNAPSHOT_INSTALLED_WITH_PREPARED_TRANSACTION,
  SNAPSHOT_INSTALLED_DURING_SLOT_MOVE;

  public String words() {
    return name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
