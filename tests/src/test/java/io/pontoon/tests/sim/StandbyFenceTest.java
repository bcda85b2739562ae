package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The groups refuse an older import whose router has not heard of the newer one. */
@Tag("integration")
class StandbyFenceTest extends Scenario {
  private static final String STATE = "%d loading a b %d 1 0 0";

  private SimClient older;

  /** Begins the run 7, which writes through the first router. */
  private void begin() {
    start(1, 2, config -> config);
    beginRun(1, 7);
    pass(SECOND);
    older = client();
    assertEquals(
        "+OK",
        last(send(older, router(1), "STANDBY WRITER 7; MSET %s 1 %s 1".formatted(key(1), key(2)))));
  }

  private void beginRun(int serial, int run) {
    String reply = callWords(router(2), "STANDBY", "SET", STATE.formatted(serial, run));
    assertTrue(reply.contains(STATE.formatted(serial, run)), reply);
  }

  private String last(List<Supplier<String>> replies) {
    await("a reply", () -> replies.getLast().get() != null);
    return replies.getLast().get();
  }

  @ParameterizedTest
  @CsvSource({
    "SET ONE 1, 1",
    "SET ONE 1, 30",
    "SET ONE 1; SET TWO 1; SET ONE 2, 1",
    "MSET ONE 1 TWO 1, 1",
    "MULTI; SET ONE 1; SET TWO 1; EXEC, 1",
    "FT.DICTADD words w, 1"
  })
  void aWriteFromARouterThatWasCutOffIsRefused(String line, int seconds) {
    begin();
    for (SimNode node : world.nodes()) {
      delay(router(1), node, seconds * SECOND);
      delay(node, router(1), seconds * SECOND);
    }
    List<Supplier<String>> late =
        send(older, router(1), line.replace("ONE", key(1)).replace("TWO", key(2)));
    pass(MILLI);
    beginRun(2, 9);
    assertEquals("+OK", last(send(client(), router(2), "STANDBY WRITER 9; FLUSHALL")));
    pass((seconds + 15) * SECOND);
    assertTrue(last(late).matches("(?s).*(READONLY|INDETERMINATE).*"), last(late));
    check("DBSIZE", ":0");
    check("FT.DICTDUMP words", "[]");
    assertEquals("+OK", last(send(client(), router(1), "STANDBY WRITER 9; SET a 1")));
  }

  @Test
  void aNewerRunWaitsForTheCommandsOfAnOlderOneInItsRouter() {
    begin();
    send(older, router(1), "BLPOP jobs 2");
    pass(100 * MILLI);
    beginRun(2, 9);
    pass(SECOND);
    SimClient newer = client();
    assertTrue(last(send(newer, router(1), "STANDBY WRITER 9")).contains("TRYAGAIN an earlier"));
    pass(2 * SECOND);
    assertEquals("+OK", last(send(newer, router(1), "STANDBY WRITER 9; SET a 1")));
  }
}
