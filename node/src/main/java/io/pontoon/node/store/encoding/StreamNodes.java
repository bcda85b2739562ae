package io.pontoon.node.store.encoding;

import org.jspecify.annotations.NullMarked;

/**
 * Finds the entries with which Redis would begin the nodes of a stream, because an approximate trim
 * removes whole nodes. Pontoon does not store these boundaries. It fills nodes again from the first
 * entry on, which gives Redis's result as long as the stream has only been trimmed approximately.
 */
@NullMarked
public final class StreamNodes {
  /** A listpack's header and end, and the master entry's two counts and terminator. */
  private static final int NODE_BYTES = 7 + 3 * 2;

  private static final int FLAGS_BYTES = 2;

  private final int entriesMax;
  private final long bytesMax;

  /**
   * The entries that remain of the present node if all earlier nodes were full by their count; 0
   * after the first node.
   */
  private long rest;

  private int count;
  private long bytes;
  private StreamId master = StreamId.MIN;
  private long masterNames;
  private long masterBytes;

  /** {@code removed} is the number of entries that the stream has lost before the first one. */
  public StreamNodes(int entriesMax, long bytesMax, long removed) {
    this.entriesMax = entriesMax;
    this.bytesMax = bytesMax;
    this.rest = entriesMax - Long.remainderUnsigned(removed, entriesMax);
  }

  /** Adds the next entry. Returns whether it begins a node other than the first. */
  public boolean add(StreamEntries entry) {
    long textBytes = 0;
    long nameBytes = 0;
    long valueBytes = 0;
    int fields = entry.fields();
    for (int i = 0; i < 2 * fields; i += 2) {
      textBytes += (long) entry.length(i) + entry.length(i + 1);
      nameBytes += entry.listpackBytes(i);
      valueBytes += entry.listpackBytes(i + 1);
    }
    nameBytes += integerBytes(fields);
    StreamId id = entry.id();
    long names = entry.namesHash();
    boolean begins = count > 0 && (bytes + textBytes >= bytesMax || isFullByCount());
    if (begins || count == 0) {
      rest = begins ? 0 : rest;
      count = 0;
      masterBytes = NODE_BYTES + nameBytes;
      bytes = masterBytes;
      master = id;
      masterNames = names;
    }
    boolean hasOwnNames = names != masterNames;
    bytes +=
        FLAGS_BYTES
            + integerBytes(id.millis() - master.millis())
            + integerBytes(id.sequence() - master.sequence())
            + (hasOwnNames ? nameBytes : 0)
            + valueBytes
            + integerBytes(hasOwnNames ? 2L * fields + 4 : fields + 3L)
            + integerBytes(count + 1L)
            - integerBytes(count);
    count++;
    return begins;
  }

  /** Whether the present node has taken only a small part of its bytes so far. */
  public boolean isShort() {
    return bytes < bytesMax / 16;
  }

  /**
   * An exact trim may have taken a part of the first node. The count of removed entries tells how
   * large a part only if entries of this size fill their nodes by count.
   */
  private boolean isFullByCount() {
    return count == entriesMax
        || (count == rest && (bytes - masterBytes) * entriesMax / count < bytesMax);
  }

  /** The bytes of an integer in a listpack, with its back length. */
  static int integerBytes(long number) {
    int bits = Long.SIZE + 1 - Long.numberOfLeadingZeros(number ^ (number >> 63));
    if (number >= 0 && number <= 127) {
      return 2;
    }
    return bits <= 13 ? 3 : bits <= 16 ? 4 : bits <= 24 ? 5 : bits <= 32 ? 6 : 10;
  }

  /** The same for a string that is no integer. */
  static int stringBytes(int length) {
    int encoded = length + (length < 64 ? 1 : length < 4096 ? 2 : 5);
    return encoded + (encoded <= 127 ? 1 : encoded < 16_383 ? 2 : encoded < 2_097_151 ? 3 : 4);
  }
}
