package io.pontoon.router.locality;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.protocol.AdminRequest;
import io.pontoon.common.protocol.SlotUsage;
import io.pontoon.common.ring.Slots;
import io.pontoon.common.topology.Pins;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
final class UsageCounterTest {
  private final UsageCounter counter = new UsageCounter();
  private final SplittableRandom random = new SplittableRandom(1);

  private static SlotSet set(int... slots) {
    SlotSet set = new SlotSet();
    Arrays.stream(slots).forEach(set::add);
    return set;
  }

  @Test
  void aFixedSetStandsOutFromRandomPairs() {
    for (int i = 0; i < 100_000; i++) {
      SlotSet pair = set(random.nextInt(Slots.COUNT), random.nextInt(Slots.COUNT));
      if (pair.isPinnable()) {
        counter.add(pair, Pins.NONE);
      }
      if (i % 2_000 == 0) {
        counter.add(i % 4_000 == 0 ? set(9, 3, 5) : set(5, 9, 3, 9), Pins.NONE);
      }
    }
    assertEquals(List.of(new SlotUsage(List.of(3, 5, 9), 49)), counter.endPeriod());
    assertEquals(List.of(), counter.endPeriod());
  }

  @Test
  void manyRepeatingSetsAreBoundedAndDoNotDisplaceTheBusiest() {
    for (int i = 0; i < 10; i++) {
      counter.add(set(1, 2), Pins.NONE);
    }
    counter.endPeriod();
    for (int i = 0; i < 15_000; i++) {
      counter.add(set(0, 10 + i / 3), Pins.NONE);
    }
    for (int i = 0; i < 10; i++) {
      counter.add(set(1, 2), Pins.NONE);
    }
    List<SlotUsage> usages = counter.endPeriod();
    assertEquals(UsageCounter.SETS_MAX, usages.size());
    assertEquals(new SlotUsage(List.of(1, 2), 10), usages.getFirst());
    List<List<String>> reports = SlotUsage.toReports(usages);
    reports.forEach(words -> assertTrue(SlotUsage.isReport(new AdminRequest(1, words).words())));
    assertEquals(
        usages, reports.stream().flatMap(words -> SlotUsage.fromReport(words).stream()).toList());
  }

  @Test
  void aSetThatIsUsedOnceAPeriodIsReportedFromItsThirdUse() {
    for (int use = 1; use <= 4; use++) {
      counter.add(set(1, 2), Pins.NONE);
      assertEquals(use < 3 ? 0 : 1, counter.endPeriod().size());
    }
  }

  @Test
  void oneUseOfAPinIsReported() {
    counter.add(set(1, 2), Pins.NONE.with(1, List.of(1, 2, 3)));
    counter.add(set(3, 4), Pins.NONE.with(1, List.of(1, 2, 3)));
    assertEquals(List.of(new SlotUsage(List.of(1, 2), 1)), counter.endPeriod());
  }

  @Test
  void blockedClientsCountInEveryPeriodUntilTheyLeave() {
    List<Runnable> waits = Stream.generate(() -> counter.addBlocked(set(1, 2))).limit(30).toList();
    assertEquals(List.of(new SlotUsage(List.of(1, 2), 30)), counter.endPeriod());
    assertEquals(List.of(new SlotUsage(List.of(1, 2), 30)), counter.endPeriod());
    waits.forEach(Runnable::run);
    assertEquals(List.of(), counter.endPeriod());
  }

  @Test
  void onlySetsThatFitAPinArePinnable() {
    assertFalse(set(4, 4).isPinnable());
    assertTrue(set(IntStream.range(0, Pins.PIN_SLOTS_MAX).toArray()).isPinnable());
    assertFalse(set(IntStream.rangeClosed(0, Pins.PIN_SLOTS_MAX).toArray()).isPinnable());
  }

  @Test
  void malformedReportsAreRejected() {
    for (String numbers : List.of("1", "1 2 3", "1 -1", "1 2 3 3", "0 2 3 4", "1 2 3 16384", "x")) {
      List<String> words = List.of(("LOCALITY REPORT " + numbers).split(" "));
      assertThrows(IllegalArgumentException.class, () -> SlotUsage.fromReport(words), numbers);
    }
  }
}
