package io.pontoon.ops.mirror.serve;

import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs what clients do, at a bounded rate, so that they cannot fill the disk. Warnings have a quota
 * of their own, so that they cannot hide what followers do. Owned by the event loop.
 */
@NullMarked
final class ClientLog {
  private static final Logger log = LoggerFactory.getLogger(ClientLog.class);
  private static final int LINES_PER_TICK = 10;

  private int notes;
  private int warnings;

  void info(String line) {
    if (++notes <= LINES_PER_TICK) {
      log.info("{}", line);
    }
  }

  void warn(String line) {
    if (++warnings <= LINES_PER_TICK) {
      log.warn("{}", line);
    }
  }

  void tick() {
    int omitted = Math.max(0, notes - LINES_PER_TICK) + Math.max(0, warnings - LINES_PER_TICK);
    if (omitted > 0) {
      log.warn("{} further lines about clients were omitted", omitted);
    }
    notes = 0;
    warnings = 0;
  }
}
