package io.pontoon.tests.check.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.tests.check.Operation.Fate;
import io.pontoon.tests.check.queue.Deliveries.Violation;
import io.pontoon.tests.check.queue.Publications.Message;
import io.pontoon.tests.check.queue.Publications.Subscription;
import java.util.List;
import org.junit.jupiter.api.Test;

class PublicationsTest {
  private static final List<Message> SENT =
      List.of(
          new Message("early", 1, 0, 1, Fate.ANSWERED, true, ""),
          new Message("a", 1, 1, 10, Fate.ANSWERED, true, ""),
          new Message("refused", 1, 2, 11, Fate.REFUSED, true, ""),
          new Message("unknown", 1, 3, 12, Fate.UNKNOWN, true, ""),
          new Message("optional", 1, 4, 13, Fate.ANSWERED, false, ""),
          new Message("b", 1, 5, 14, Fate.ANSWERED, true, ""),
          new Message("other", 2, 6, 15, Fate.ANSWERED, true, ""));

  private static String verdict(boolean open, String... received) {
    return Publications.check(SENT, List.of(new Subscription("s", 5, open, List.of(received))))
        .map(Violation::kind)
        .orElse("ok");
  }

  @Test
  void onlyGuaranteedMessagesSinceTheSubscriptionAreDue() {
    assertEquals("ok", verdict(true, "other", "a", "b"));
    assertEquals("ok", verdict(true, "early", "a", "optional", "b", "other", "unknown"));
    assertEquals("a lost message", verdict(true, "a", "b"));
  }

  @Test
  void aClosedSubscriptionMayEndEarlyButHasNoGap() {
    assertEquals("ok", verdict(false, "a"));
    assertEquals("a lost message", verdict(false, "b"));
  }

  @Test
  void messagesArriveOnceAndInOrder() {
    assertEquals("a message twice", verdict(false, "unknown", "unknown"));
    assertEquals("messages out of order", verdict(false, "b", "a"));
    assertEquals("messages out of order", verdict(false, "optional", "a"));
  }

  @Test
  void whatWasNotExecutedIsNotPublished() {
    assertEquals("a refused message", verdict(false, "refused"));
    assertEquals("a message from nowhere", verdict(false, "invented"));
  }
}
