package io.pontoon.router.command.server;

import io.pontoon.common.command.ArgumentNumbers;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.cluster.ClusterStatus;
import io.pontoon.router.command.cluster.ClusterCommands;
import io.pontoon.router.request.LocalCommand;
import io.pontoon.router.request.LocalCommand.Writing;
import io.pontoon.router.status.ReplyValue;
import io.pontoon.router.status.RouterFacts;
import io.pontoon.router.status.Statistics;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * What tools ask of one Redis server: its slow commands, its role, and to save. See {@code
 * router/docs/administration.md}.
 */
final class ServerCommands {
  private final RouterFacts facts;
  private final Statistics statistics;

  ServerCommands(RouterFacts facts) {
    this.facts = facts;
    this.statistics = facts.statistics();
  }

  LocalCommand handler(CommandSpec spec) {
    return switch (spec.name()) {
      case "slowlog|get", "slowlog|len", "slowlog|reset" ->
          Writing.inOrder((args, client, to) -> statistics.slowLog.run(spec, args, to));
      case "latency|doctor",
          "latency|graph",
          "latency|history",
          "latency|latest",
          "latency|reset" ->
          Writing.inOrder((args, client, to) -> statistics.latency.run(spec, args, to));
      case "latency|histogram" -> Writing.inOrder((args, client, to) -> histogram(args, to));
      case "config|resetstat" ->
          withStatus(
              (status, to) -> {
                statistics.reset(status);
                to.ok();
              });
      case "role" -> withStatus(this::role);
      case "save", "config|rewrite" -> Writing.handler((args, client, to) -> to.ok());
      case "bgsave" -> Writing.handler((args, client, to) -> backgroundSave(args, to));
      case "bgrewriteaof" ->
          Writing.handler(
              (args, client, to) -> to.simple("Background append only file rewriting started"));
      case "lastsave" ->
          Writing.handler((args, client, to) -> to.integer(facts.clock().wallMillis() / 1000));
      case "lolwut" -> Writing.handler((args, client, to) -> lolwut(args, to));
      case "module|list" -> Writing.handler((args, client, to) -> to.array(0));
      case "replicaof", "slaveof" -> Writing.handler((args, client, to) -> replicaOf(args, to));
      case "shutdown" -> refused("ERR no client stops a cluster: send its processes SIGTERM");
      case "sync", "psync" ->
          refused("ERR nobody can replicate Pontoon: pontoon backup writes a dump");
      default -> LocalCommand.withoutSubcommand(spec);
    };
  }

  private static LocalCommand refused(String error) {
    return Writing.handler((args, client, to) -> to.error(error));
  }

  private static LocalCommand withStatus(BiConsumer<ClusterStatus, RespWriter> reply) {
    return LocalCommand.inOrder(ClusterCommands.withStatus(reply));
  }

  /** No replicas are named: a client would try to read from them. */
  private void role(ClusterStatus status, RespWriter to) {
    long offset = statistics.history.offset(status);
    ReplyValue.write(to, List.of("master", offset, List.of()));
  }

  private void histogram(Args args, RespWriter to) {
    Set<String> wanted = new HashSet<>();
    for (int i = 1; i < args.count(); i++) {
      wanted.add(args.text(i).toLowerCase(Locale.ROOT));
    }
    Map<String, Object> histograms = ReplyValue.map();
    statistics
        .commands()
        .forEach(
            (name, stats) -> {
              if (wanted.isEmpty()
                  || wanted.contains(name)
                  || wanted.contains(name.split("\\|", 2)[0])) {
                histograms.put(name, stats.histogram());
              }
            });
    ReplyValue.write(to, histograms);
  }

  private static void backgroundSave(Args args, RespWriter to) {
    if (args.count() == 0 || args.count() == 1 && args.is(0, "SCHEDULE")) {
      to.simple("Background saving started");
    } else {
      to.error("ERR syntax error");
    }
  }

  private static void lolwut(Args args, RespWriter to) {
    if (args.count() >= 2 && args.is(0, "VERSION") && ArgumentNumbers.number(args, 1).isEmpty()) {
      to.error("ERR value is not an integer or out of range");
    } else {
      to.verbatim("txt", "Redis ver. " + RouterFacts.REDIS_VERSION + "\n");
    }
  }

  private static void replicaOf(Args args, RespWriter to) {
    if (args.is(0, "NO") && args.is(1, "ONE")) {
      to.ok();
    } else {
      to.error("ERR Pontoon is nobody's replica: pontoon import follows a Redis");
    }
  }
}
