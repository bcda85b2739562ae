package io.pontoon.router.message;

/**
 * The class {@code pubsub} of Redis's {@code client-output-buffer-limit}: a subscriber is
 * disconnected at {@code hard} unread bytes, or when it has had {@code soft} for longer than {@code
 * softNanos}.
 */
public record OutputLimit(long hard, long soft, long softNanos) {
  static final OutputLimit STANDARD = new OutputLimit(32 << 20, 8 << 20, 60_000_000_000L);
}
