package io.pontoon.common.config;

/**
 * Why something could not start or go on, in one line for the person who started it. Mains print
 * the message and leave with {@link #exitCode}; nobody prints the trace.
 */
public final class StartupException extends Exception {
  /** Whoever starts it again changes nothing; the code of {@code sysexits.h} for that. */
  private static final int CONFIGURATION = 78;

  /** Starting it again does not help before somebody has looked at the disk. */
  private static final int STORAGE = 10;

  private static final int OTHER = 1;

  private final int exitCode;

  public StartupException(String message) {
    this(message, null);
  }

  public StartupException(String message, Throwable cause) {
    this(OTHER, message, cause);
  }

  private StartupException(int exitCode, String message, Throwable cause) {
    super(oneLine(message), cause);
    this.exitCode = exitCode;
  }

  /** A setting is unknown, wrong, or does not fit the others. */
  public static StartupException configuration(String message) {
    return configuration(message, null);
  }

  public static StartupException configuration(String message, Throwable cause) {
    return new StartupException(CONFIGURATION, message, cause);
  }

  /** The disk is full or fails, or a data directory is damaged or another's. */
  public static StartupException storage(String message, Throwable cause) {
    return new StartupException(STORAGE, message, cause);
  }

  /** See ops/docs/deploy.md. */
  public int exitCode() {
    return exitCode;
  }

  private static String oneLine(String message) {
    return message.replaceAll("\\s*\\R\\s*", " ");
  }
}
