package io.pontoon.router.cluster.group;

/**
 * The plain reads of one client at one group. No write of the same client may overtake them: a read
 * that must be sent again, after a lost connection or leader, would return what was written behind
 * it.
 */
public final class ClientReads {
  /** Serial of the latest batch that contains one; 0 for none. */
  long batch;

  /** Whether their replies are probably short, so that the group can keep them for a retry. */
  boolean areShort;

  public void areShort(boolean probably) {
    areShort = probably;
  }
}
