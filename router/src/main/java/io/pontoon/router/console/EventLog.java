package io.pontoon.router.console;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.pontoon.common.acl.Permissions;
import io.pontoon.common.membership.Member;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.SlotMove;
import io.pontoon.router.health.Phrases;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Recent events, found by comparing what the router knows with what it knew a moment ago. */
@NullMarked
final class EventLog {
  private static final int EVENTS_MAX = 200;
  private static final int QUIET_OBSERVATIONS = 3;

  private record Dated(long wallMillis, Event event) {}

  private final Deque<Dated> events = new ArrayDeque<>();
  private @Nullable ClusterMap map;
  private Map<Integer, Integer> leaders = Map.of();
  private Map<String, Member> known = Map.of();
  private final Set<Integer> gaining = new TreeSet<>();
  private int movedSlots;
  private int quietLeft;
  private long now;

  /** Records what has changed. {@code leaderOf} gives a group's leader, or 0 if none is known. */
  void observe(ClusterMap next, IntUnaryOperator leaderOf, List<Member> members, long wallMillis) {
    now = wallMillis;
    if (map == null) {
      add("This router connected to the cluster " + next.cluster());
    } else if (map.epoch() != next.epoch()) {
      MapChanges.between(map, next).forEach(this::add);
      for (int slot : next.slots().differentFrom(map.slots())) {
        movedSlots++;
        gaining.add(next.slots().of(slot));
      }
    }
    followMoves(next.moves());
    compareMembers(members, map == null);
    compareLeaders(next, leaderOf);
    map = next;
  }

  /**
   * Records the start and end of slot moves. Slots move in waves, so a short pause is not the end.
   */
  private void followMoves(List<SlotMove> moves) {
    if (!moves.isEmpty() && quietLeft == 0) {
      List<Integer> sources = moves.stream().map(SlotMove::from).distinct().sorted().toList();
      add("Slots began to move from " + Phrases.groups(sources));
    }
    quietLeft = moves.isEmpty() ? Math.max(0, quietLeft - 1) : QUIET_OBSERVATIONS;
    if (quietLeft == 0 && movedSlots > 0) {
      add(Phrases.count(movedSlots, "slot") + " moved to " + Phrases.groups(List.copyOf(gaining)));
      movedSlots = 0;
      gaining.clear();
    }
  }

  private void compareMembers(List<Member> members, boolean isFirst) {
    Map<String, Member> next = new TreeMap<>();
    for (Member member : members) {
      next.put(member.name(), member);
      Member before = known.get(member.name());
      boolean isNode = member.role() == Hello.Role.NODE;
      String name =
          isNode ? "node" + member.id() : "The router at " + member.about().clientHostPort();
      if (isUnheard(member)) {
        if (before == null) {
          add("This router has not heard from " + name + " yet");
        }
      } else if (member.state() != Member.State.ALIVE) {
        if (before == null || before.state() != member.state()) {
          String state = member.state().name().toLowerCase(Locale.ROOT);
          add(name + (member.state() == Member.State.LEFT ? " has stopped" : " is " + state));
        }
      } else if (before == null) {
        if (!isNode && !isFirst) {
          add(name + " appeared");
        }
      } else if (!isUnheard(before)
          && before.about().incarnation() != member.about().incarnation()) {
        add(name + " started, with version " + member.about().version());
      } else if (before.state() != member.state()) {
        add(name + " is alive");
      }
    }
    known = next;
  }

  /**
   * Whether gossip has not heard from a node yet. It reports such a node as dead, which is often
   * wrong while a router starts.
   */
  private static boolean isUnheard(Member member) {
    return member.about().incarnation() == 0;
  }

  /** One event for each new leader, so that a failover of many groups does not fill the log. */
  private void compareLeaders(ClusterMap next, IntUnaryOperator leaderOf) {
    Map<Integer, Integer> found = new TreeMap<>();
    Map<Integer, List<Integer>> groupsByLeader = new TreeMap<>();
    for (GroupInfo group : next.groups()) {
      int leader = leaderOf.applyAsInt(group.id());
      found.put(group.id(), leader);
      if (leaders.getOrDefault(group.id(), leader) != leader) {
        groupsByLeader.computeIfAbsent(leader, _ -> new ArrayList<>()).add(group.id());
      }
    }
    leaders = found;
    groupsByLeader.forEach((leader, groups) ->
        add(
            (leader == 0 ? "No leader is known for " : "node" + leader + " now leads ")
                + Phrases.groups(groups)));
  }

  private void add(String text) {
    add(new Event(text));
  }

  private void add(Event event) {
    if (events.size() == EVENTS_MAX) {
      events.removeLast();
    }
    events.addFirst(new Dated(now, event));
  }

  /** The events that this user may see, newest first. */
  JsonArray toJson(Permissions user) {
    JsonArray all = new JsonArray();
    for (Dated dated : events) {
      JsonObject each = new JsonObject();
      each.addProperty("time", dated.wallMillis);
      each.addProperty("text", dated.event.shownTo(user));
      all.add(each);
    }
    return all;
  }
}
