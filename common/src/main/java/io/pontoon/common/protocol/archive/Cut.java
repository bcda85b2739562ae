package io.pontoon.common.protocol.archive;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Committed positions of the groups' logs.
 *
 * @param time ms since 1970 by the router's clock; no write that was sent later is included
 * @param consistent whether the positions of all groups are from the same instant. Otherwise they
 *     are only the log ends of those groups that had a leader
 */
@NullMarked
public record Cut(long time, boolean consistent, List<LogMark> marks) {
  public Cut {
    marks = List.copyOf(marks);
  }

  /** The indexes by group, in a new map. */
  public SortedMap<Integer, Long> indexes() {
    SortedMap<Integer, Long> indexes = new TreeMap<>();
    marks.forEach(mark -> indexes.put(mark.group(), mark.index()));
    return indexes;
  }

  public static Cut of(long time, boolean consistent, SortedMap<Integer, Long> indexes) {
    List<LogMark> marks = new ArrayList<>();
    indexes.forEach((group, index) -> marks.add(new LogMark(group, index)));
    return new Cut(time, consistent, marks);
  }
}
