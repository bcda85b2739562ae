package io.pontoon.ops.mirror.serve;

import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The replication stream that followers can still read: committed batches, and the PINGs between
 * them. An offset is the number of bytes before a position. Owned by the event loop.
 */
@NullMarked
final class Backlog {
  /** Bounds the index, which takes about 100 bytes of heap for each batch. */
  private static final int SLICES_MAX = 1 << 17;

  private static final int ID_BYTES = 20;

  /** A file, the size of its committed batches, and the offset behind the last of them. */
  private record Segment(Path file, long bytes, long end) {}

  private final NavigableMap<Long, Slice> slices = new TreeMap<>();
  private final Deque<Segment> segments = new ArrayDeque<>();
  private String id = randomId();
  private long start;
  private long end;
  private long fileBytes;

  private static String randomId() {
    byte[] bytes = new byte[ID_BYTES];
    new SecureRandom().nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  void add(Path file, long position, long length) {
    append(new Slice(file, position, length));
    if (!segments.isEmpty() && segments.getLast().file.equals(file)) {
      segments.removeLast();
    }
    segments.add(new Segment(file, position + length, end));
    fileBytes += length;
  }

  void ping() {
    Slice ping = Slice.pings(1);
    Map.Entry<Long, Slice> last = slices.lastEntry();
    if (last != null && last.getValue().file() == null) {
      slices.put(last.getKey(), new Slice(null, 0, last.getValue().length() + ping.length()));
      end += ping.length();
    } else {
      append(ping);
    }
  }

  private void append(Slice slice) {
    slices.put(end, slice);
    end += slice.length();
  }

  /** Whether a follower that has this history up to this offset can continue. */
  boolean holds(String history, long offset) {
    return history.equals(id) && offset >= start && offset <= end;
  }

  /** The next bytes after an offset that is held and is not the end. */
  Slice after(long offset, int most) {
    Map.Entry<Long, Slice> entry = Objects.requireNonNull(slices.floorEntry(offset));
    return entry.getValue().part(offset - entry.getKey(), most);
  }

  boolean isInsideBatch(long offset) {
    return offset < end && !slices.containsKey(offset) && after(offset, 1).file() != null;
  }

  /**
   * Drops the oldest files until the rest fits {@code bytesMax}, and returns them for deletion.
   *
   * @param needed no batch after this offset is dropped
   * @param open the file that is being written, which stays
   */
  List<Path> trim(long bytesMax, long needed, @Nullable Path open) {
    List<Path> dropped = new ArrayList<>();
    while (!segments.isEmpty() && (fileBytes > bytesMax || slices.size() > SLICES_MAX)) {
      Segment oldest = segments.getFirst();
      if (oldest.file.equals(open) || oldest.end > needed) {
        break;
      }
      dropped.add(segments.removeFirst().file);
      fileBytes -= oldest.bytes;
      start = oldest.end;
      slices.headMap(start).clear();
    }
    return dropped;
  }

  /** Begins a new history, and returns the files of the old one for deletion. */
  List<Path> reset() {
    List<Path> dropped = trim(0, end, null);
    slices.clear();
    start = end;
    id = randomId();
    return dropped;
  }

  String id() {
    return id;
  }

  long start() {
    return start;
  }

  long end() {
    return end;
  }

  long fileBytes() {
    return fileBytes;
  }
}
