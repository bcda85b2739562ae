package io.pontoon.router.limit;

import io.pontoon.common.config.Quota;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * What one user or one address has used of its quota, over all loops. Any thread; times are
 * monotonic nanoseconds.
 */
final class Account {
  final Scope scope;
  final String name;
  final Quota quota;

  /** Null for no limit. */
  final TokenBucket commands;

  /** Null for no limit. */
  final TokenBucket bytes;

  /** Changed by {@link Accounts} only. */
  final AtomicInteger connections = new AtomicInteger();

  /** Bytes of replies that its connections had not read when their loops last looked. */
  final AtomicLong unread = new AtomicLong();

  final LongAdder allowed = new LongAdder();
  final LongAdder rejected = new LongAdder();

  Account(Scope scope, String name, Quota quota, long burstMillis, long now) {
    this.scope = scope;
    this.name = name;
    this.quota = quota;
    this.commands = bucket(quota.commands(), burstMillis, now);
    this.bytes = bucket(quota.bytes(), burstMillis, now);
  }

  private static TokenBucket bucket(long rate, long burstMillis, long now) {
    return rate == 0 ? null : new TokenBucket(rate, burstMillis, now);
  }

  /** The rate that allows no command now; null when both do. */
  Limit exhausted(long now) {
    if (commands != null && commands.nanosUntilToken(now) > 0) {
      return Limit.COMMANDS;
    }
    return bytes != null && bytes.nanosUntilToken(now) > 0 ? Limit.BYTES : null;
  }

  /** Nanoseconds until both rates allow a command. */
  long nanosUntilAllowed(long now) {
    return Math.max(
        commands == null ? 0 : commands.nanosUntilToken(now),
        bytes == null ? 0 : bytes.nanosUntilToken(now));
  }

  void chargeCommand(long argumentBytes, long now) {
    allowed.increment();
    if (commands != null) {
      commands.take(1, now);
    }
    chargeBytes(argumentBytes, now);
  }

  void chargeBytes(long count, long now) {
    if (bytes != null) {
      bytes.take(count, now);
    }
  }

  /**
   * Whether too much is unread, and a connection with so many bytes of it has no less than the
   * average: at least one has.
   */
  boolean isToBlame(long unreadBytes) {
    long all = unread.get();
    return quota.output() > 0
        && all > quota.output()
        && unreadBytes >= all / Math.max(1, connections.get());
  }

  @Override
  public String toString() {
    return scope == Scope.USER ? "user '" + name + "'" : "address " + name;
  }
}
