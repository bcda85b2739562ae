package io.pontoon.node.raft.timing;

import java.util.Arrays;

/**
 * The other replicas' nodes as the host reports them. Holds only exceptions, so it is nearly always
 * empty.
 */
public final class PeerReachability {
  private static final int[] NOBODY = {};

  private int[] silent = NOBODY;
  private int[] distrusted = NOBODY;

  /** Returns whether this is a change. */
  public boolean heard(int replica, boolean heard) {
    int[] before = silent;
    silent = heard ? without(silent, replica) : with(silent, replica);
    return silent != before;
  }

  /** Returns whether this is a change. */
  public boolean clockTrusted(int replica, boolean trusted) {
    int[] before = distrusted;
    distrusted = trusted ? without(distrusted, replica) : with(distrusted, replica);
    return distrusted != before;
  }

  public boolean isHeard(int replica) {
    return !contains(silent, replica);
  }

  public boolean allClocksTrusted() {
    return distrusted.length == 0;
  }

  public boolean isClockTrusted(int replica) {
    return !contains(distrusted, replica);
  }

  private static boolean contains(int[] ids, int id) {
    for (int each : ids) {
      if (each == id) {
        return true;
      }
    }
    return false;
  }

  private static int[] with(int[] ids, int id) {
    if (contains(ids, id)) {
      return ids;
    }
    int[] more = Arrays.copyOf(ids, ids.length + 1);
    more[ids.length] = id;
    return more;
  }

  private static int[] without(int[] ids, int id) {
    if (!contains(ids, id)) {
      return ids;
    }
    int[] fewer = new int[ids.length - 1];
    int count = 0;
    for (int each : ids) {
      if (each != id) {
        fewer[count++] = each;
      }
    }
    return fewer.length == 0 ? NOBODY : fewer;
  }
}
