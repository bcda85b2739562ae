package io.pontoon.common.message;

/** The three namespaces of subscriptions. The order is that of the log and the wire. */
public enum ChannelKind {
  CHANNEL(""),
  PATTERN("p"),
  SHARD("s");

  /**
   * The slot of the empty key. Channels and patterns belong to it, and before cluster version 7
   * shard channels too.
   */
  public static final int SLOT = 0;

  /**
   * Bound on the bytes of patterns times the bytes of a channel: the most steps that matching them
   * may take.
   */
  public static final long MATCH_STEPS_MAX = 1L << 30;

  private final String prefix;

  ChannelKind(String prefix) {
    this.prefix = prefix;
  }

  /** Redis's word for this kind: {@code psubscribe} for {@code subscribe}. */
  public String word(String plain) {
    return prefix + plain;
  }
}
