package io.pontoon.router.command.cluster;

import io.pontoon.common.env.Clock;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.Pins;
import io.pontoon.common.topology.RuleChange;
import io.pontoon.router.locality.RuleSuggestions;
import io.pontoon.router.request.ClientContext;
import io.pontoon.router.request.LocalCommand;
import io.pontoon.router.status.ReplyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * LOCALITY: reports the rules and pins that keep keys in one group, according to this loop's map.
 */
@NullMarked
final class LocalityCommands {
  private LocalityCommands() {}

  /** LOCALITY and LOCALITY LIST. Suggestions show parts of keys, so not every user gets them. */
  static void list(Args args, ClientContext client, RespWriter to) {
    Topology cluster = Topology.of(client.clusterClient());
    Map<String, Object> all = ReplyValue.map();
    all.put("pins", pins(cluster.map()));
    all.put("rules", cluster.map().rules().current().patterns());
    all.put("rule_change", ruleChange(cluster.map()));
    all.put("suggestions", client.state().isUnrestricted() ? suggestions(client) : List.of());
    ReplyValue.write(to, all);
  }

  static void pins(Args args, Topology cluster, RespWriter to) {
    ReplyValue.write(to, pins(cluster.map()));
  }

  static void rules(Args args, Topology cluster, RespWriter to) {
    ReplyValue.write(to, cluster.map().rules().current().patterns());
  }

  static void suggestions(Args args, ClientContext client, RespWriter to) {
    ReplyValue.write(to, suggestions(client));
  }

  private static List<Object> suggestions(ClientContext client) {
    List<RuleSuggestions> loops = client.loop().clients().ruleSuggestions();
    List<Object> suggestions = new ArrayList<>();
    for (RuleSuggestions.Suggestion each :
        RuleSuggestions.list(loops, client.clusterClient().table().rules())) {
      Map<String, Object> fields = ReplyValue.map();
      fields.put("pattern", each.pattern());
      fields.put("samples", each.samples());
      suggestions.add(fields);
    }
    return suggestions;
  }

  /** The change in progress, or the latest one if it was refused; otherwise an empty map. */
  private static Map<String, Object> ruleChange(ClusterMap map) {
    RuleChange change = map.rules().change();
    Map<String, Object> fields = ReplyValue.map();
    if (change.isInProgress()) {
      fields.put("rules", change.next().patterns());
      fields.put("phase", change.phase().name().toLowerCase(Locale.ROOT));
      fields.put("awaited_groups", change.awaited(map.groups()));
    } else if (!change.refusal().isEmpty()) {
      fields.put("rules", change.next().patterns());
      fields.put("refused", change.refusal());
    }
    return fields;
  }

  /** LOCALITY ADD or REMOVE. The client's later commands wait for its reply. */
  static LocalCommand changeRules(boolean adds, Clock clock) {
    return LocalCommand.inOrder((args, client, to, sink) -> {
      new RuleRequest(adds, args.text(1), client.clusterClient(), clock, sink).send();
      return false;
    });
  }

  private static List<Object> pins(ClusterMap map) {
    List<Object> pins = new ArrayList<>();
    map.ring()
        .pins()
        .byAnchor()
        .forEach((anchor, slots) -> {
          int group = map.ring().target(slots.getFirst());
          boolean arrived = slots.stream().allMatch(slot -> map.slots().of(slot) == group);
          Map<String, Object> pin = ReplyValue.map();
          pin.put("id", anchor);
          pin.put("group", group);
          pin.put("state", arrived ? "placed" : map.ring().rebalancing() ? "moving" : "paused");
          pin.put("slots", slots);
          pins.add(pin);
        });
    return pins;
  }

  static ControllerCommands.Request pin(Args args, ClusterMap map) {
    Set<Integer> slots = new TreeSet<>();
    for (int i = 1; i < args.count(); i++) {
      slots.add(map.slotOf(args.bytes(i)));
    }
    if (slots.size() > Pins.PIN_SLOTS_MAX) {
      return ControllerCommands.Request.refused(
          "the keys are in "
              + slots.size()
              + " slots, and a pin holds at most "
              + Pins.PIN_SLOTS_MAX);
    }
    return ControllerCommands.Request.of(
        Stream.concat(Stream.of("LOCALITY", "PIN"), slots.stream()).toArray());
  }

  static ControllerCommands.Request unpin(Args args) {
    int id = NodeNames.number(args.text(1));
    return id >= 0 || args.is(1, "ALL")
        ? ControllerCommands.Request.of("LOCALITY", "UNPIN", id >= 0 ? id : "ALL")
        : ControllerCommands.Request.refused(
            "expected the ID of a pin, as LOCALITY PINS lists it, or ALL");
  }

  /** Why a slot is in its group, for ROUTE. */
  static String placement(ClusterMap map, int slot) {
    int anchor = map.ring().pins().anchorOf(slot);
    int target = map.ring().target(slot);
    return (anchor == Pins.NO_ANCHOR ? "ring" : "pin " + anchor)
        + (target == map.slots().of(slot) ? "" : ", due to move to group " + target);
  }
}
