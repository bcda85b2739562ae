package io.pontoon.ops.process;

import com.sun.management.UnixOperatingSystemMXBean;
import io.pontoon.common.config.RouterConfig;
import java.lang.management.ManagementFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** How many clients a process can take by the number of files that it may open, as Redis has it. */
final class OpenFiles {
  private static final Logger log = LoggerFactory.getLogger(OpenFiles.class);

  /** For all that is no client: jars, logs, event loops, and connections to nodes. */
  private static final int OTHERS = 256;

  private OpenFiles() {}

  /** The same settings, with no more clients than this process can take. */
  static RouterConfig fit(RouterConfig config) {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
        ? fit(config, system.getMaxFileDescriptorCount())
        : config;
  }

  static RouterConfig fit(RouterConfig config, long filesMax) {
    int asked = config.get(RouterConfig.MAX_CLIENTS);
    // With very few files half of them is the better guess.
    long possible = Math.max(1, Math.max(filesMax - OTHERS, filesMax / 2));
    if (filesMax <= 0 || asked <= possible) {
      return config;
    }
    log.warn(
        "router.max-clients is {}, but this process may open only {} files: it is reduced to {}. To"
            + " allow more, raise 'ulimit -n'",
        asked,
        filesMax,
        possible);
    return config.with(RouterConfig.MAX_CLIENTS, (int) possible);
  }
}
