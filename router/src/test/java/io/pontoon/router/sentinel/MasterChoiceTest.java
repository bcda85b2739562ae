package io.pontoon.router.sentinel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.HostPort;
import io.pontoon.common.membership.Member;
import io.pontoon.common.membership.Member.State;
import io.pontoon.common.protocol.Hello;
import io.pontoon.router.sentinel.SentinelEvents.Event;
import io.pontoon.router.sentinel.SentinelView.Watched;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Routers of a cluster with three nodes, in simulated time. */
@NullMarked
final class MasterChoiceTest {
  private static final int NODES = 3;
  private static final long TICK = 200_000_000;

  private final List<Router> routers = new ArrayList<>();
  private long now;

  private final class Router {
    final Member member;
    final Candidate self;
    final MasterChoice choice;
    final List<Event> events = new ArrayList<>();
    int reached = NODES;
    boolean hasMemberList = true;
    boolean hangs;
    boolean isDead;

    /** Routers reach each other within a partition only. */
    int partition;

    @Nullable SentinelView published;

    Router(String host, boolean sendsReports) {
      HostPort clients = new HostPort(host, 6379);
      String gossiped = sendsReports ? Candidate.gossiped(clients, false) : "0.0.0.0:6379";
      int id = routers.size() + 1;
      Member.About about = new Member.About(id, "", host + ":26379", gossiped, "", "");
      member = Member.self(Hello.Role.ROUTER, id, about, 0, now);
      self = Candidate.of(member).orElseThrow();
      choice = new MasterChoice(self, now);
      routers.add(this);
    }

    @Nullable SentinelView view() {
      return choice.view("m", List.of(self));
    }

    boolean gossipsWith(Router other) {
      return reached > 0
          && other.reached > 0
          && !other.hangs
          && !other.isDead
          && partition == other.partition;
    }

    void tick() {
      List<Member> members = new ArrayList<>();
      for (Router other : hasMemberList ? routers : List.of(this)) {
        State state = gossipsWith(other) ? State.ALIVE : State.DEAD;
        members.add(Member.of(other.member.name(), other.member.about(), 0, state, now));
      }
      choice.update(members, new ServedRouter.Reach(reached, NODES, hasMemberList), now);
      choice.peers().stream().filter(peer -> !peer.isGone).forEach(this::listenTo);
      SentinelView next = view();
      if (next != null) {
        events.addAll(published == null ? List.of() : SentinelEvents.between(published, next));
        published = next;
      }
    }

    void listenTo(Peer peer) {
      Router other = routers.get((int) peer.router.startedAt() - 1);
      if (other.isDead) {
        peer.failed();
      } else if (!other.hangs && other.partition == partition) {
        peer.heard(Report.parse(other.choice.report().line().strip()).orElseThrow(), now);
      }
    }

    List<String> channels() {
      return events.stream().map(Event::channel).toList();
    }
  }

  private List<Router> start(String... hosts) {
    List<Router> started = List.of(hosts).stream().map(host -> new Router(host, true)).toList();
    pass(10);
    started.forEach(router -> router.events.clear());
    return started;
  }

  private void pass(int seconds) {
    for (long end = now + seconds * 1_000_000_000L; now < end; ) {
      now += TICK;
      routers.stream().filter(router -> !router.hangs && !router.isDead).forEach(Router::tick);
    }
  }

  private static void assertNamed(Router master, List<Router> asked) {
    for (Router router : asked) {
      assertEquals(new Watched(master.self, false), Objects.requireNonNull(router.view()).master());
    }
  }

  @Test
  void aStartingRouterNamesNobodyUntilGossipHasShownTheOthers() {
    List<Router> old = start("a", "b");
    Router starting = new Router("c", true);
    starting.hasMemberList = false;
    pass(4);
    assertNull(starting.view());
    starting.hasMemberList = true;
    pass(4);
    assertNamed(old.getFirst(), routers);
    assertFalse(starting.channels().contains("+switch-master"));
    assertEquals(List.of("+slave", "+sentinel"), old.getFirst().channels());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void aMasterThatReachesFewerNodesBecomesAReplicaAndStaysOne(int reached) {
    List<Router> all = start("a", "b", "c");
    all.getFirst().reached = reached;
    pass(10);
    assertNamed(all.get(1), all);
    assertTrue(all.getFirst().choice.isCutOff());
    all.getFirst().reached = NODES;
    pass(20);
    assertNamed(all.get(1), all);
    assertEquals(Report.Role.REPLICA, all.getFirst().choice.report().role());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void routersOnTheSmallSideOfAPartitionNameNoMaster(int reached) {
    List<Router> all = start("a", "b", "c");
    for (Router router : all.subList(0, 2)) {
      router.partition = 1;
      router.reached = reached;
    }
    pass(1_000);
    assertNull(all.get(0).view());
    assertNull(all.get(1).view());
    assertNamed(all.get(2), all.subList(2, 3));
    for (Router router : all) {
      router.partition = 0;
      router.reached = NODES;
    }
    pass(20);
    assertNamed(all.get(2), all);
  }

  @ParameterizedTest
  @CsvSource({"0, 1", "0, 3", "1, 3", "2, 3"})
  void nodesThatAreDownForAllRoutersCauseNoFailover(int reached, int count) {
    List<Router> all = start(List.of("a", "b", "c").subList(0, count).toArray(String[]::new));
    all.forEach(router -> router.reached = reached);
    pass(60);
    all.forEach(router -> router.reached = NODES);
    pass(10);
    assertNamed(all.getFirst(), all);
    all.forEach(router -> assertEquals(List.of(), router.events));
  }

  @Test
  void aSingleRouterWithSentinelClientsGivesUpWhenItReachesNoNode() {
    Router single = start("a").getFirst();
    single.choice.asked();
    single.reached = 0;
    pass(10);
    assertNull(single.view());
    single.reached = 1;
    pass(10);
    assertNamed(single, routers);
  }

  @Test
  void aHungMasterIsReportedDownAndReturnsAsAReplica() {
    List<Router> all = start("a", "b");
    all.getFirst().hangs = true;
    pass(10);
    assertEquals(
        List.of(
            new Event("+sdown", "master m a 6379"),
            new Event("+odown", "master m a 6379 #quorum 1/1"),
            new Event("+new-epoch", "2"),
            new Event("+switch-master", "m a 6379 b 6379"),
            new Event("+slave", "slave a:6379 a 6379 @ m b 6379"),
            new Event("+sdown", "slave a:6379 a 6379 @ m b 6379"),
            new Event("+sdown", "sentinel " + all.getFirst().self.id() + " a 26379 @ m b 6379")),
        all.getLast().events);
    all.getFirst().hangs = false;
    pass(10);
    assertNamed(all.getLast(), all);
    assertEquals(List.of("-sdown", "-sdown"), all.getLast().channels().subList(7, 9));
  }

  @Test
  void deadSentinelsStayListedUntilAnotherRunHasTheirAddress() {
    List<Router> all = start("a", "b", "c");
    all.getLast().isDead = true;
    pass(1_000);
    Router first = all.getFirst();
    assertEquals(
        new Watched(all.getLast().self, true),
        Objects.requireNonNull(first.view()).sentinels().getLast());
    Router restarted = start("c").getFirst();
    assertEquals(
        List.of(first.self, all.get(1).self, restarted.self),
        Objects.requireNonNull(first.view()).sentinels().stream().map(Watched::router).toList());
  }

  @Test
  void theListOfDeadSentinelsIsBounded() {
    Router first = start("a").getFirst();
    for (int i = 0; i < 30; i++) {
      start("pod" + i).getFirst().isDead = true;
    }
    pass(10);
    assertEquals(16, first.choice.peers().size());
  }

  @Test
  void besideAnEarlierReleaseTheOldestRouterIsTheMaster() {
    Router earlier = new Router("a", false);
    List<Router> upgraded = start("b", "c");
    assertNamed(earlier, upgraded);
    earlier.isDead = true;
    pass(2);
    assertNamed(upgraded.getFirst(), upgraded);
  }
}
