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
   * Whether the cut can be replayed from this base, because no group's position in it is before the
   * base's. A group that the base lacks is allowed only if it is newer: IDs only grow, so it was
   * already removed if the base has a higher ID.
   */
  public boolean precedes(Cut later) {
    SortedMap<Integer, Long> indexes = cut().indexes();
    return later.marks().stream()
        .allMatch(
            mark ->
                indexes.tailMap(mark.group()).isEmpty()
                    || mark.index() >= indexes.getOrDefault(mark.group(), Long.MAX_VALUE));
  }
}
