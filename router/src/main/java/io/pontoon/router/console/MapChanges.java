package io.pontoon.router.console;

import io.pontoon.common.acl.Users;
import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.command.option.ConfigOption;
import io.pontoon.common.command.option.Standby;
import io.pontoon.common.config.HostPort;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.router.health.Phrases;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/** Describes the differences between two cluster maps, except for the owners of slots. */
@NullMarked
final class MapChanges {
  private final ClusterMap old;
  private final ClusterMap next;
  private final List<Event> events = new ArrayList<>();

  private MapChanges(ClusterMap old, ClusterMap next) {
    this.old = old;
    this.next = next;
  }

  static List<Event> between(ClusterMap old, ClusterMap next) {
    MapChanges changes = new MapChanges(old, next);
    changes.compareNodes();
    changes.compareGroups();
    changes.compareReplicas();
    changes.compareOptions();
    changes.compareUsers();
    changes.compareSwitches();
    return changes.events;
  }

  private void add(String text) {
    events.add(new Event(text));
  }

  private void compareNodes() {
    for (NodeInfo node : next.nodes()) {
      NodeInfo before = old.node(node.id());
      String address = HostPort.text(node.host(), node.port());
      if (before == null) {
        add("node" + node.id() + " joined at " + address);
      } else if (before.state() != node.state()) {
        add("node" + node.id() + (node.isActive() ? " is active again" : " is leaving"));
      } else if (!address.equals(HostPort.text(before.host(), before.port()))) {
        add("node" + node.id() + " moved to " + address);
      }
    }
    old.nodes().stream()
        .filter(node -> next.node(node.id()) == null)
        .forEach(node -> add("node" + node.id() + " was removed"));
  }

  private void compareGroups() {
    addGroups("Added ", next, group -> old.group(group.id()) == null);
    addGroups("Removed ", old, group -> next.group(group.id()) == null);
    addGroups(
        "Changed the weight of ",
        next,
        group -> old.group(group.id()) != null && old.group(group.id()).weight() != group.weight());
  }

  private void addGroups(String verb, ClusterMap map, Predicate<GroupInfo> which) {
    List<Integer> ids = map.groups().stream().filter(which).map(GroupInfo::id).toList();
    if (!ids.isEmpty()) {
      add(verb + Phrases.groups(ids));
    }
  }

  /** One event for each node and direction, however many groups it concerns. */
  private void compareReplicas() {
    Map<String, List<Integer>> groups = new TreeMap<>();
    for (GroupInfo group : next.groups()) {
      GroupInfo before = old.group(group.id());
      if (before != null) {
        noteReplicas(group, before, " gets a replica of ", groups);
        noteReplicas(before, group, " no longer has a replica of ", groups);
      }
    }
    groups.forEach((start, ids) -> add(start + Phrases.groups(ids)));
  }

  private static void noteReplicas(
      GroupInfo in, GroupInfo notIn, String verb, Map<String, List<Integer>> groups) {
    for (GroupInfo.ReplicaInfo replica : in.replicas()) {
      int node = replica.node();
      if (node != GroupInfo.ReplicaInfo.NOWHERE && notIn.replicaOn(node) == null) {
        groups.computeIfAbsent("node" + node + verb, _ -> new ArrayList<>()).add(in.id());
      }
    }
  }

  /** Compares only the options. The settings also hold other values, including a secret. */
  private void compareOptions() {
    for (ClusterSettings.Value value : next.settings().values()) {
      if (ConfigOption.find(value.name()) != null) {
        String before = old.settings().text(value.name());
        if (!before.equals(value.text())) {
          String text = "The option " + value.name() + " changed";
          String detailed = text + " from \"" + before + "\" to \"" + value.text() + "\"";
          events.add(new Event(text, "config|get", detailed));
        }
      }
    }
  }

  private void compareUsers() {
    if (old.users().revision() != next.users().revision()) {
      addUsers("Added ", next, user -> old.users().find(user.name()) == null);
      addUsers("Removed ", old, user -> next.users().find(user.name()) == null);
      addUsers(
          "Changed ",
          next,
          user ->
              old.users().find(user.name()) != null
                  && !old.users().find(user.name()).rules().equals(user.rules()));
    }
  }

  private void addUsers(String verb, ClusterMap map, Predicate<Users.Entry> which) {
    List<String> names =
        map.users().entries().stream()
            .filter(which)
            .map(user -> Printable.of(user.name().getBytes(StandardCharsets.ISO_8859_1)))
            .toList();
    if (!names.isEmpty()) {
      String text = verb + Phrases.count(names.size(), "user");
      events.add(new Event(text, "acl|users", text + ": " + Phrases.list(names)));
    }
  }

  private void compareSwitches() {
    if (old.version() != next.version()) {
      add("The cluster version changed from " + old.version() + " to " + next.version());
    }
    if (old.ring().rebalancing() != next.ring().rebalancing()) {
      add("Rebalancing was " + (next.ring().rebalancing() ? "started" : "stopped"));
    }
    if (old.rules().revision() != next.rules().revision()) {
      add("The prefix rules changed; LOCALITY RULES lists them");
    }
    Standby.Phase phase = Standby.of(next.settings()).phase();
    if (phase != Standby.of(old.settings()).phase()) {
      add("The state as a standby is now " + phase.word());
    }
    if (!old.settings().archiveRun().equals(next.settings().archiveRun())) {
      add(next.settings().archiveRun().isEmpty() ? "Archiving stopped" : "An archiver started");
    }
  }
}
