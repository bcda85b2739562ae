package io.pontoon.ops.archive;

import io.pontoon.common.protocol.archive.Cut;
import io.pontoon.common.protocol.archive.LogMark;
import java.util.SortedMap;
import org.jspecify.annotations.NullMarked;

/** A snapshot of every group, all from one instant. Later points are replayed from it. */
@NullMarked
public record Base(BaseName name, Manifest manifest) {
  /** The point that this base restores without replaying any log. */
  public Cut cut() {
    return new Cut(
        name.time(),
        true,
        manifest.parts().stream().map(part -> new LogMark(part.group(), part.index())).toList());
  }

  /**
   * Whether the cut {@code later} can be replayed from this base. In every group, the cut's log
   * index must be at or after the base's.
   *
   * <p>The cut may also have a group that the base lacks, if that group was created after the base.
   * Group IDs only grow, so such a group has a higher ID than all of the base's groups. A missing
   * group with a lower ID was removed before the base was taken.
   */
  public boolean precedes(Cut later) {
    SortedMap<Integer, Long> indexes = cut().indexes();
    return later.marks().stream()
        .allMatch(mark ->
            indexes.tailMap(mark.group()).isEmpty()
                || mark.index() >= indexes.getOrDefault(mark.group(), Long.MAX_VALUE));
  }
}
