package io.pontoon.router.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.acl.User;
import io.pontoon.common.acl.UserChange;
import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.membership.Member;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.topology.Bootstrap;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.common.topology.SlotMove;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class EventLogTest {
  private final EventLog log = new EventLog();
  private final ClusterMap first =
      Bootstrap.map("test", List.of(new NodeInfo(1, "host", 7000, "")), 2, 1, 150);

  private void observe(ClusterMap map, Member... members) {
    log.observe(map, _ -> 1, List.of(members), 0);
  }

  /**
   * The texts of the events that a user with these ACL rules sees, oldest first, without the
   * initial event for connecting to the cluster.
   */
  private List<String> shownTo(String... rules) {
    return log.toJson(User.stored("u", List.of(rules)).permissions()).asList().reversed().stream()
        .skip(1)
        .map(event -> event.getAsJsonObject().get("text").getAsString())
        .toList();
  }

  @Test
  void valuesAndUserNamesNeedTheirCommandsAndSecretsNeverAppear() {
    observe(first);
    Map<String, String> changed = Map.of("maxmemory", "100", ClusterSettings.OUTCOME_KEY, "secret");
    ClusterMap next = first.configured(first.settings().with(changed));
    User user = User.stored("ann\u0007", List.of("on"));
    observe(next.withUsers(next.users().with(UserChange.setting(next.users(), user))));
    assertEquals(List.of("The option maxmemory changed", "Added 1 user"), shownTo("+info"));
    assertEquals(
        List.of("The option maxmemory changed from \"0\" to \"100\"", "Added 1 user: ann\\x07"),
        shownTo("+config|get", "+acl|users"));
  }

  @Test
  void aMoveNamesItsGroupsAndCountsItsSlots() {
    observe(first);
    int slot = IntStream.range(0, 16_384).filter(i -> first.slots().of(i) == 1).min().orElseThrow();
    ClusterMap moving = first.moving(List.of(new SlotMove(slot, 1, 2, 1)));
    observe(moving);
    for (int i = 0; i < 5; i++) {
      observe(moving.moved(slot, 2));
    }
    assertEquals(
        List.of("Slots began to move from group 1", "1 slot moved to group 2"), shownTo("+info"));
  }

  @Test
  void aRestartNamesTheVersion() {
    observe(first, node(1, Member.State.ALIVE));
    observe(first, node(1, Member.State.DEAD));
    observe(first, node(2, Member.State.ALIVE));
    assertEquals(List.of("node1 is dead", "node1 started, with version 0.2"), shownTo("+info"));
  }

  @Test
  void theFirstContactIsNeitherADeathNorARestart() {
    observe(first, node(0, Member.State.DEAD));
    observe(first, node(1, Member.State.ALIVE));
    assertEquals(
        List.of("This router has not heard from node1 yet", "node1 is alive"), shownTo("+info"));
  }

  private static Member node(int run, Member.State state) {
    Member.About about = new Member.About(run, "", "", "", "", "0." + run);
    return new Member(Hello.Role.NODE, 1, about, 0, state, 0);
  }
}
