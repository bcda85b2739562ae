package io.pontoon.router.command.cluster;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.env.Clock;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.cluster.AdminResult;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.ClusterStatus;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.request.ClientContext;
import io.pontoon.router.request.LocalCommand;
import io.pontoon.router.request.LocalCommand.Writing;
import io.pontoon.router.request.LocalCommands;
import io.pontoon.router.status.ReplyValue;
import io.pontoon.router.status.RouterFacts;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Commands about the cluster. Some are executed with this loop's map, some need the status of the
 * nodes, and those that change the cluster go to the leader of the meta group.
 */
public final class ClusterCommands {
  public static final String NO_MAP =
      "CLUSTERDOWN The cluster is down: no node has sent the cluster map yet; not executed";

  private final NodesReply nodes;
  private final ShardsReply shards;
  private final PlacementReplies places;
  private final MetaReply meta;
  private final Clock clock;
  private final ClusterReplies redis;

  public ClusterCommands(RouterFacts facts) {
    this.nodes = new NodesReply(facts);
    this.shards = new ShardsReply(facts);
    this.places = new PlacementReplies(facts);
    this.clock = facts.clock();
    this.meta = new MetaReply(facts);
    this.redis = new ClusterReplies(facts);
  }

  /** Binds the rows of the group {@code cluster} that have no handler yet. */
  public void register(LocalCommands commands) {
    commands.bindRest(row -> row.group().equals("cluster"), this::handler);
  }

  private LocalCommand handler(CommandSpec spec) {
    String name = spec.name();
    if (name.equals("asking") || name.equals("readonly") || name.equals("readwrite")) {
      // A slot that moves is frozen for milliseconds and its commands wait: there is no -ASK.
      // Reads are served by leaders on every connection.
      return Writing.handler((args, client, to) -> to.ok());
    }
    LocalCommand withMap = withMap(spec);
    return (args, client, to, sink) -> {
      if (client.clusterClient().table() == null) {
        to.error(NO_MAP);
        return true;
      }
      return withMap.run(args, client, to, sink);
    };
  }

  private LocalCommand withMap(CommandSpec spec) {
    if (spec.name().startsWith("fault")) {
      return FaultCommand.of(spec.name());
    }
    if (ControllerCommands.answers(spec)) {
      return (args, client, to, sink) -> change(spec, args, client, to, sink);
    }
    return switch (spec.name()) {
      case "nodes" -> withStatus(nodes::write);
      case "shards" -> withStatus(shards::write);
      case "cluster" ->
          (args, client, to, sink) ->
              withStatus(
                      (status, own) -> meta.write(status, client.clusterClient().unanswered(), own))
                  .run(args, client, to, sink);
      case "migrate|status" -> ClusterCommands::migrations;
      case "ring" -> local(places::ring);
      case "route" -> local(places::route);
      case "locality", "locality|list" -> Writing.handler(LocalityCommands::list);
      case "locality|suggestions" -> Writing.handler(LocalityCommands::suggestions);
      case "locality|rules" -> local(LocalityCommands::rules);
      case "locality|add" -> LocalityCommands.changeRules(true, clock);
      case "locality|remove" -> LocalityCommands.changeRules(false, clock);
      case "locality|pins" -> local(LocalityCommands::pins);
      case "replicas" -> local(places::replicas);
      case "leader" -> local(places::leader);
      default -> {
        if (!spec.name().startsWith("cluster|")) {
          yield LocalCommand.withoutSubcommand(spec);
        }
        String subcommand = spec.name().substring("cluster|".length());
        yield Writing.handler((args, client, to) ->
            redis.run(subcommand, args, Topology.of(client.clusterClient()), client.state(), to));
      }
    };
  }

  /** A command that this loop's map answers. */
  @FunctionalInterface
  private interface Local {
    void run(Args args, Topology cluster, RespWriter to);
  }

  private static LocalCommand local(Local command) {
    return Writing.handler(
        (args, client, to) -> command.run(args, Topology.of(client.clusterClient()), to));
  }

  /** Writes the reply when the status of the nodes has come. */
  public static LocalCommand withStatus(BiConsumer<ClusterStatus, RespWriter> reply) {
    return (args, client, to, sink) -> {
      boolean resp3 = client.state().resp3;
      client
          .clusterClient()
          .admin()
          .askStatus(status -> {
            RespWriter own = new RespWriter(4096).protocol(resp3);
            reply.accept(status, own);
            sink.onReply(own.array(), 0, own.length());
          });
      return false;
    };
  }

  private static boolean migrations(
      Args args, ClientContext client, RespWriter to, ReplySink sink) {
    RespWriter own = new RespWriter(512).protocol(client.state().resp3);
    MigrationReply.request(
        client.clusterClient(),
        migrations -> {
          ReplyValue.write(own, migrations.fields());
          sink.onReply(own.array(), 0, own.length());
        });
    return false;
  }

  private static boolean change(
      CommandSpec spec, Args args, ClientContext client, RespWriter to, ReplySink sink) {
    ClusterClient clusterClient = client.clusterClient();
    ControllerCommands.Request request =
        ControllerCommands.request(spec, args, clusterClient.table().map());
    if (request.error() != null) {
      to.error(request.error());
      return true;
    }
    boolean resp3 = client.state().resp3;
    Consumer<AdminResult> reply =
        answer -> {
          RespWriter own = new RespWriter(512).protocol(resp3);
          ControllerCommands.reply(answer, own);
          sink.onReply(own.array(), 0, own.length());
        };
    if (request.words().getFirst().equals("UPGRADE")) {
      UpgradeRequests.send(
          request.words(), clusterClient, client.loop().clients().health().members(), reply);
    } else if (spec.name().equals("rebalance")
        && client.loop().clients().settings().isSeedCompatible()) {
      ControllerCommands.rebalanceAndReport(clusterClient, reply);
    } else {
      clusterClient
          .admin()
          .askForChange(request.words(), ControllerCommands.isHarmless(spec), reply);
    }
    return false;
  }
}
