package io.pontoon.router.cluster.group;

import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** The links of one loop to all groups except the meta group. */
public final class GroupLinks {
  /** Creates the link to a new group. */
  @FunctionalInterface
  public interface Maker {
    GroupLink make(int group, int[] replicas);
  }

  private final Maker maker;
  private GroupLink[] byId = {};

  /** The second link of each group that has had a reserved run. */
  private GroupLink[] reservedById = {};

  private GroupLink[] all = {};
  private final List<GroupLink> busy = new ArrayList<>();
  private int[][] replicas = {};
  private List<GroupInfo> followed = List.of();

  /** Whether there are links to removed groups, kept until they are idle. */
  private boolean anyGone;

  public GroupLinks(Maker maker) {
    this.maker = maker;
  }

  /** Null when there is none. */
  public GroupLink find(int group) {
    return group >= 0 && group < byId.length ? byId[group] : null;
  }

  /** The group's link for reserved runs; null when it has none yet. */
  public GroupLink findReserved(int group) {
    return group >= 0 && group < reservedById.length ? reservedById[group] : null;
  }

  /** The same, created if needed, for a group of the current map. */
  public GroupLink reserved(int group) {
    if (reservedById[group] == null) {
      reservedById[group] = byId[group].forReservedRuns(replicas[group]);
      collect();
    }
    return reservedById[group];
  }

  /** Must not be modified; replaced by {@link #follow}. */
  public GroupLink[] all() {
    return all;
  }

  /** Includes every link that is not idle. It may grow while its links are called. */
  public List<GroupLink> busy() {
    return busy;
  }

  /** Flushes the links that have work, and drops those that are idle from {@link #busy}. */
  public void flush(long now) {
    for (int i = 0; i < busy.size(); i++) {
      busy.get(i).flush(now);
    }
    busy.removeIf(GroupLink::restIfIdle);
  }

  /** Follows a new map: creates links to new groups and drops those to removed groups once idle. */
  public void follow(ClusterMap map) {
    if (anyGone || !map.groups().equals(followed)) { // else only slots have moved
      link(map);
    }
    for (GroupInfo group : map.groups()) {
      if (group.id() != GroupInfo.META) {
        byId[group.id()].mapChanged(replicas[group.id()], map.slotsEpoch());
        if (reservedById[group.id()] != null) {
          reservedById[group.id()].mapChanged(replicas[group.id()], map.slotsEpoch());
        }
      }
    }
  }

  private void link(ClusterMap map) {
    followed = map.groups();
    anyGone = false;
    replicas = new int[map.groups().getLast().id() + 1][];
    byId = Arrays.copyOf(byId, Math.max(byId.length, map.groups().getLast().id() + 1));
    reservedById = Arrays.copyOf(reservedById, byId.length);
    for (int id = 0; id < byId.length; id++) {
      if (byId[id] != null && map.group(id) == null) {
        if (byId[id].idle() && (reservedById[id] == null || reservedById[id].idle())) {
          byId[id] = null;
          reservedById[id] = null;
        }
        anyGone |= byId[id] != null;
        Stream.of(byId[id], reservedById[id])
            .filter(link -> link != null)
            .forEach(GroupLink::removed);
      }
    }
    for (GroupInfo group : map.groups()) {
      if (group.id() == GroupInfo.META) {
        continue;
      }
      replicas[group.id()] = RouteTable.nodesOf(group);
      if (byId[group.id()] == null) {
        byId[group.id()] = maker.make(group.id(), replicas[group.id()]);
      }
    }
    collect();
  }

  private void collect() {
    all =
        Stream.concat(Arrays.stream(byId), Arrays.stream(reservedById))
            .filter(link -> link != null)
            .toArray(GroupLink[]::new);
  }
}
