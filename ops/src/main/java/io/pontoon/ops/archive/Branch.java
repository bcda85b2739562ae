package io.pontoon.ops.archive;

import io.pontoon.common.protocol.archive.Cut;
import io.pontoon.common.protocol.archive.EntryFragment;
import io.pontoon.common.protocol.archive.LogMark;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The place where two clusters continued one timeline, as clones of the same volumes can. Two log
 * objects with the same sequence number do not prove a branch: a replaced archiver's late upload
 * causes that too, within one history.
 *
 * @param first the first object of one branch
 * @param second the first object of the other branch
 */
@NullMarked
public record Branch(LogName first, LogName second) {
  private static final int OBJECTS_COMPARED = 10;
  private static final int ENTRIES_COMPARED = 100_000;
  private static final long CLOCKS_DIFFER_MILLIS = 1_000;

  /** The first branch among log objects that are sorted by name; null if there is none. */
  public static @Nullable Branch find(Timeline timeline, List<LogName> logs) throws IOException {
    Set<List<String>> compared = new HashSet<>();
    for (int i = 1; i < logs.size(); i++) {
      LogName one = logs.get(i - 1);
      LogName other = logs.get(i);
      if (one.sequence() == other.sequence()
          && !one.run().equals(other.run())
          && compared.add(Stream.of(one.run(), other.run()).sorted().toList())) {
        List<LogName> later = logs.subList(i - 1, logs.size());
        String parentRun = i < 2 ? "" : logs.get(i - 2).run();
        Side left = new Side(timeline, later, one.run(), parentRun);
        Side right = new Side(timeline, later, other.run(), parentRun);
        if (left.contradicts(right) || right.contradicts(left)) {
          return new Branch(one, other);
        }
      }
    }
    return null;
  }

  /**
   * The first log objects of one archiver run, starting at a sequence number that two runs share.
   */
  private static final class Side {
    private final Map<LogMark, Long> checksums = new HashMap<>();
    private final List<Cut> cuts = new ArrayList<>();
    private final Set<Integer> ranges = new HashSet<>();
    private final boolean continuesRun;
    private int objects;

    Side(Timeline timeline, List<LogName> logs, String run, String parentRun) throws IOException {
      continuesRun = run.equals(parentRun);
      for (LogName name :
          logs.stream().filter(each -> each.run().equals(run)).limit(OBJECTS_COMPARED).toList()) {
        try {
          add(timeline.log(name));
        } catch (IOException failed) {
          if (!ArchiveException.isUnreadable(failed)) {
            throw failed;
          }
        }
      }
    }

    private void add(LogObject object) {
      objects++;
      ranges.add(object.name().range());
      cuts.add(object.header().lastPoint(0));
      ByteBuffer fragments = object.fragments();
      while (fragments.hasRemaining() && checksums.size() < ENTRIES_COMPARED) {
        EntryFragment fragment = EntryFragment.read(fragments);
        if (fragment.offset() == 0 && fragment.end() == fragment.total()) {
          new LogEntry.Assembler()
              .add(
                  fragment,
                  entry ->
                      checksums.put(new LogMark(entry.group(), entry.index()), entry.checksum()));
        }
      }
    }

    /**
     * Whether this side and {@code other} have different histories. Sides with different range
     * numbers have no common entries to compare. They count as different if both have at least
     * {@link #OBJECTS_COMPARED} objects.
     */
    boolean contradicts(Side other) {
      return (Math.min(objects, other.objects) == OBJECTS_COMPARED && !ranges.equals(other.ranges))
          || checksums.entrySet().stream()
              .anyMatch(entry ->
                  !other
                      .checksums
                      .getOrDefault(entry.getKey(), entry.getValue())
                      .equals(entry.getValue()))
          || ((continuesRun || objects > 1)
              && ranges.equals(other.ranges)
              && cuts.stream()
                  .anyMatch(cut -> other.cuts.stream().anyMatch(theirs -> lacks(cut, theirs))));
    }

    /**
     * Whether {@code cut} is clearly later than {@code earlier}, and yet has a lower log index in
     * some group. That happens if {@code cut} comes from an idle clone of the cluster.
     */
    private static boolean lacks(Cut cut, Cut earlier) {
      Map<Integer, Long> indexes = cut.indexes();
      return cut.time() - earlier.time() > CLOCKS_DIFFER_MILLIS
          && earlier.marks().stream()
              .anyMatch(mark -> indexes.getOrDefault(mark.group(), Long.MAX_VALUE) < mark.index());
    }
  }

  public long sequence() {
    return first.sequence();
  }

  public ArchiveException failure(Timeline timeline) {
    return ArchiveException.branched(
        "%s branches: two clusters have continued it, one with %s and one with %s. Restore a point before them with --at, or move away the objects whose names have the other cluster's run, %s or %s, from that number on"
            .formatted(timeline.url(""), first, second, first.run(), second.run()));
  }
}
