package io.pontoon.node.placement;

import io.pontoon.node.meta.MapChange;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The changes that placement asks for, and those that it holds back because nothing has room. */
@NullMarked
public record Plan(List<MapChange> changes, Blocked blocked) {
  /**
   * Replicas and slots that have to move and fit nowhere.
   *
   * @param reason why the first of them does not fit; empty if there is none
   */
  public record Blocked(int replicas, int slots, String reason) {
    public static final Blocked NOTHING = new Blocked(0, 0, "");
  }
}
