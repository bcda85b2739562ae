package io.pontoon.ops.archive;

import io.pontoon.ops.objectstore.ObjectStore;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds and downloads the log objects of a growing timeline, in order. It lists only the names from
 * its position on, so a poll costs one request.
 */
@NullMarked
public final class LogPoller implements AutoCloseable {
  private final Timeline timeline;

  /** The listed objects that follow {@link #last} without a missing number. */
  private final ArrayDeque<LogName> listed = new ArrayDeque<>();

  private ObjectStore.@Nullable Reads reads;
  private LogName last;
  private @Nullable ArchiveException missing;

  public LogPoller(Timeline timeline, LogName last) {
    this.timeline = timeline;
    this.last = last;
  }

  /** The object that was read last. */
  public LogName last() {
    return last;
  }

  /**
   * The name of the next object, or null if there is none.
   *
   * @param checksEnd whether a new listing is also compared with the timeline's marker
   */
  public @Nullable LogName peek(boolean checksEnd) throws IOException {
    if (listed.isEmpty()) {
      list(checksEnd || missing != null ? marked() : null);
    }
    return listed.peek();
  }

  /** The error to report if the listed objects end at a hole, although a later one is known. */
  public @Nullable ArchiveException missing() {
    return missing;
  }

  /** Whether the names show a consistent cut in the listed objects of the current range. */
  public boolean listsLaterCut() {
    return listed.stream()
        .anyMatch(name -> name.range() == last.range() && name.time() > last.time());
  }

  /** Whether a listed object belongs to a later range. */
  public boolean listsGap() {
    return !listed.isEmpty() && listed.getLast().range() != last.range();
  }

  /** Reads the object that {@link #peek} has named. */
  public LogObject read() throws IOException {
    try {
      LogObject object = timeline.log(listed.remove(), Objects.requireNonNull(reads));
      last = object.name();
      return object;
    } catch (IOException failed) {
      close();
      throw failed;
    }
  }

  private @Nullable LogName marked() throws IOException {
    try {
      LogName marked = LogName.parse(timeline.marker().log());
      return marked != null && marked.sequence() > last.sequence() ? marked : null;
    } catch (IOException failed) {
      if (ArchiveException.isUnreadable(failed)) {
        return null; // As in a restore, the end of the log is then not checked.
      }
      throw failed;
    }
  }

  private void list(@Nullable LogName marked) throws IOException {
    close();
    Map<LogName, Long> sizes = new TreeMap<>(Comparator.comparing(LogName::toString));
    for (ObjectStore.Entry entry : timeline.entries(LogName.prefix(last.sequence())).toList()) {
      LogName name = LogName.parse(entry.name());
      if (name != null) {
        sizes.put(name, entry.size());
      }
    }
    List<LogName> newer =
        sizes.keySet().stream().filter(name -> name.sequence() > last.sequence()).toList();
    Branch branch = newer.isEmpty() ? null : Branch.find(timeline, List.copyOf(sizes.keySet()));
    if (branch != null) {
      throw branch.failure(timeline);
    }
    long next = last.sequence() + 1;
    for (LogName name : LogChain.of(timeline, newer, marked, next)) {
      if (name.sequence() == next + listed.size()) {
        listed.add(name);
      }
    }
    long unlisted = next + listed.size();
    boolean isMissing =
        (marked != null && marked.sequence() >= unlisted)
            || newer.stream().anyMatch(name -> name.sequence() >= unlisted);
    missing =
        isMissing
            ? ArchiveException.damaged(timeline.url(LogName.prefix(unlisted)) + "* is missing")
            : null;
    if (!listed.isEmpty()) {
      reads =
          timeline.logs(
              List.copyOf(listed), name -> sizes.getOrDefault(name, (long) Timeline.PIECE_BYTES));
    }
  }

  /** Forgets the listing and ends its downloads. A later {@link #peek} lists again. */
  @Override
  public void close() {
    listed.clear();
    if (reads != null) {
      reads.close();
      reads = null;
    }
  }
}
