package io.pontoon.tests.together;

import org.jspecify.annotations.NullMarked;

/** The channel on which pipelines publish. */
@NullMarked
public enum Channel {
  PLAIN("pipelines", "SUBSCRIBE", ""),
  SHARD("{p0}pipelines", "SSUBSCRIBE", "{p0}");

  private final String key;
  private final String subscribe;
  private final String home;

  Channel(String key, String subscribe, String home) {
    this.key = key;
    this.subscribe = subscribe;
    this.home = home;
  }

  /** The channel's name in commands. */
  public String key() {
    return key;
  }

  /** The command that subscribes to it. */
  public String subscription() {
    return subscribe + " " + key;
  }

  /** A key of the slot that determines which group handles the channel. */
  public String home() {
    return home;
  }
}
