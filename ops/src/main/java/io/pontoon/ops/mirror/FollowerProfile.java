package io.pontoon.ops.mirror;

import io.pontoon.common.rdb.RdbTarget;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * What a mirror's followers understand.
 *
 * @param server their version; {@link RdbTarget#DEFAULT} stands for Pontoon
 * @param skipsUnsupported whether a key of a type that they lack is left out. Otherwise it stops
 *     the mirror
 */
@NullMarked
public record FollowerProfile(
    RdbTarget server, Set<ServerModule> modules, boolean skipsUnsupported) {
  /** The modules that {@code --modules} can name. */
  public enum ServerModule {
    JSON,
    BLOOM,
    TIMESERIES,
    SEARCH
  }

  public static final FollowerProfile PONTOON =
      new FollowerProfile(RdbTarget.DEFAULT, EnumSet.allOf(ServerModule.class), false);

  public FollowerProfile {
    modules = Set.copyOf(modules);
  }

  public boolean isPontoon() {
    return server.equals(RdbTarget.DEFAULT);
  }
}
