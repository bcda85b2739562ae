package io.pontoon.node.meta;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.ring.PrefixRules;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.MapPatch;
import io.pontoon.common.topology.RuleChange;
import io.pontoon.common.topology.RuleChange.Phase;
import java.util.List;
import org.junit.jupiter.api.Test;

class RuleChangesTest {
  private static final PrefixRules NEXT = PrefixRules.of("q:");

  private ClusterMap map = FourNodes.map(2, 3);
  private final MapChange depart =
      new MapChange.Depart(0, map.slots().of(0), 3 - map.slots().of(0));

  private void apply(MapChange change) {
    map = MapChange.applyAll(map, List.of(change));
    assertEquals(map, MessageCodec.decode(ClusterMap.class, MessageCodec.encode(map)));
  }

  private void assertIgnored(MapChange change) {
    assertSame(map, MapChange.apply(map, change));
  }

  private void report(Phase phase, int... groups) {
    for (int group : groups) {
      apply(new MapChange.RulesReported(1, phase, group, 0, 0));
    }
  }

  private Phase phase() {
    return map.rules().change().phase();
  }

  @Test
  void theRulesChangeWhenTheLastGroupHasCopiedItsKeys() {
    apply(new MapChange.RulesRequested(0, NEXT));
    report(Phase.SURVEY, 1, 1);
    assertIgnored(new MapChange.RulesReported(1, Phase.COPY, 2, 0, 0));
    report(Phase.SURVEY, 2);
    apply(new MapChange.AddGroup(3, List.of(1)));
    report(Phase.COPY, 1, 2);
    assertEquals(PrefixRules.NONE, map.rules().current());
    assertEquals(1, map.slotsEpoch());

    ClusterMap before = map;
    report(Phase.COPY, 3);
    assertEquals(NEXT, map.rules().current());
    assertEquals(map.epoch(), map.slotsEpoch());
    assertNull(MapPatch.between(before, map));
    assertIgnored(new MapChange.RulesRefused(1, "too late"));

    report(Phase.SWITCH, 1, 2, 3);
    assertEquals(Phase.OVER, phase());
    assertIgnored(new MapChange.RulesRequested(0, PrefixRules.NONE));
  }

  @Test
  void noSlotMovesFromTheFirstReportUntilAllHaveSwitched() {
    apply(depart);
    apply(new MapChange.RulesRequested(0, NEXT));
    assertIgnored(new MapChange.RulesReported(1, Phase.SURVEY, 1, 0, 0));
    apply(new MapChange.Arrived(map.moves().getFirst()));
    MapChange back = new MapChange.Depart(0, map.slots().of(0), 3 - map.slots().of(0));
    for (Phase phase : List.of(Phase.SURVEY, Phase.COPY, Phase.SWITCH)) {
      assertIgnored(back);
      assertIgnored(new MapChange.RulesRequested(1, PrefixRules.NONE));
      report(phase, 1, 2);
    }
    apply(back);
    assertEquals(1, map.moves().size());
  }

  @Test
  void theKeysOfAllGroupsCountTowardsTheLimit() {
    apply(new MapChange.RulesRequested(0, NEXT));
    apply(new MapChange.RulesReported(1, Phase.SURVEY, 1, RuleChange.KEYS_MAX, 0));
    assertEquals(Phase.SURVEY, phase());
    apply(new MapChange.RulesReported(1, Phase.SURVEY, 2, 1, 0));
    assertEquals(Phase.OVER, phase());
    assertTrue(map.rules().change().refusal().contains("100000 keys"));
    assertEquals(PrefixRules.NONE, map.rules().current());
  }

  @Test
  void aClusterOfAnEarlierVersionGetsNoRules() {
    map = map.founded(5);
    assertIgnored(new MapChange.RulesRequested(0, NEXT));
  }
}
