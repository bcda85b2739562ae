package io.pontoon.ops.process;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.choice.FsyncPolicy;
import io.pontoon.common.config.choice.Preset;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A preset's name does not say that it gives up durability, so a node says so at its start. */
@NullMarked
final class PresetWarning {
  private static final Logger log = LoggerFactory.getLogger(PresetWarning.class);

  private PresetWarning() {}

  static Optional<String> of(NodeConfig config) {
    FsyncPolicy fsync = config.get(NodeConfig.WAL_FSYNC);
    if (config.get(NodeConfig.PRESET) == Preset.NONE || fsync == FsyncPolicy.ALWAYS) {
      return Optional.empty();
    }
    return Optional.of(
        "with this preset, wal.fsync is "
            + fsync.name().toLowerCase(Locale.ROOT)
            + ": a power failure can lose acknowledged writes; set wal.fsync to always to keep"
            + " them");
  }

  static void log(String warning) {
    log.warn(warning);
  }
}
