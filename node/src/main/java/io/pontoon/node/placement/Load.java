package io.pontoon.node.placement;

import java.util.Collections;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** What groups do and hold, as far as the leader of the meta group has heard. */
public interface Load {
  /** The node that leads a group now; 0 when none does or it is not known. */
  int leader(int group);

  /** How large a group's keys are in bytes; 0 when it is not known. */
  long bytes(int group);

  /**
   * For how long a leaving group has owned no slot, in ms: those who do not know the newest map yet
   * still ask it. 0 when it owns one or it is not known.
   */
  long emptyMillis(int group);

  /** A node's latest report; null if it has sent none lately. */
  default @Nullable LoadReport report(int node) {
    return LoadReport.UNLIMITED;
  }

  /** Whether a node without a report has only just been asked for one. */
  default boolean awaitsReport(int node) {
    return false;
  }

  /** For how long a group has been among {@link Plan#overloaded} without a break, in ms. */
  default long overloadMillis(int group) {
    return 0;
  }

  /** What earlier plans have found about the number of groups and the place of their leaders. */
  default Sizing.Past past() {
    return Sizing.Past.NONE;
  }

  /**
   * The zone that should have the leaders, judged by where commands come from; empty for none. It
   * is the zone that the map records until the load has differed for long enough.
   */
  default String wantedZone() {
    return "";
  }

  /** The slots that scripts need in one group for now, each with that group. */
  default SortedMap<Integer, Integer> gathered() {
    return Collections.emptySortedMap();
  }

  /** For how long every slot has been where the ring wants it, in ms. */
  default long restMillis() {
    return 0;
  }
}
