package io.pontoon.node.store.encoding;

/** A consumer of a group: a copy, which {@link StreamGroups#put} stores. */
public final class StreamConsumer {
  /** In place of {@link #activeAt}: it has never got an entry. */
  public static final long NEVER = -1;

  private final byte[] name;
  public final int group;
  public final int number;

  /** When it last asked for entries. */
  public long seenAt;

  /** When it last got one, or {@link #NEVER}. */
  public long activeAt;

  public StreamConsumer(byte[] name, int group, int number, long seenAt, long activeAt) {
    this.name = name;
    this.group = group;
    this.number = number;
    this.seenAt = seenAt;
    this.activeAt = activeAt;
  }

  public byte[] name() {
    return name;
  }

  /** Whether a pending entry is its own. */
  public boolean has(StreamPending pending) {
    return pending.consumer() == number;
  }
}
