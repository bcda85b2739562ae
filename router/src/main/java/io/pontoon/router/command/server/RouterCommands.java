package io.pontoon.router.command.server;

import io.pontoon.common.command.CommandReplies;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.KeyNames;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.command.cluster.ClusterCommands;
import io.pontoon.router.command.cluster.RaftCommands;
import io.pontoon.router.command.script.ScriptCommands;
import io.pontoon.router.command.search.SearchHandlers;
import io.pontoon.router.request.ClientContext;
import io.pontoon.router.request.Handler;
import io.pontoon.router.request.Handlers;
import io.pontoon.router.request.LocalCommand;
import io.pontoon.router.request.LocalCommand.Writing;
import io.pontoon.router.request.LocalCommands;
import io.pontoon.router.request.Request;
import io.pontoon.router.request.RouterLoop;
import io.pontoon.router.request.Routing;
import io.pontoon.router.scatter.FanOut;
import io.pontoon.router.status.RouterFacts;
import org.jspecify.annotations.NullMarked;

/**
 * Binds the commands that the router answers from its own state, including their effects on the
 * client's connection. One for each loop.
 */
@NullMarked
public final class RouterCommands {
  private static final byte[] PONG = {'+', 'P', 'O', 'N', 'G', '\r', '\n'};

  private static final String NOT_READY =
      "LOADING Pontoon is waiting for the cluster map from one of cluster.nodes; not executed";

  private final RouterFacts facts;
  private final RouterLoop loop;
  private final Routing routing;
  private final FanOut fanOut;
  private final KeyNames keyNames = new KeyNames();

  public RouterCommands(RouterFacts facts, RouterLoop loop, Routing routing, FanOut fanOut) {
    this.facts = facts;
    this.loop = loop;
    this.routing = routing;
    this.fanOut = fanOut;
  }

  /**
   * Registers these commands. Call it after the other handlers, because it binds all remaining
   * container and cluster rows.
   */
  public void register(Handlers handlers, SearchHandlers search, ScriptCommands scripts) {
    LocalCommands local = new LocalCommands(handlers);
    ConfigParameters config = new ConfigParameters(facts);
    CommandReplies commandReplies = new CommandReplies(facts.table());
    handlers.bind("ping", this::ping);
    handlers.bind(
        "time", afterEarlier(local.handler(Writing.handler((args, client, to) -> time(to)))));
    handlers.bind("reset", reset(local.handler(Writing.handler(RouterCommands::resetState))));
    handlers.bind("debug", debug(local.handler(new DebugCommand(config))));
    handlers.bind(
        "monitor", request -> loop.clients().monitors().add(request.client(), request.reply()));
    handlers.bind(
        "ratelimit", request -> loop.admission().report(request.client(), request.reply()));
    handlers.bind("config|get", search.configGet(config::get));
    handlers.bind("config|set", search.configSet(local.handler(config::set)));
    new AdminCommands(
            facts,
            fanOut,
            loop.clients().indexUses(),
            new FetchedInfo(facts.table(), search, scripts))
        .register(local);
    local.bind("stats", new StatsReply(facts).command(loop.admission()));
    new RaftCommands(facts, loop, routing).register(handlers, local);
    new AclCommands(facts).register(local);
    new ServerCommands(facts).register(local);
    new HotKeysCommands(facts).register(local);
    new StandbyCommands(facts).register(local);
    ClientCommands.register(local, facts);
    local.bindRest(
        CommandReplies::answers,
        row -> Writing.handler((args, client, to) -> commandReplies.reply(row, args, to)));
    new ClusterCommands(facts).register(local);
    local.bindRest(CommandSpec::hasSubcommands, LocalCommand::withoutSubcommand);
  }

  /** PING without an argument is answered without a copy; a subscriber in RESP2 gets an array. */
  private void ping(Request request) {
    if (loop.clusterClient().table() == null) {
      request.fail(NOT_READY); // a PONG would tell startup scripts that the router is ready
      return;
    }
    Args args = request.args();
    boolean listens = request.client().onlyListens();
    if (args.count() == 0 && !listens) {
      request.answer(PONG);
      return;
    }
    RespWriter to = new RespWriter(64);
    if (args.count() > 1) {
      to.error("ERR wrong number of arguments for 'ping' command");
    } else if (listens) {
      to.array(2);
      to.bulk("pong");
      to.bulk(args.count() == 0 ? "" : args.text(0));
    } else {
      to.bulk(args.array(), args.offset(0), args.length(0));
    }
    request.answer(to.toBytes());
  }

  private void time(RespWriter to) {
    long micros = facts.time().next();
    to.array(2);
    to.bulk(Long.toString(micros / 1_000_000));
    to.bulk(Long.toString(micros % 1_000_000));
  }

  private static void resetState(Args args, ClientContext client, RespWriter to) {
    client.state().reset();
    to.simple("RESET");
  }

  /**
   * Wraps a handler so that it waits for the client's earlier commands. A command within a script
   * or a transaction does not wait.
   */
  private static Handler afterEarlier(Handler command) {
    return request -> {
      if (request.reply().parts() != null) {
        command.run(request);
      } else {
        request.afterEarlier(command);
      }
    };
  }

  private Handler reset(Handler ofState) {
    return request -> {
      ClientContext client = request.client();
      loop.dispatcher().release(client);
      loop.clients().monitors().remove(client);
      client.endPushes();
      ofState.run(request);
      loop.logins().admit(client);
    };
  }

  /** DEBUG OBJECT goes to the group of its key. */
  private Handler debug(Handler others) {
    CommandSpec object = facts.table().internal("debug_object");
    return request -> {
      Args args = request.args();
      if (args.count() == 2 && args.is(0, "OBJECT")) {
        Args key = new Args();
        key.reset(args.array());
        key.add(args.offset(1), args.length(1));
        routing.runInstead(
            request.with(object, keyNames.of(request.client().state().database, object, key)));
      } else {
        others.run(request);
      }
    };
  }
}
