package io.pontoon.ops.archive.run;

import io.pontoon.common.config.ArchiveConfig;
import org.jspecify.annotations.NullMarked;

/** The archiver's periods, in ms. */
@NullMarked
public record Schedule(long interval, long baseEvery, long retention) {
  public static Schedule of(ArchiveConfig config) {
    return new Schedule(
        config.get(ArchiveConfig.INTERVAL),
        config.get(ArchiveConfig.BASE_EVERY),
        config.retentionMillis());
  }
}
