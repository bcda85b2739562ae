package io.pontoon.router.command.server;

import io.pontoon.common.command.ArgumentNumbers;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.cluster.ClusterStatus;
import io.pontoon.router.command.cluster.ClusterCommands;
import io.pontoon.router.request.LocalCommand;
import io.pontoon.router.request.LocalCommand.Writing;
import io.pontoon.router.request.LocalCommands;
import io.pontoon.router.status.ReplicaOf;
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
 * ops/docs/administration.md}.
 */
final class ServerCommands {
  private final RouterFacts facts;
  private final Statistics statistics;

  ServerCommands(RouterFacts facts) {
    this.facts = facts;
    this.statistics = facts.statistics();
  }

  void register(LocalCommands commands) {
    commands.bind(
        "slowlog|get", Writing.inOrder((args, client, to) -> statistics.slowLog.get(args, to)));
    commands.bind(
        "slowlog|len", Writing.inOrder((args, client, to) -> statistics.slowLog.length(to)));
    commands.bind("slowlog|reset", Writing.inOrder((args, client, to) -> resetSlowLogs(to)));
    commands.bind("latency|doctor", Doctors.latency(statistics.latency));
    commands.bind(
        "latency|graph",
        Writing.inOrder((args, client, to) -> statistics.latency.graph(args.text(1), to)));
    commands.bind(
        "latency|history",
        Writing.inOrder((args, client, to) -> statistics.latency.history(args.text(1), to)));
    commands.bind(
        "latency|latest", Writing.inOrder((args, client, to) -> statistics.latency.latest(to)));
    commands.bind(
        "latency|reset", Writing.inOrder((args, client, to) -> statistics.latency.reset(args, to)));
    commands.bind("latency|histogram", Writing.inOrder((args, client, to) -> histogram(args, to)));
    commands.bind(
        "config|resetstat",
        withStatus((status, to) -> {
          statistics.reset(status);
          to.ok();
        }));
    commands.bind("role", withStatus(this::role));
    bindSave(commands, "save", (args, client, to) -> to.ok());
    commands.bindWriting("config|rewrite", (args, client, to) -> to.ok());
    bindSave(commands, "bgsave", (args, client, to) -> backgroundSave(args, to));
    bindSave(
        commands,
        "bgrewriteaof",
        (args, client, to) -> to.simple("Background append only file rewriting started"));
    bindSave(
        commands, "lastsave", (args, client, to) -> to.integer(facts.clock().wallMillis() / 1000));
    commands.bindWriting("lolwut", (args, client, to) -> lolwut(args, to));
    commands.bindWriting(
        "module|list", (args, client, to) -> Modules.list(facts.redisVersion(), to));
    commands.bindWriting("replicaof", (args, client, to) -> replicaOf(args, to));
    commands.bindWriting("slaveof", (args, client, to) -> replicaOf(args, to));
    commands.bind(
        "shutdown", refused("ERR SHUTDOWN is not supported; send SIGTERM to each process"));
    for (String name : List.of("sync", "psync")) {
      commands.bind(
          name,
          refused(
              "ERR replicating from Pontoon is not supported on this port; replicate from 'pontoon"
                  + " mirror', or write a dump with 'pontoon backup'"));
    }
  }

  private void resetSlowLogs(RespWriter to) {
    statistics.slowLog.clear();
    statistics.slowReplies.clear();
    to.ok();
  }

  private static void bindSave(LocalCommands commands, String name, Writing reply) {
    commands.bindWriting(name, new PretendedSave(name.toUpperCase(Locale.ROOT), reply));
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
    ReplicaOf master = facts.replicaOf().get();
    if (master == null) {
      ReplyValue.write(to, List.of("master", offset, List.of()));
    } else {
      String link = master.isLinkUp() ? "connected" : "connect";
      ReplyValue.write(to, List.of("slave", master.host(), master.port(), link, offset));
    }
  }

  private void histogram(Args args, RespWriter to) {
    Set<String> wanted = new HashSet<>();
    for (int i = 1; i < args.count(); i++) {
      wanted.add(args.text(i).toLowerCase(Locale.ROOT));
    }
    Map<String, Object> histograms = ReplyValue.map();
    statistics
        .timedCommands()
        .forEach((name, stats) -> {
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

  private void lolwut(Args args, RespWriter to) {
    if (args.count() >= 2 && args.is(0, "VERSION") && ArgumentNumbers.number(args, 1).isEmpty()) {
      to.error("ERR value is not an integer or out of range");
    } else {
      to.verbatim("txt", "Redis ver. " + facts.redisVersion().text() + "\n");
    }
  }

  private static void replicaOf(Args args, RespWriter to) {
    if (args.is(0, "NO") && args.is(1, "ONE")) {
      to.ok();
    } else {
      to.error("ERR Pontoon cannot be a replica; 'pontoon import' follows a Redis server");
    }
  }
}
