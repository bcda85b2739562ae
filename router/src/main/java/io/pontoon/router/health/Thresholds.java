package io.pontoon.router.health;

import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/** The thresholds that the verdict shares with the generated alerts and dashboards. */
@NullMarked
public final class Thresholds {
  /** The fractions of free space below which a disk counts as low or full. */
  public static final double DISK_LOW = 0.2;

  public static final double DISK_FULL = 0.07;

  /** The fraction of its memory limit at which a node's usage counts as high. */
  public static final double MEMORY_HIGH = 0.85;

  /** The fraction of their time that a node's lanes may wait for cold values. */
  public static final double COLD_WAIT = 0.5;

  /**
   * Thresholds for failed, indeterminate and cross-group commands, as fractions of all commands.
   */
  public static final double FAILURE_RATIO = 0.01;

  public static final double INDETERMINATE_RATIO = 0.001;
  public static final double CROSS_GROUP_RATIO = 0.1;
  public static final int CROSS_GROUP_PER_SECOND = 100;

  /** The fraction of commands or syncs that may be slow. Above it, the 99th percentile is slow. */
  static final double SLOW_RATIO = 0.01;

  /** The threshold for refused logins in five minutes. */
  public static final int LOGINS_REFUSED = 10;

  /** The threshold for restarts in fifteen minutes. */
  public static final int RESTARTS = 3;

  public static final Duration BACKUP_AGE = Duration.ofDays(2);
  public static final Duration CERTIFICATE_CRITICAL = Duration.ofDays(1);
  public static final Duration CERTIFICATE_WARNING = Duration.ofDays(7);

  private Thresholds() {}
}
