package io.pontoon.router.limit;

import io.pontoon.common.resp.RespWriter;
import java.util.Locale;

/** The reply to {@code RATELIMIT}: the load of the caller's loop, and the caller's own accounts. */
public final class RateLimitReply {
  private RateLimitReply() {}

  /**
   * Writes it, on the caller's loop.
   *
   * @param pendingWrites writes of this loop's clients that have no reply yet
   * @param pendingCommands the same for all commands
   * @param now monotonic nanoseconds
   */
  public static void write(
      RespWriter to,
      LoadShedder shedder,
      long pendingWrites,
      long pendingCommands,
      ClientQuota quota,
      long now) {
    to.map(5);
    fraction(to, "backpressure_level", shedder.pressure());
    integer(to, "queue_delay_us", shedder.delayNanos() / 1_000);
    to.bulk("queue_depths");
    to.map(2);
    integer(to, "pending_writes", pendingWrites);
    integer(to, "pending_commands", pendingCommands);
    to.bulk("rate_limiter");
    account(to, quota.user(), now);
    to.bulk("address_limiter");
    account(to, quota.address(), now);
  }

  private static void account(RespWriter to, Account account, long now) {
    if (account == null) {
      to.nil();
      return;
    }
    long allowed = account.allowed.sum();
    long rejected = account.rejected.sum();
    to.map(15);
    to.bulk("type");
    to.bulk("token_bucket");
    to.bulk("name");
    to.bulk(account.name);
    bucket(to, "", account.quota.commands(), account.commands, now);
    bucket(to, "bytes_", account.quota.bytes(), account.bytes, now);
    integer(to, "total_requests", allowed + rejected);
    integer(to, "allowed", allowed);
    integer(to, "rejected", rejected);
    fraction(to, "rejection_rate", (double) rejected / Math.max(1, allowed + rejected));
    integer(to, "connections", account.connections.get());
    integer(to, "connections_max", account.quota.connections());
    integer(to, "unread_bytes", account.unread.get());
  }

  /** Three fields, all 0 without a bucket. */
  private static void bucket(
      RespWriter to, String prefix, long rate, TokenBucket bucket, long now) {
    integer(to, prefix + "rate", rate);
    integer(to, prefix + "burst", bucket == null ? 0 : bucket.capacity());
    integer(to, prefix + "tokens", bucket == null ? 0 : bucket.tokens(now));
  }

  private static void integer(RespWriter to, String name, long value) {
    to.bulk(name);
    to.integer(value);
  }

  private static void fraction(RespWriter to, String name, double value) {
    to.bulk(name);
    to.number(String.format(Locale.ROOT, "%.3f", value));
  }
}
