package io.pontoon.ops.archive;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/**
 * What a timeline held when its archiver last said so. A listing cannot show that the newest object
 * or a manifest is gone, and this can. It may lag, and timelines of release 0.5.0 have none. It is
 * durable: components may only be added, at the end.
 *
 * @param log the name of a stored log object
 * @param manifests the names of the newest manifests; some may have been pruned since
 * @param pauses the newest ones
 */
@NullMarked
public record Marker(String log, List<String> manifests, List<Pause> pauses) {
  public static final Marker NONE = new Marker("", List.of(), List.of());

  /** A pause that began before a range is another range's, even if a wrong clock made it longer. */
  public List<Pause> pausesOf(Range range) {
    return pauses.stream().filter(pause -> pause.from() >= range.logs().getFirst().time()).toList();
  }

  public List<BaseName> bases() {
    return manifests.stream().map(BaseName::ofObject).filter(Objects::nonNull).toList();
  }
}
