package io.pontoon.ops.archive;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Determines a timeline's valid log objects from a listing that may have extra or missing names.
 */
@NullMarked
final class LogChain {
  private final Timeline timeline;
  private final List<LogName> newestFirst = new ArrayList<>();

  private LogChain(Timeline timeline) {
    this.timeline = timeline;
  }

  /**
   * One object for each sequence number, the oldest first.
   *
   * @param listed sorted by name
   * @param marked an object that was stored before the listing began
   * @param first no object before this number is needed
   */
  static List<LogName> of(
      Timeline timeline, List<LogName> listed, @Nullable LogName marked, long first)
      throws IOException {
    LogChain chain = new LogChain(timeline);
    if (marked != null
        && (listed.isEmpty() || marked.sequence() > listed.getLast().sequence())
        && chain.read(marked) != null) {
      chain.newestFirst.add(marked);
    }
    for (int end = listed.size(); end > 0; ) {
      int begin = end - 1;
      long sequence = listed.get(begin).sequence();
      while (begin > 0 && listed.get(begin - 1).sequence() == sequence) {
        begin--;
      }
      chain.addUnlisted(Math.max(first, sequence + 1));
      chain.addOneOf(listed.subList(begin, end));
      end = begin;
    }
    chain.addUnlisted(first);
    return chain.newestFirst.reversed();
  }

  /**
   * Adds the objects that the listing omitted, by following each object's link to its predecessor.
   */
  private void addUnlisted(long downTo) throws IOException {
    if (newestFirst.isEmpty() || newestFirst.getLast().sequence() <= downTo) {
      return;
    }
    LogObject object = read(newestFirst.getLast());
    while (object != null && object.name().sequence() > downTo) {
      object = read(LogName.parse(object.header().previous()));
      if (object != null) {
        newestFirst.add(object.name());
      }
    }
  }

  /**
   * Chooses among several log objects with the same sequence number, which a replaced archiver's
   * late upload can cause. It adds the one that the next object names as its predecessor.
   */
  private void addOneOf(List<LogName> rivals) throws IOException {
    LogObject successor =
        rivals.size() == 1 || newestFirst.isEmpty() ? null : read(newestFirst.getLast());
    LogName named = successor == null ? null : LogName.parse(successor.header().previous());
    newestFirst.add(named != null && rivals.contains(named) ? named : rivals.getLast());
  }

  /**
   * Reads a log object. Returns null if the object cannot be used. The error is reported later, if
   * the object is needed.
   */
  private @Nullable LogObject read(@Nullable LogName name) throws IOException {
    try {
      return name == null ? null : timeline.log(name);
    } catch (IOException failed) {
      if (ArchiveException.isUnreadable(failed)) {
        return null;
      }
      throw failed;
    }
  }
}
