package io.pontoon.common.protocol.archive;

import io.pontoon.common.command.option.ClusterSettings;
import java.util.HexFormat;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The IDs in the cluster's settings that identify its archive and the current run of its one
 * archiver. A run ID begins with the revision that the settings had before the ID was stored, so a
 * router can distinguish a replaced run from one that it does not know yet.
 */
@NullMarked
public final class ArchiveRun {
  /** The prefixes of the errors that an archiver gets if its run is not the current one. */
  public static final String STOPPED = "ERR archiving was stopped";

  public static final String REPLACED = "ERR another archiver has taken over";
  public static final String UNKNOWN = "TRYAGAIN this router does not know the archiver's run";

  /** The prefixes of the errors for a log read that can never succeed. */
  public static final String LOG_GONE = "ERR no replica has these log entries any more";

  public static final String GROUP_GONE = "ERR the group has been removed";

  private ArchiveRun() {}

  public static boolean isId(String text) {
    return text.matches("[0-9a-f]{16}");
  }

  public static String newId(ClusterSettings before, long random) {
    return HexFormat.of()
        .toHexDigits(before.revision() << Integer.SIZE | (random >>> Integer.SIZE));
  }

  /** The error reply for an archiver with this run ID; null if its run is the current one. */
  public static @Nullable String refusal(String run, ClusterSettings settings) {
    if (run.equals(settings.archiveRun())) {
      return null;
    }
    long before = HexFormat.fromHexDigitsToLong(run) >>> Integer.SIZE;
    if (!settings.hasChanged(Set.of(ClusterSettings.ARCHIVE_RUN), before)) {
      return UNKNOWN + "; ARCHIVE START begins one";
    }
    return settings.archiveRun().isEmpty()
        ? STOPPED + "; 'pontoon archive run' starts it again"
        : REPLACED + "; a cluster has one archiver at a time";
  }
}
