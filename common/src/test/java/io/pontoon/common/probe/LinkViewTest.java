package io.pontoon.common.probe;

import static io.pontoon.common.protocol.LinkReport.State.DROPS_LARGE;
import static io.pontoon.common.protocol.LinkReport.State.GOOD;
import static io.pontoon.common.protocol.LinkReport.State.UNREACHABLE;
import static io.pontoon.common.protocol.LinkReport.State.UNSTABLE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.protocol.Hello;
import io.pontoon.common.protocol.LinkReport;
import io.pontoon.common.protocol.LinkReport.Link;
import io.pontoon.common.protocol.LinkReport.State;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.GroupInfo.ReplicaInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class LinkViewTest {
  private static final GroupInfo GROUP =
      new GroupInfo(
          1, List.of(new ReplicaInfo(1, 1), new ReplicaInfo(2, 2), new ReplicaInfo(3, 3)), 1);

  private final List<LinkReport> reports = new ArrayList<>();

  /** Adds a report on nodes 1 to 3. A number is a round trip in ms, and null is the node itself. */
  private void report(Hello.Role role, long id, int lagMillis, boolean muted, Object... links) {
    List<Link> all = new ArrayList<>();
    for (int i = 0; i < links.length; i++) {
      if (links[i] instanceof State state) {
        all.add(new Link(i + 1, state, 1_000));
      } else if (links[i] instanceof Integer millis) {
        all.add(new Link(i + 1, GOOD, millis * 1_000));
      }
    }
    reports.add(new LinkReport(role, id, 0, lagMillis * 1_000, muted, false, all, 0));
  }

  private void router(long id, Object... links) {
    report(Hello.Role.ROUTER, id, 0, false, links);
  }

  /** Adds the reports of all nodes, from the links between 1 and 2, 1 and 3, and 2 and 3. */
  private void nodes(Object oneTwo, Object oneThree, Object twoThree) {
    report(Hello.Role.NODE, 1, 0, false, null, oneTwo, oneThree);
    report(Hello.Role.NODE, 2, 0, false, oneTwo, null, twoThree);
    report(Hello.Role.NODE, 3, 0, false, oneThree, twoThree, null);
  }

  private Reach reach(int node) {
    return new LinkView(reports).reach(node, GROUP);
  }

  private boolean yields(int from, int to) {
    return reach(from).isTroubled()
        && (reach(from).servesFewerThan(reach(to)) || reach(from).isWeakerThan(reach(to)));
  }

  private List<Integer> nodesThatKeepLeading() {
    List<Integer> all = List.of(1, 2, 3);
    return all.stream().filter(from -> all.stream().noneMatch(to -> yields(from, to))).toList();
  }

  @Test
  void theNodeThatAllCanUseLeads() {
    nodes(UNREACHABLE, 1, 1);
    router(10, 1, UNREACHABLE, 1);
    router(20, DROPS_LARGE, 1, 1);
    assertEquals(List.of(3), nodesThatKeepLeading());
  }

  @Test
  void aMajorityCountsMoreThanRouters() {
    nodes(DROPS_LARGE, DROPS_LARGE, 1);
    router(10, 1, UNREACHABLE, UNREACHABLE);
    assertEquals(List.of(2, 3), nodesThatKeepLeading());
  }

  @Test
  void allGroupsLeaveOutTheSameRouterIfNoNodeServesAll() {
    nodes(1, 1, 1);
    router(10, UNREACHABLE, 1, 1);
    router(20, 1, UNREACHABLE, 1);
    router(30, 1, 1, UNREACHABLE);
    assertEquals(List.of(1), nodesThatKeepLeading());
  }

  @Test
  void aMutedRouterMovesNoLeaderUnlessItIsTheOnlyOne() {
    nodes(1, 1, 1);
    report(Hello.Role.ROUTER, 10, 0, true, UNREACHABLE, 1, 1);
    assertEquals(List.of(2, 3), nodesThatKeepLeading());

    router(20, 1, 1, 1);
    assertEquals(List.of(1, 2, 3), nodesThatKeepLeading());
    assertFalse(reach(1).isAsGoodAs(reach(2)));
  }

  @Test
  void aSlowHostYieldsAlsoBetweenDistantZones() {
    nodes(170, 170, 70);
    router(10, 170, 70, 70);
    assertEquals(List.of(2, 3), nodesThatKeepLeading());
  }

  @Test
  void aDistantNodeKeepsLeadingIfTheRoutersAreBesideIt() {
    nodes(70, 70, 1);
    router(10, 1, 70, 70);
    assertEquals(List.of(1, 2, 3), nodesThatKeepLeading());
  }

  @Test
  void aReportWithoutItsShortLinksGivesTheSameChoice() {
    nodes(101, 101, 1);
    router(10, 101, 1, 1);
    reports.replaceAll(each -> each.isOfRouter() ? each : each.withoutShortLinks(5_000));

    assertEquals(1, reports.get(1).links().size());
    assertEquals(List.of(2, 3), nodesThatKeepLeading());
  }

  @Test
  void aBusyNodeIsNotTakenForASlowLink() {
    report(Hello.Role.NODE, 1, 30, false, null, 60, 60);
    report(Hello.Role.NODE, 2, 0, false, 50, null, 1);
    report(Hello.Role.NODE, 3, 0, false, 50, 1, null);
    router(10, 50, 1, 1);
    assertEquals(List.of(1, 2, 3), nodesThatKeepLeading());
  }

  @Test
  void leadershipNeverCirclesAndTroubleIsNeverOverlooked() {
    Random random = new Random(1);
    Object[] links = {1, 1, 1, 3, 20, 45, 100, 300, UNSTABLE, DROPS_LARGE, UNREACHABLE};
    for (int round = 0; round < 2_000; round++) {
      reports.clear();
      Object[] drawn = random.ints(9, 0, links.length).mapToObj(i -> links[i]).toArray();
      nodes(drawn[0], drawn[1], drawn[2]);
      router(10, drawn[3], drawn[4], drawn[5]);
      report(Hello.Role.ROUTER, 20, 0, random.nextBoolean(), drawn[6], drawn[7], drawn[8]);

      assertFalse(nodesThatKeepLeading().isEmpty(), reports::toString);
      for (int from = 1; from <= 3; from++) {
        assertTrue(!reach(from).isTroubled() || new LinkView(reports).isDoubtful(from));
        for (int to = 1; to <= 3; to++) {
          assertFalse(yields(from, to) && reach(from).isAsGoodAs(reach(to)), reports::toString);
        }
      }
    }
  }
}
