package io.pontoon.node.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.PrefixRules;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SlotTrafficTest {
  private static final long SECOND = 1_000_000_000;

  private final CommandSpec get = CommandTable.standard().find("get");
  private final SlotTraffic traffic = new SlotTraffic();

  private void read(String key, int bytes, boolean asLeader) {
    byte[] name = key.getBytes(StandardCharsets.US_ASCII);
    Args args = Args.of(List.of(name));
    traffic.begin(get, args, PrefixRules.NONE, asLeader);
    traffic.end(bytes, 0);
  }

  private NavigableMap<Integer, Long> samples() {
    TreeMap<Integer, Long> work = new TreeMap<>();
    traffic.samples((slot, amount) -> work.merge(slot, (long) amount, Long::sum));
    return work;
  }

  @Test
  void keysThatAreUsedInTurnAreSampledByTheirWork() {
    for (int second = 0; second < 5; second++) {
      for (int i = 0; i < 10_000; i++) {
        read("b", 10, true);
        read("a", 2_048, true);
        read("c", 10, false);
      }
      traffic.endPeriod(SECOND);
    }
    assertEquals(40_000, traffic.servedPerSecond());
    assertEquals(50_000, traffic.executedPerSecond());
    NavigableMap<Integer, Long> work = samples();
    assertEquals(2, work.size());
    assertEquals(3, (double) work.lastEntry().getValue() / work.firstEntry().getValue(), 0.5);
  }

  @Test
  void oldTrafficIsForgotten() {
    read("a", 10, true);
    for (int second = 0; second < 5; second++) {
      traffic.endPeriod(SECOND);
    }
    assertEquals(0, traffic.servedPerSecond());
    assertEquals(0, samples().size());
  }
}
