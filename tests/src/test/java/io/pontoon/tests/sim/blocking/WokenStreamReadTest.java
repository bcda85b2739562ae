package io.pontoon.tests.sim.blocking;

import io.pontoon.tests.sim.Scenario;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One group wakes an XREAD that is blocked on streams of two groups. */
@Tag("integration")
final class WokenStreamReadTest extends Scenario {
  private String first;
  private String second;

  @BeforeEach
  void startCluster() {
    start(1);
    first = key(2);
    second = key(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"$ $", "1-1 $", "1-1 0"})
  void itSeesAllOfTheTransactionThatWakesIt(String ids) {
    check("XADD " + first + " 1-1 f old", "$1-1");
    block(ids, entry(first, "2-1") + ", " + entry(second, "1-1"));
    ask("MULTI; XADD " + first + " 2-1 f v; XADD " + second + " 1-1 f v; EXEC", "[$2-1, $1-1]");
    judge();
  }

  @ParameterizedTest
  @ValueSource(strings = {"STREAMS %2$s +", "COUNT 1 STREAMS %2$s +", "STREAMS %s %s $ +"})
  void aPlusGetsOnlyTheLastOfTheEntriesThatWakeIt(String rest) {
    ask("XREAD BLOCK 0 " + rest.formatted(first, second), "[" + entry(second, "2-1") + "]");
    pass(SECOND);
    call("MULTI; XADD " + second + " 1-1 f v; XADD " + second + " 2-1 f v; EXEC");
    judge();
  }

  @Test
  void itGetsAnEntryThatIsDeletedAtOnce() {
    block("$ $", entry(second, "1-1"));
    ask("XADD " + second + " 1-1 f v; DEL " + second, ":1");
    judge();
  }

  @Test
  void itGetsTheEntryThatWokeItIfTheSecondReadFails() {
    block("$ $", entry(second, "1-1"));
    world.nodes().forEach(node -> delay(router(1), node, 60 * SECOND));
    check("XADD " + second + " 1-1 f v", "$1-1");
    judge();
  }

  private void block(String ids, String expected) {
    String command = "XREAD BLOCK 0 STREAMS " + first + " " + second + " " + ids;
    ask(router(1), command, "[" + expected + "]");
    pass(SECOND);
  }

  private static String entry(String stream, String id) {
    return "[$" + stream + ", [[$" + id + ", [$f, $v]]]]";
  }
}
