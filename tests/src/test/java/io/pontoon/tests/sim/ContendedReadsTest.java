package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A read at any consistency level is served even if transactions keep its key locked continuously.
 */
@Tag("integration")
final class ContendedReadsTest extends Scenario {
  private static final int WRITERS = 6;

  private String first;
  private int committed;

  @BeforeEach
  void startWriters() {
    start(1);
    first = key(1);
    String second = key(2);
    lag(router(1), leader(2), 20 * MILLI);

    for (int i = 0; i < WRITERS; i++) {
      repeat(client(), "MULTI; INCR " + first + "; INCR " + second + "; EXEC");
    }
    pass(SECOND);
  }

  @Test
  void queuedReadsKeepTheirOrder() {
    String pipeline = "CONSISTENCY ALL" + ("; GET " + first).repeat(200);
    lag(router(2), leader(1), 60 * MILLI);
    List<Supplier<String>> replies = send(client(), router(2), pipeline);
    await("the pipeline's replies", () -> replies.getLast().get() != null);
    List<Integer> values =
        replies.stream().skip(1).map(each -> Integer.valueOf(each.get().substring(1))).toList();
    assertEquals(values.stream().sorted().toList(), values);
  }

  @Test
  void noLevelStarves() {

    for (String level : List.of("STRONG", "QUORUM", "ALL", "SESSION", "ANY MAXLAG 1")) {
      int before = committed;
      String reply = call("CONSISTENCY " + level + " GET " + first);
      assertTrue(reply.startsWith("$"), level + ": " + reply);
      boolean mayBeStale = level.equals("SESSION") || level.startsWith("ANY");
      assertTrue(
          mayBeStale || Integer.parseInt(reply.substring(1)) >= before, level + ": " + reply);
    }
    assertTrue(committed > WRITERS, "the writers have made progress");
  }

  private void repeat(SimClient client, String transaction) {
    afterReply(send(client, router(1), transaction).getLast(), () -> repeat(client, transaction));
  }

  private void afterReply(Supplier<String> reply, Runnable then) {
    if (reply.get() == null) {
      world.after(MILLI, () -> afterReply(reply, then));
    } else {
      committed += reply.get().startsWith("-") ? 0 : 1;
      then.run();
    }
  }
}
