package io.pontoon.common.probe;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.protocol.Hello;
import io.pontoon.common.protocol.LinkReport;
import io.pontoon.common.protocol.LinkReport.Link;
import io.pontoon.common.protocol.LinkReport.State;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which routers node 1 counts as lost. Times are in milliseconds. */
final class ReceivedReportsTest {
  private static final long MILLI = 1_000_000;
  private static final Hello ROUTER = new Hello(Hello.Role.ROUTER, 7, "c");

  private final ReceivedReports received = new ReceivedReports();
  private long listeningSince;

  private void probe(Hello from, long at, State toFirst, State toSecond) {
    List<Link> links = List.of(new Link(1, toFirst, 1_000), new Link(2, toSecond, 1_000));
    received.add(
        new LinkReport(from.role(), from.id(), 0, 0, false, false, links, 0), true, at * MILLI);
  }

  private boolean isLost(Hello router, long at) {
    return view(at).isLost(router);
  }

  private LinkView view(long at) {
    return new LinkView(
        List.of(),
        received.lost(1, listeningSince * MILLI, at * MILLI),
        received.silent(at * MILLI));
  }

  @Test
  void aRouterIsLostWhenItsProbesStop() {
    assertFalse(isLost(ROUTER, 0));
    probe(ROUTER, 0, State.GOOD, State.GOOD);
    assertFalse(isLost(ROUTER, 1_100));
    assertTrue(isLost(ROUTER, 1_300));
  }

  @Test
  void onlyTheLinkToThisNodeCounts() {
    probe(ROUTER, 0, State.UNSTABLE, State.UNREACHABLE);
    assertFalse(isLost(ROUTER, 100));
    probe(ROUTER, 200, State.DROPS_LARGE, State.GOOD);
    assertTrue(isLost(ROUTER, 300));
  }

  @Test
  void aStallOfThisNodeIsNoSilenceOfTheRouter() {
    probe(ROUTER, 0, State.GOOD, State.GOOD);
    listeningSince = 2_000;
    assertFalse(isLost(ROUTER, 3_000));
    assertTrue(isLost(ROUTER, 3_300));
  }

  @Test
  void aRouterThatHadOnlyStalledIsTrustedForAMinute() {
    probe(ROUTER, 0, State.GOOD, State.GOOD);
    assertTrue(isLost(ROUTER, 2_000));
    probe(ROUTER, 2_100, State.GOOD, State.GOOD);
    assertFalse(isLost(ROUTER, 5_000));
    probe(ROUTER, 63_000, State.GOOD, State.GOOD);
    assertTrue(isLost(ROUTER, 65_000));
  }

  @Test
  void aTrustedRouterIsSilentUntilItReturns() {
    probe(ROUTER, 0, State.GOOD, State.GOOD);
    assertTrue(view(2_000).isSilent(ROUTER));
    probe(ROUTER, 2_100, State.GOOD, State.GOOD);
    assertFalse(view(3_000).isSilent(ROUTER));

    assertTrue(view(3_400).isSilent(ROUTER));
    assertTrue(received.all(9_000 * MILLI).isEmpty());
    assertTrue(view(9_000).isSilent(ROUTER), "also without its report");
    probe(ROUTER, 9_100, State.GOOD, State.GOOD);
    assertFalse(view(9_200).isSilent(ROUTER));
  }

  @Test
  void aSilenceIsForgotten() {
    probe(ROUTER, 0, State.GOOD, State.GOOD);
    assertTrue(view(4_000).isSilent(ROUTER));
    assertTrue(received.all(4_100 * MILLI).isEmpty());

    assertFalse(view(14_100).isSilent(ROUTER));
  }

  @Test
  void aRouterWithinANodeIsLostWithThatNode() {
    Hello within = new Hello(Hello.Role.ROUTER, 8, "c", 3);
    probe(new Hello(Hello.Role.NODE, 3, "c"), 0, State.DROPS_LARGE, State.GOOD);
    assertTrue(isLost(within, 100));
    assertFalse(isLost(ROUTER, 100));
  }
}
