package io.pontoon.router.command.cluster;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.router.cluster.AdminResult;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.status.ReplyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Commands that the leader of the meta group executes. Their arguments are checked here as far as
 * possible and sent as words in capitals, numbers as digits.
 */
final class ControllerCommands {
  private static final int WEIGHT_MAX = 100;
  private static final int ADDED_MAX = 1_000;

  /** The request or the error; exactly one is not null. */
  record Request(List<String> words, String error) {
    static Request of(Object... words) {
      List<String> texts = new ArrayList<>();
      for (Object word : words) {
        texts.add(word.toString());
      }
      return new Request(texts, null);
    }

    static Request refused(String why) {
      return new Request(null, "ERR " + why);
    }
  }

  private ControllerCommands() {}

  /** Whether this is one of them. */
  static boolean answers(CommandSpec spec) {
    String name = spec.name();
    return name.startsWith("node|")
        || name.startsWith("shards|")
        || name.startsWith("rebalance")
        || name.startsWith("upgrade|")
        || name.equals("locality|pin")
        || name.equals("locality|unpin")
        || name.equals("failover");
  }

  /** Whether it changes nothing and so may be sent twice. */
  static boolean isHarmless(CommandSpec spec) {
    return spec.name().endsWith("|status");
  }

  static Request request(CommandSpec spec, Args args, ClusterMap map) {
    return switch (spec.name()) {
      case "node|decommission", "node|recommission", "node|remove" -> ofNode(args, map);
      case "shards|add" -> {
        int count = NodeNames.number(args.text(1));
        yield count < 1 || count > ADDED_MAX
            ? Request.refused("expected a number of groups from 1 to " + ADDED_MAX)
            : Request.of("SHARDS", "ADD", count);
      }
      case "shards|remove" -> {
        int group = group(args.text(1), map);
        yield group < 1 ? noGroup(args.text(1)) : Request.of("SHARDS", "REMOVE", group);
      }
      case "shards|weight" -> weight(args, map);
      case "locality|pin" -> LocalityCommands.pin(args, map);
      case "locality|unpin" -> LocalityCommands.unpin(args);
      case "failover" -> failover(args, map);
      case "rebalance" -> Request.of("REBALANCE", "START");
      default -> Request.of((Object[]) spec.name().toUpperCase(Locale.ROOT).split("\\|"));
    };
  }

  private static Request noGroup(String word) {
    return Request.refused("no such group '" + word + "'");
  }

  private static Request noNode(String word) {
    return Request.refused("no such node '" + word + "'");
  }

  /** -1 for a group that the map does not know. */
  private static int group(String word, ClusterMap map) {
    int group = NodeNames.number(word);
    return map.group(group) == null ? -1 : group;
  }

  private static Request ofNode(Args args, ClusterMap map) {
    int node = NodeNames.parse(args.text(1), map);
    return map.node(node) == null
        ? noNode(args.text(1))
        : Request.of("NODE", args.text(0).toUpperCase(Locale.ROOT), node);
  }

  private static Request weight(Args args, ClusterMap map) {
    int group = group(args.text(1), map);
    int weight = NodeNames.number(args.text(2));
    if (group < 1) {
      return noGroup(args.text(1));
    }
    return weight < 1 || weight > WEIGHT_MAX
        ? Request.refused("expected a weight from 1 to " + WEIGHT_MAX)
        : Request.of("SHARDS", "WEIGHT", group, weight);
  }

  private static Request failover(Args args, ClusterMap map) {
    int next = 0;
    int group = GroupInfo.META;
    if (next < args.count() && !args.is(next, "TO")) {
      group = group(args.text(next), map);
      if (group < 0) {
        return noGroup(args.text(next));
      }
      next++;
    }
    if (next == args.count()) {
      return Request.of("FAILOVER", group);
    }
    if (!args.is(next, "TO") || next + 2 != args.count()) {
      return Request.refused("syntax error");
    }
    int node = NodeNames.parse(args.text(next + 1), map);
    if (map.node(node) == null) {
      return noNode(args.text(next + 1));
    }
    return map.group(group).replicaOn(node) == null
        ? Request.refused("node " + node + " holds no replica of group " + group)
        : Request.of("FAILOVER", group, "TO", node);
  }

  /** {@code REBALANCE} with {@code seed-compat}, which replies with two fields of its status. */
  static void rebalanceAndReport(ClusterClient cluster, Consumer<AdminResult> then) {
    Consumer<AdminResult> report =
        status -> {
          String fields =
              status
                  .text()
                  .lines()
                  .filter(line -> line.matches("(migrations_started|status):.*"))
                  .collect(Collectors.joining("\n"));
          // The start has succeeded, so a status that is unavailable must not become an error.
          then.accept(new AdminResult(true, fields.isEmpty() ? "status:started" : fields));
        };
    cluster
        .admin()
        .askForChange(
            List.of("REBALANCE", "START"),
            false,
            started -> {
              if (started.done()) {
                cluster.admin().askForChange(List.of("REBALANCE", "STATUS"), true, report);
              } else {
                then.accept(started);
              }
            });
  }

  static void reply(AdminResult answer, RespWriter to) {
    if (!answer.done()) {
      to.error(answer.text());
    } else if (answer.text().isBlank()) {
      to.ok();
    } else {
      Map<String, Object> fields = fields(answer.text());
      if (fields == null) {
        to.simple(answer.text().strip());
      } else {
        ReplyValue.write(to, fields);
      }
    }
  }

  /** The lines as fields if each is {@code key:value}; else null. */
  static Map<String, Object> fields(String text) {
    Map<String, Object> fields = ReplyValue.map();
    for (String line : text.strip().split("\r?\n")) {
      int colon = line.indexOf(':');
      if (colon < 1 || line.indexOf(' ') >= 0 && line.indexOf(' ') < colon) {
        return null;
      }
      String value = line.substring(colon + 1).strip();
      boolean number = value.matches("-?[0-9]{1,18}");
      fields.put(line.substring(0, colon), number ? Long.valueOf(value) : value);
    }
    return fields;
  }
}
