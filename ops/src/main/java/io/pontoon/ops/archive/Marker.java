package io.pontoon.ops.archive;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/**
 * The archiver's latest record of a timeline's contents. A listing cannot show that the newest
 * object or a manifest is gone, but the marker can. It may lag, and timelines of release 0.5.0 have
 * none. It is durable: components may only be added, at the end.
 *
 * @param log the name of a stored log object
 * @param manifests the names of the newest manifests; some may have been pruned since
 * @param pauses the newest pauses
 */
@NullMarked
public record Marker(String log, List<String> manifests, List<Pause> pauses) {
  public static final Marker NONE = new Marker("", List.of(), List.of());

  /**
   * The marker's pauses that belong to a range. A pause that began before the range is excluded,
   * even if a wrong clock makes the pause appear to overlap the range.
   */
  public List<Pause> pausesOf(Range range) {
    return pauses.stream().filter(pause -> pause.from() >= range.logs().getFirst().time()).toList();
  }

  public List<BaseName> bases() {
    return manifests.stream().map(BaseName::ofObject).filter(Objects::nonNull).toList();
  }
}
