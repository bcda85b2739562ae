package io.pontoon.router.command.cluster;

import io.pontoon.common.protocol.FaultReply;
import io.pontoon.common.protocol.FaultRequest.Action;
import io.pontoon.common.protocol.LinkFault;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.FaultRequests.Result;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.request.LocalCommand;
import io.pontoon.router.status.ReplyValue;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * One execution of {@code FAULT}. A subcommand that injects a fault first asks all nodes whether
 * they allow faults, so that an error reply guarantees that nothing was injected.
 */
@NullMarked
final class FaultCommand {
  private final ClusterClient cluster;
  private final ReplySink sink;
  private final RespWriter to;

  private FaultCommand(ClusterClient cluster, ReplySink sink, boolean resp3) {
    this.cluster = cluster;
    this.sink = sink;
    this.to = new RespWriter(512).protocol(resp3);
  }

  static LocalCommand of(String row) {
    return LocalCommand.inOrder((args, client, _, sink) -> {
      new FaultCommand(client.clusterClient(), sink, client.state().resp3).run(row, args);
      return false;
    });
  }

  private void run(String row, Args args) {
    switch (row) {
      case "fault|enable" ->
          ifAllAllow(status -> change(Action.ENABLE, List.of(), "Fault injection enabled"));
      case "fault|disable" -> change(Action.DISABLE, List.of(), "Fault injection disabled");
      case "fault|clear" -> change(Action.CLEAR, List.of(), "All faults cleared");
      case "fault|delay" -> inject(LinkFault.Type.DELAY, args);
      case "fault|drop" -> inject(LinkFault.Type.DROP, args);
      case "fault|partition" -> inject(LinkFault.Type.PARTITION, args);
      case "fault|list" ->
          send(
              Action.STATUS,
              List.of(),
              status -> reply(active(status).stream().map(FaultCommand::fields).toList()));
      default -> send(Action.STATUS, List.of(), status -> reply(statistics(status)));
    }
  }

  /** Continues with {@code then} if at least one node has executed the request. */
  private void send(Action action, List<LinkFault> faults, Consumer<Result> then) {
    cluster
        .admin()
        .askForFaults(
            action,
            faults,
            result -> {
              if (action != Action.STATUS && !result.silent().isEmpty()) {
                fail(
                    "INDETERMINATE no reply from "
                        + names(result.silent())
                        + "; the other nodes have executed it. Check FAULT LIST, or send it again");
              } else if (result.replies().isEmpty()) {
                fail("CLUSTERDOWN no node is reachable; not executed. Check NODES");
              } else if (result.replies().values().stream().noneMatch(FaultReply::allowed)) {
                failNotAllowed(result.replies().keySet());
              } else {
                then.accept(result);
              }
            });
  }

  private void ifAllAllow(Consumer<Result> then) {
    send(
        Action.STATUS,
        List.of(),
        status -> {
          List<Integer> refusing =
              status.replies().entrySet().stream()
                  .filter(reply -> !reply.getValue().allowed())
                  .map(Map.Entry::getKey)
                  .toList();
          if (refusing.isEmpty()) {
            then.accept(status);
          } else {
            failNotAllowed(refusing);
          }
        });
  }

  private void change(Action action, List<LinkFault> faults, String done) {
    send(
        action,
        faults,
        result -> {
          to.simple(done);
          finish();
        });
  }

  private void inject(LinkFault.Type type, Args args) {
    LinkFault fault;
    try {
      fault = FaultArguments.parse(type, args, cluster.table().map());
    } catch (IllegalArgumentException wrong) {
      fail("ERR " + wrong.getMessage());
      return;
    }
    ifAllAllow(status -> {
      if (!isEnabled(status)) {
        fail("ERR fault injection is disabled; send FAULT ENABLE first");
      } else if (fault.node() != 0 && !status.replies().containsKey(fault.node())) {
        fail("ERR " + NodeNames.node(fault.node()) + " is not reachable; check NODES");
      } else {
        change(Action.INJECT, List.of(fault), confirmation(fault));
      }
    });
  }

  private static String confirmation(LinkFault fault) {
    return switch (fault.type()) {
      case DELAY -> "Injected " + fault.delayMillis() + "ms delay";
      case DROP ->
          String.format(Locale.ROOT, "Injected %.1f%% packet drop", fault.dropsPerMillion() / 1e4);
      case PARTITION -> "Partitioned from " + NodeNames.node(fault.node());
    };
  }

  private static boolean isEnabled(Result status) {
    return status.replies().values().stream().anyMatch(FaultReply::enabled);
  }

  /**
   * Returns the faults in force. Every node lists every fault, but a fault that targets one node,
   * such as a partition, counts only while that node lists it.
   */
  private static Collection<LinkFault> active(Result status) {
    Map<String, LinkFault> faults = new TreeMap<>();
    status
        .replies()
        .forEach((node, reply) ->
            reply.active().stream()
                .filter(fault -> fault.node() == 0 || fault.node() == node)
                .forEach(fault -> faults.putIfAbsent(fault.id(), fault)));
    return faults.values();
  }

  private static Map<String, Object> fields(LinkFault fault) {
    Map<String, Object> parameters = ReplyValue.map();
    if (fault.type() == LinkFault.Type.DELAY) {
      parameters.put("delay_ms", fault.delayMillis());
      parameters.put("jitter_ms", fault.jitterMillis());
    }
    parameters.put("expires_in_ms", fault.lifeMillis());
    double probability = fault.type() == LinkFault.Type.DROP ? fault.dropsPerMillion() / 1e6 : 1;
    Map<String, Object> fields = ReplyValue.map();
    fields.put("fault_id", fault.id());
    fields.put("type", fault.type().name());
    fields.put("targets", List.of(fault.node() == 0 ? "all" : NodeNames.node(fault.node())));
    fields.put("probability", String.format(Locale.ROOT, "%.4f", probability));
    fields.put("active", true);
    fields.put("parameters", parameters);
    return fields;
  }

  private static Map<String, Object> statistics(Result status) {
    Collection<FaultReply> replies = status.replies().values();
    Map<String, Object> fields = ReplyValue.map();
    fields.put("enabled", isEnabled(status));
    fields.put("total_faults", max(replies, FaultReply::injected));
    fields.put("network_delays", replies.stream().mapToLong(FaultReply::delayed).sum());
    fields.put("packets_dropped", replies.stream().mapToLong(FaultReply::dropped).sum());
    fields.put("disk_failures", 0); // no subcommand injects disk failures or leader kills
    fields.put("partitions", max(replies, FaultReply::partitions));
    fields.put("leader_kills", 0);
    fields.put("active_faults", active(status).size());
    return fields;
  }

  private static long max(Collection<FaultReply> replies, ToLongFunction<FaultReply> count) {
    return replies.stream().mapToLong(count).max().orElse(0);
  }

  private static String names(Collection<Integer> nodes) {
    return nodes.stream().map(NodeNames::node).collect(Collectors.joining(", "));
  }

  private void failNotAllowed(Collection<Integer> nodes) {
    fail("ERR FAULT is not allowed at " + names(nodes) + "; start nodes with --fault.command on");
  }

  private void fail(String error) {
    to.error(error);
    finish();
  }

  private void reply(Object value) {
    ReplyValue.write(to, value);
    finish();
  }

  private void finish() {
    sink.onReply(to.array(), 0, to.length());
  }
}
