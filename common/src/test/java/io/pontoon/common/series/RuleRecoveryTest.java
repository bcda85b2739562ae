package io.pontoon.common.series;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RuleRecoveryTest {
  private static final Buckets BUCKETS = new Buckets(100, 0);
  private static final int LAST_TIME = 9;

  private static double value(int time) {
    return time == 6 ? Double.NaN : 100.0 / (time + 1);
  }

  private static Aggregate countedFrom(Aggregation type, int first) {
    Aggregate aggregate = new Aggregate(type);
    IntStream.rangeClosed(first, LAST_TIME).forEach(time -> aggregate.add(time, value(time)));
    return aggregate;
  }

  private static Rule recover(ShownRule shown, int firstKept) {
    RuleRecovery recovery = new RuleRecovery(List.of(shown), LAST_TIME);
    IntStream.rangeClosed(firstKept, LAST_TIME).forEach(time -> recovery.accept(time, value(time)));
    return recovery.rules().getFirst();
  }

  @ParameterizedTest
  @EnumSource
  void aRuleContinuesAsAtTheSourceWheneverItWasCreated(Aggregation type) {
    for (int first = 0; first <= 5; first++) {
      Aggregate original = countedFrom(type, first);
      Rule rule = recover(new ShownRule("b", type, BUCKETS, new Sample(0, original.result())), 0);
      original.add(20, 7);
      rule.aggregate.add(20, 7);
      assertEquals(original.result(), rule.aggregate.result(), "from " + first);
    }
    assertNull(recover(new ShownRule("b", type, BUCKETS, null), 0).latest());
  }

  @ParameterizedTest
  @EnumSource
  void lostSamplesMatterOnlyIfTheResultIsNotTheWholeState(Aggregation type) {
    ShownRule shown =
        new ShownRule("b", type, BUCKETS, new Sample(0, countedFrom(type, 0).result()));
    assertEquals(shown.isStateShown(), shown.shows(recover(shown, 7).latest()));
  }
}
