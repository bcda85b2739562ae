package io.pontoon.router.message;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.message.Notice;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class EventMergerTest {
  private final List<String> published = new ArrayList<>();
  private final EventMerger merger =
      new EventMerger(event -> published.add(event.event() + " " + event.key()));

  private static Notice.KeyEvent event(String name, String key) {
    return new Notice.KeyEvent(0, name, 0, key);
  }

  private void half(long transaction, long rank, String name, String key) {
    merger.add(
        new Notice.PartEvents(transaction, 2, new TreeMap<>(Map.of(rank, event(name, key)))), 0);
  }

  @Test
  void aTransactionComesInItsOrderAndEachKeyInItsOwn() {
    half(1, 1, "rename_to", "b");
    merger.add(event("del", "b"), 0);
    merger.add(event("set", "a"), 0);
    half(1, 0, "rename_from", "a");
    assertEquals(List.of("set a", "rename_from a", "rename_to b", "del b"), published);
  }

  @Test
  void groupsMayCommitUnrelatedTransactionsInDifferentOrders() {
    half(1, 0, "set", "a");
    half(2, 0, "set", "c");
    half(2, 1, "set", "d");
    half(1, 1, "set", "b");
    assertEquals(List.of("set c", "set d", "set a", "set b"), published);
  }

  @Test
  void aPartThatNeverComesHoldsUpItsSuccessorsForASecond() {
    half(1, 0, "set", "a");
    half(2, 0, "del", "a");
    half(2, 1, "del", "c");
    assertEquals(List.of(), published);
    merger.expire(1_000_000_000);
    assertEquals(List.of("set a", "del a", "del c"), published);
  }
}
