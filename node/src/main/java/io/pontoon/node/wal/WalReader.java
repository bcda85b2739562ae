package io.pontoon.node.wal;

import io.pontoon.common.env.Clock;
import io.pontoon.common.env.Disk;
import io.pontoon.common.env.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Reads committed entries back from the open WAL, for followers that lag. The reader is owned by
 * the thread that maintains the WAL. Only that thread renames or deletes freed segments, so a
 * segment cannot disappear during a read.
 */
@NullMarked
public final class WalReader {
  /** The most heap for all cached segment indexes, in bytes. It covers about a million entries. */
  private static final long INDEX_BYTES_MAX = 8 << 20;

  private static final int SCAN_WINDOW = 256 << 10;

  /**
   * The size of one file read. It is small, because a group's entries are interleaved with those of
   * all other groups.
   */
  private static final int READ_WINDOW = 16 << 10;

  /**
   * Each entry counts this much in addition to its payload, so that a read of empty entries is
   * bounded too.
   */
  private static final int ENTRY_OVERHEAD = 64;

  private static final long IDLE_NANOS = 10_000_000_000L;

  private final Disk disk;
  private final WalConfig config;
  private final Clock clock;
  private final GroupTable groups;

  /** The cached indexes by segment number, least recently used first. */
  private final LinkedHashMap<Long, SegmentIndex> indexes = new LinkedHashMap<>(16, 0.75f, true);

  private long indexBytes;
  private long usedAt;
  private @Nullable ByteBuffer buffer;

  WalReader(Disk disk, WalConfig config, Clock clock, GroupTable groups) {
    this.disk = disk;
    this.config = config;
    this.clock = clock;
    this.groups = groups;
  }

  /**
   * Reads a group's entries from {@code first} on, at most up to {@code last}, until their size
   * reaches {@code bytes}. Their writes must have completed, and they must be committed.
   *
   * @return at least one entry; none if the log has released the first
   * @throws WalDamagedException if the first entry is damaged
   */
  public List<WalEntry> read(int group, long first, long last, long bytes) throws IOException {
    GroupState state = groups.find(group);
    GroupState.Span span = state == null ? null : state.locate(first);
    if (span == null || !disk.exists(span.segment().name)) {
      return new ArrayList<>();
    }
    usedAt = clock.monotonicNanos();
    Segment segment = span.segment();
    List<WalEntry> entries = new ArrayList<>();
    try (DiskFile file = disk.open(segment.name)) {
      long end = segment.end;
      SegmentIndex index = index(segment, file, end);
      RecordReader record = reader(segment, file, READ_WINDOW);
      long left = bytes;
      for (long next = first; next <= Math.min(last, span.last()) && left > 0; next++) {
        long at = index.covers(end) ? index.offset(group, next) : -1;
        if (at < 0 || record.read(at, end) == 0 || record.group != group || record.a != next) {
          if (entries.isEmpty()) {
            String what = "entry " + next + " of group " + group + " cannot be read";
            throw new WalDamagedException(disk.describe(), segment.name, Math.max(0, at), what);
          }
          break;
        }
        entries.add(new WalEntry(next, record.b, record.kind, record.payload()));
        left -= record.length() + ENTRY_OVERHEAD;
      }
    }
    return entries;
  }

  private SegmentIndex index(Segment segment, DiskFile file, long end) throws IOException {
    SegmentIndex index = indexes.computeIfAbsent(segment.number, number -> new SegmentIndex());
    if (!index.covers(end)) {
      indexBytes -= index.bytes();
      try {
        index.scan(reader(segment, file, SCAN_WINDOW), end);
      } finally {
        indexBytes += index.bytes();
      }
      while (indexBytes > INDEX_BYTES_MAX && indexes.size() > 1) {
        indexBytes -= indexes.pollFirstEntry().getValue().bytes();
      }
    }
    return index;
  }

  private RecordReader reader(Segment segment, DiskFile file, int window) throws IOException {
    if (buffer == null) {
      buffer = RecordReader.window(SCAN_WINDOW);
    }
    ByteBuffer part = buffer.slice(0, window).order(buffer.order());
    RecordReader reader = new RecordReader(file, config.maxRecordBytes(), part);
    reader.salt(segment.salt);
    return reader;
  }

  /** Frees the cached segment indexes when no follower has needed the log for a while. */
  void dropIfIdle() {
    if (!indexes.isEmpty() && clock.monotonicNanos() - usedAt > IDLE_NANOS) {
      indexes.clear();
      indexBytes = 0;
    }
  }
}
