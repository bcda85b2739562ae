package io.pontoon.common.protocol;

import io.pontoon.common.codec.WhenAbsent;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The measurements of a router, or of a node's client port, from which the cluster's health is
 * judged. Nodes relay these reports, so that every router judges the same facts.
 *
 * @param id identifies the router
 * @param sequence grows with each report of this router
 * @param traffic of the last {@link #WINDOW_SECONDS}
 * @param loginsRefused in the last five minutes
 * @param certificateExpiry Unix seconds at which the first certificate expires; 0 without TLS
 * @param lastBackup Unix seconds of the newest backup that it knows of; 0 for none
 * @param backupFailures since its start
 * @param stalledMoveMillis for how long the number of pending moves has stayed at the same nonzero
 *     value
 * @param restarting the processes that it has seen restart repeatedly
 */
@NullMarked
public record RouterVitals(
    long id,
    long sequence,
    Traffic traffic,
    long loginsRefused,
    long certificateExpiry,
    long lastBackup,
    long backupFailures,
    long stalledMoveMillis,
    List<String> restarting) {
  @WhenAbsent
  public static final RouterVitals NONE =
      new RouterVitals(0, 0, Traffic.NONE, 0, 0, 0, 0, 0, List.of());

  /**
   * The period that the traffic counts cover. It is short, so that an operator soon sees whether a
   * remedy has worked.
   */
  public static final int WINDOW_SECONDS = 30;

  public static final int REPORT_SECONDS = 5;

  /**
   * Counts of commands and connections.
   *
   * @param failed the commands that got an error that is the cluster's fault
   * @param slow the non-blocking commands that were slower than {@link #SLOW_MILLIS}
   */
  public record Traffic(
      long commands,
      long failed,
      long outOfMemory,
      long indeterminate,
      long slow,
      long crossGroup,
      long clientsRefused) {
    public static final Traffic NONE = new Traffic(0, 0, 0, 0, 0, 0, 0);
    public static final int SLOW_MILLIS = 100;

    public Traffic plus(Traffic other) {
      return add(other, 1);
    }

    public Traffic minus(Traffic other) {
      return add(other, -1);
    }

    private Traffic add(Traffic other, int sign) {
      return new Traffic(
          commands + sign * other.commands,
          failed + sign * other.failed,
          outOfMemory + sign * other.outOfMemory,
          indeterminate + sign * other.indeterminate,
          slow + sign * other.slow,
          crossGroup + sign * other.crossGroup,
          clientsRefused + sign * other.clientsRefused);
    }
  }

  public RouterVitals {
    restarting = List.copyOf(restarting);
  }

  /**
   * Whether the report shows nothing that could indicate a health problem, so that nodes need not
   * relay it.
   */
  public boolean isQuiet() {
    Traffic plain = new Traffic(traffic.commands, 0, 0, 0, 0, 0, 0);
    return equals(new RouterVitals(id, sequence, plain, 0, 0, lastBackup, 0, 0, List.of()));
  }
}
