package io.pontoon.common.command;

/** The version of Redis that clients and scripts are told. */
public final class RedisVersion {
  private static final int MAJOR = 7;
  private static final int MINOR = 4;
  private static final int PATCH = 0;

  public static final String TEXT = MAJOR + "." + MINOR + "." + PATCH;

  /** One byte for each part. */
  public static final int NUMBER = MAJOR << 16 | MINOR << 8 | PATCH;

  private RedisVersion() {}
}
