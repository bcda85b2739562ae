package io.pontoon.node.store.index;

/**
 * Running totals of the bytes that a {@link Keyspace} has handled; scripts are bounded by them. A
 * command that names its keys adds the same on every replica. The totals themselves differ, so only
 * such a command's share may decide anything. Like the steps of Lua, that share is part of what an
 * entry of the log means.
 *
 * <p>Not thread-safe: owned by the keyspace's lane.
 */
public final class Traffic {
  private static final int BYTES_OF_STEP = 16;
  private static final int STEPS_OF_ACCESS = 10;

  private final Effort effort;
  private long touched;
  private long grown;
  private long added;

  public Traffic(Effort effort) {
    this.effort = effort;
  }

  /** Bytes of strings that were read, of pages that were looked up, and {@link #grown}. */
  public long touched() {
    return touched + grown;
  }

  /** Bytes of new values and pages, and those added to strings. What is removed is not deducted. */
  public long grown() {
    return grown;
  }

  /** The bytes of all entries that were made or lengthened, less those that were removed. */
  public long added() {
    return added;
  }

  /** Counts a change in the size of entries; negative if they have shrunk. */
  public void add(long bytes) {
    added += bytes;
  }

  public void touch(int bytes) {
    touched += bytes;
    effort.report(STEPS_OF_ACCESS + bytes / BYTES_OF_STEP);
  }

  /** Takes back the reads since {@link #touched} had this value, which only verified something. */
  public void forgetSince(long before) {
    touched = before - grown;
  }

  public void grow(int bytes) {
    grown += Math.max(0, bytes);
    effort.report(STEPS_OF_ACCESS + Math.max(0, bytes) / BYTES_OF_STEP);
  }
}
