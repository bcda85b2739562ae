package io.pontoon.tests.check.queue;

import io.pontoon.tests.check.Operation.Fate;
import io.pontoon.tests.check.queue.Deliveries.Violation;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Checks what the subscribers of one channel received: only messages whose command may have taken
 * effect, each once, and those of one connection in the order sent and without a gap.
 */
@NullMarked
public final class Publications {
  /**
   * A message that a command, a script or a transaction was to publish.
   *
   * @param number increases with each message of a connection
   * @param guaranteed whether a successful reply promises that it is delivered
   * @param command describes its command in a report
   */
  public record Message(
      String text,
      int connection,
      int number,
      long sent,
      Fate fate,
      boolean guaranteed,
      String command) {}

  /**
   * What one connection received.
   *
   * @param confirmed when its subscription was confirmed
   * @param open whether it is still subscribed, and has had time to receive everything
   */
  public record Subscription(
      String subscriber, long confirmed, boolean open, List<String> received) {}

  private Publications() {}

  /** Returns the first violation, if there is any. */
  public static Optional<Violation> check(
      Collection<Message> messages, List<Subscription> subscriptions) {
    Map<String, Message> byText = new HashMap<>();
    messages.forEach(message -> byText.put(message.text(), message));
    return subscriptions.stream()
        .flatMap(subscription -> check(messages, byText, subscription).stream())
        .findFirst();
  }

  private static Optional<Violation> check(
      Collection<Message> messages, Map<String, Message> byText, Subscription subscription) {
    Set<String> received = new HashSet<>();
    Map<Integer, Message> latest = new HashMap<>();
    for (String text : subscription.received()) {
      Message message = byText.get(text);
      if (message == null) {
        return violation("a message from nowhere", subscription, "received " + text);
      }
      if (message.fate() == Fate.REFUSED) {
        return violation("a refused message", subscription, "received " + describe(message));
      }
      if (!received.add(text)) {
        return violation("a message twice", subscription, "received " + describe(message));
      }
      Message before =
          message.fate() == Fate.ANSWERED ? latest.put(message.connection(), message) : null;
      if (before != null && before.number() > message.number()) {
        String both = "received " + describe(before) + "\nbefore " + describe(message);
        return violation("messages out of order", subscription, both);
      }
    }
    for (Message message : messages) {
      Message last = latest.get(message.connection());
      boolean due = subscription.open() || (last != null && last.number() > message.number());
      if (due
          && message.guaranteed()
          && message.fate() == Fate.ANSWERED
          && message.sent() > subscription.confirmed()
          && !received.contains(message.text())) {
        return violation("a lost message", subscription, "did not receive " + describe(message));
      }
    }
    return Optional.empty();
  }

  private static String describe(Message message) {
    return message.text() + " of\n  " + message.command();
  }

  private static Optional<Violation> violation(String kind, Subscription by, String seen) {
    return Optional.of(new Violation(kind, by.subscriber() + " " + seen));
  }
}
