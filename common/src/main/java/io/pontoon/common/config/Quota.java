package io.pontoon.common.config;

/**
 * What one user or one client address may use of a router, or of a node's client ports. Each figure
 * is 0 for no limit.
 *
 * @param commands a second
 * @param bytes of arguments and replies, a second
 * @param connections at once
 * @param output bytes of replies that its connections have not read, together
 * @param timeMillis for which one command may wait for a key or run a script
 * @param memory bytes of a user's private keyspace, in the whole cluster
 */
public record Quota(
    long commands, long bytes, long connections, long output, long timeMillis, long memory) {
  /** No limits. */
  public static final Quota NONE = new Quota(0, 0, 0, 0, 0, 0);
}
