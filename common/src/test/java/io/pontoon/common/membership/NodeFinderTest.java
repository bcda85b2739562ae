package io.pontoon.common.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.HostPort;
import io.pontoon.common.config.NodeAddress;
import io.pontoon.common.net.PeerTarget;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.topology.NodeInfo;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeFinderTest {
  private static final long STORE = 77;

  private final List<Member> members = new ArrayList<>();
  private final NodeFinder finder =
      new NodeFinder(List.of(new NodeAddress(3, "configured", 7001, "")), () -> members);
  private final PeerTarget target = finder.node(3);

  private static NodeInfo at(String host) {
    return new NodeInfo(3, host, 7001, "").with(STORE);
  }

  private static Hello node(long id, long store) {
    return new Hello(Hello.Role.NODE, id, "test", store);
  }

  private void says(String address) {
    Member.About about = new Member.About(1, "", address, "", "", "1");
    members.clear();
    members.add(Member.of("node-3", about, 1, Member.State.ALIVE, 0));
  }

  /** What it means at the moment may be wrong a moment later: the link looks it up. */
  @Test
  void aHostIsLeftByItsName() {
    finder.follow(List.of(at("localhost")));
    InetSocketAddress next = target.next();
    assertEquals("localhost", next.getHostString());
    assertTrue(next.isUnresolved());
  }

  @Test
  void whereTheMapHasNobodyTheOthersAreTriedInTurn() {
    finder.follow(List.of(at("map")));
    says("said:7001");
    List<String> tried = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      tried.add(target.next().getHostString());
    }
    assertEquals(List.of("map", "said", "configured", "map"), tried);
  }

  @Test
  void whoHasMovedIsToldUntilTheMapFollows() {
    finder.follow(List.of(at("map")));
    says("said:7001");
    target.next();
    assertEquals(List.of(), finder.moved());
    target.next();
    assertTrue(target.isRight(node(3, STORE)));
    HostPort old = new HostPort("map", 7001);
    HostPort now = new HostPort("said", 7001);
    assertEquals(List.of(new NodeFinder.Moved(3, old, now)), finder.moved());
    finder.follow(List.of(at("said")));
    assertEquals(List.of(), finder.moved());
  }

  @Test
  void aLinkThatIsOlderThanTheMapStillYieldsAHint() {
    finder.follow(List.of(at("configured")));
    target.next();
    assertTrue(target.isRight(node(3, STORE)));
    assertEquals(List.of(), finder.reachedElsewhere());
    finder.follow(List.of(at("map")));
    assertEquals(
        List.of(
            new NodeFinder.Moved(3, new HostPort("map", 7001), new HostPort("configured", 7001))),
        finder.reachedElsewhere());
  }

  @Test
  void aHintIsTriedLastAndOnlyTheKnownDirectoryIsAcceptedThere() {
    finder.follow(List.of(at("map")));
    finder.hint(3, new HostPort("hinted", 7001));
    target.next();
    target.next();
    assertEquals("hinted", target.next().getHostString());
    assertFalse(target.isRight(node(3, STORE + 1)));
    assertEquals(List.of(), finder.moved());
  }

  /** Addresses are given again: another node may be where this one was. */
  @Test
  void anotherNodeAtItsAddressIsNotTakenForIt() {
    finder.follow(List.of(at("map")));
    target.next();
    assertFalse(target.isRight(node(2, 5)));
    assertEquals(List.of(), finder.moved());
  }

  @Test
  void elsewhereOnlyTheDataDirectoryOfTheMapIsTheNode() {
    finder.follow(List.of(at("map")));
    target.next();
    target.next();
    assertFalse(target.isRight(node(3, STORE + 1)));
    assertTrue(target.isRight(node(3, STORE)));
  }

  @Test
  void beforeTheFirstMapAnyNodeWillDo() {
    assertEquals("configured", target.next().getHostString());
    assertTrue(target.isRight(node(2, 5)));
    assertFalse(target.isRight(new Hello(Hello.Role.ROUTER, 3, "test")));
  }
}
