package io.pontoon.node.store;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.node.store.index.PageIds;
import io.pontoon.node.store.staging.StagedValues;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * A page ID counts as used if its slot has a page with that ID, or if an undo can restore such a
 * page. Otherwise the ID is free.
 */
class PageIdsTest {
  private static final int SLOT = 7;
  private static final long ID = 1 << 16;

  private final Keyspace keyspace = new Keyspace();
  private final Pages pages = keyspace.writer().pages();

  @AfterEach
  void close() {
    keyspace.close();
  }

  private void put(long id, int page) {
    pages.put(SLOT, id, page, new byte[1], 1);
  }

  @Test
  void theCountsFollowAModelWhileTablesGrowAndShrink() {
    SplittableRandom random = new SplittableRandom(1);
    PageIds ids = new PageIds();
    Map<Long, Integer> model = new HashMap<>();
    for (int step = 0; step < 400_000; step++) {
      long id = random.nextInt(20_000);
      assertEquals(model.containsKey(id), ids.isUsed(SLOT, id));
      if (step < 100_000 && random.nextBoolean()) {
        ids.add(SLOT, id);
        model.merge(id, 1, Integer::sum);
      } else if (model.containsKey(id)) {
        ids.remove(SLOT, id, false);
        model.computeIfPresent(id, (_, count) -> count == 1 ? null : count - 1);
      }
    }
    model.forEach((id, count) -> {
      for (int i = 0; i < count; i++) {
        ids.remove(SLOT, id, false);
      }
    });
    assertEquals(0, ids.bytes());
  }

  @Test
  void anyPageKeepsItsIdInUseWhicheverVersionHasMadeIt() {
    keyspace.uniquePageIds(false);
    put(ID, 1000);
    assertEquals(ID, pages.freeId(SLOT, ID));
    keyspace.uniquePageIds(true);
    assertNotEquals(ID, pages.freeId(SLOT, ID));
    assertEquals(ID, pages.freeId(SLOT + 1, ID));
    keyspace.removeEntry(pages.find(SLOT, ID, 1000));
    assertEquals(ID, pages.freeId(SLOT, ID));
  }

  @Test
  void anIdStaysInUseWhileAnOpenTransactionCanRestoreItsPages() {
    put(ID, 5);
    for (boolean keep : new boolean[] {false, true}) {
      keyspace.journals().resume();
      keyspace.removeEntry(pages.find(SLOT, ID, 5));
      keyspace.journals().suspend();
      assertNotEquals(ID, pages.freeId(SLOT, ID));
      keyspace.journals().endSuspended(keep);
      assertEquals(keep, pages.freeId(SLOT, ID) == ID);
    }
  }

  /** Each tick asks, so the answer must not take longer with every staged value. */
  @Test
  void freeingSkipsTheValuesOfATransactionTogether() {
    for (int i = 0; i < 10_000; i++) {
      pages.detach(SLOT, ID + i, 0);
      pages.detach(SLOT + 1, i * ID, 0);
    }
    int[] questions = {0};
    keyspace.memory().sparePages(id -> ++questions[0] > 0 && id / ID == 1);
    assertFalse(keyspace.memory().hasPagesToFree(slot -> ++questions[0] > 0 && slot == SLOT));
    assertEquals(3, questions[0]);

    for (long id : new long[] {ID - 1, 2 * ID}) {
      pages.detach(SLOT, id, 0);
    }
    keyspace.memory().freePages(Integer.MAX_VALUE, slot -> slot == SLOT);
    assertFalse(pages.isDetached(SLOT, ID - 1));
    assertFalse(pages.isDetached(SLOT, 2 * ID));
    assertEquals(20_000, pages.queued());
  }

  @Test
  void aStagedValueGetsOnlyIdsThatNobodyElseHas() {
    StagedValues staged = new StagedValues(keyspace);
    byte[] transaction = "first".getBytes(US_ASCII);
    put(ID + 1, 9);
    assertFalse(staged.reserve(SLOT, ID, transaction));
    keyspace.removeEntry(pages.find(SLOT, ID + 1, 9));

    assertTrue(staged.reserve(SLOT, ID, transaction));
    assertTrue(staged.reserve(SLOT, ID, transaction));
    assertFalse(staged.reserve(SLOT, ID, "second".getBytes(US_ASCII)));
    for (int series = 0; series < StagedValues.IDS; series++) {
      assertNotEquals(ID + series, pages.freeId(SLOT, ID + series));
    }
    keyspace.memory().freePages(Integer.MAX_VALUE, _ -> true);
    assertEquals(0, keyspace.memory().cellBytes());
  }
}
