package io.pontoon.node.wal;

import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * The offsets of the entries in one segment, for all groups. It is built when a follower first
 * needs the segment, so that writing costs nothing and the segment is scanned once however many
 * groups catch up.
 */
@NullMarked
final class SegmentIndex {
  /** The approximate heap overhead of a group's offsets, without their array. */
  private static final int OVERHEAD = 96;

  /** The offsets of consecutive entries of one group. */
  private static final class Offsets {
    long first;
    int count;
    int[] at = new int[4];
  }

  private final Map<Integer, Offsets> groups = new HashMap<>();
  private long scannedTo = Segment.Header.BYTES;
  private long bytes;

  boolean covers(long end) {
    return scannedTo >= end;
  }

  /** Adds the records up to this offset. It stops at one that is damaged. */
  void scan(RecordReader record, long end) throws IOException {
    while (scannedTo < end) {
      int size = record.peek(scannedTo, end);
      if (size == 0) {
        return;
      }
      if (record.type == Record.ENTRY) {
        add(record.group, record.a, (int) scannedTo);
      }
      scannedTo += size;
    }
  }

  /** Adds an entry. As in recovery, it supersedes the entries at and after its index. */
  private void add(int group, long index, int offset) {
    Offsets offsets = groups.get(group);
    if (offsets == null) {
      offsets = new Offsets();
      groups.put(group, offsets);
      bytes += OVERHEAD;
    }
    if (index < offsets.first || index > offsets.first + offsets.count) {
      offsets.first = index;
    }
    offsets.count = (int) (index - offsets.first);
    if (offsets.count == offsets.at.length) {
      bytes += (long) Integer.BYTES * offsets.count;
      offsets.at = Arrays.copyOf(offsets.at, 2 * offsets.count);
    }
    offsets.at[offsets.count++] = offset;
  }

  /** The offset of the latest record of this entry; -1 when there is none. */
  long offset(int group, long index) {
    Offsets offsets = groups.get(group);
    return offsets == null || index < offsets.first || index >= offsets.first + offsets.count
        ? -1
        : offsets.at[(int) (index - offsets.first)];
  }

  /** The heap that this index takes, approximately. */
  long bytes() {
    return bytes;
  }
}
