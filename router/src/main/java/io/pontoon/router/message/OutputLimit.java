package io.pontoon.router.message;

import io.pontoon.common.command.option.ClusterSettings;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The class {@code pubsub} of Redis's {@code client-output-buffer-limit}: a subscriber is
 * disconnected at {@code hard} unread bytes, or when it has had {@code soft} for longer than {@code
 * softNanos}.
 */
public record OutputLimit(long hard, long soft, long softNanos) {
  static OutputLimit of(ClusterSettings settings) {
    List<String> words = List.of(settings.text("client-output-buffer-limit").split(" "));
    int at = words.indexOf("pubsub");
    return new OutputLimit(
        bytes(words.get(at + 1)),
        bytes(words.get(at + 2)),
        TimeUnit.SECONDS.toNanos(Long.parseLong(words.get(at + 3))));
  }

  private static long bytes(String limit) {
    return limit.equals("0") ? Long.MAX_VALUE : Long.parseLong(limit);
  }
}
