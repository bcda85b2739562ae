package io.pontoon.common.command;

import io.pontoon.common.command.option.ClusterSettings;

/**
 * The version of Redis that a cluster announces. Clients adapt to it, so it also selects the
 * replies that programs for the other version could misread.
 */
public enum RedisVersion {
  /** What releases up to 0.5.0 announce, with the modules of Redis 8.2. */
  V7_4("7.4.0", 0x070400, 80200),
  V8_8("8.8.0", 0x080800, 80800);

  /** The option of CONFIG that chooses it. */
  public static final String OPTION = "redis-version";

  private final String text;
  private final int number;
  private final int moduleVersion;

  RedisVersion(String text, int number, int moduleVersion) {
    this.text = text;
    this.number = number;
    this.moduleVersion = moduleVersion;
  }

  public static RedisVersion of(ClusterSettings settings) {
    return settings.text(OPTION).equals(V8_8.text) ? V8_8 : V7_4;
  }

  public String text() {
    return text;
  }

  /** One byte for each part, as scripts get it. */
  public int number() {
    return number;
  }

  /** The number in MODULE LIST. */
  public int moduleVersion() {
    return moduleVersion;
  }
}
