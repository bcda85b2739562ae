package io.pontoon.router.command.server;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.KeyNames;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.request.ClientContext;
import io.pontoon.router.request.ClientState;
import io.pontoon.router.request.Handler;
import io.pontoon.router.request.Handlers;
import io.pontoon.router.request.LocalCommand;
import io.pontoon.router.request.RouterLoop;
import io.pontoon.router.request.Routing;
import io.pontoon.router.scatter.FanOut;
import io.pontoon.router.status.RouterFacts;
import org.jspecify.annotations.NullMarked;

/**
 * Binds the commands that the router answers from its own state, and adds to some of them what they
 * do to the client's connection. One for each loop.
 */
@NullMarked
public final class RouterCommands {
  private static final byte[] PONG = {'+', 'P', 'O', 'N', 'G', '\r', '\n'};

  private final CommandTable table;
  private final RouterLoop loop;
  private final Routing routing;
  private final AdminCommands admin;
  private final KeyNames keyNames = new KeyNames();
  private final RespWriter writer = new RespWriter(4096);

  public RouterCommands(RouterFacts facts, RouterLoop loop, Routing routing, FanOut fanOut) {
    this.table = facts.table();
    this.loop = loop;
    this.routing = routing;
    this.admin = new AdminCommands(facts, fanOut);
  }

  /** Call it after the other handlers: it takes all of the router's rows that are left. */
  public void register(Handlers handlers) {
    handlers.bind("ping", ping(local(table.find("ping"))));
    handlers.bind("time", afterEarlier(local(table.find("time"))));
    handlers.bind("reset", reset(local(table.find("reset"))));
    handlers.bind("debug", debug(local(table.find("debug"))));
    handlers.bind(
        "monitor", request -> loop.clients().monitors().add(request.client(), request.reply()));
    handlers.bind(
        "ratelimit", request -> loop.admission().report(request.client(), request.reply()));
    handlers.bindRest(row -> row.route() == CommandSpec.Route.ROUTER, this::local);
  }

  private Handler local(CommandSpec row) {
    LocalCommand command = admin.handler(row);
    return request -> {
      ClientState state = request.client().state();
      state.choseReplies = false;
      writer.truncate(0);
      writer.protocol(state.resp3);
      if (command.run(request.args(), request.client(), writer, request.reply())) {
        if (state.choseReplies) {
          request.reply().silent = state.replies != ClientState.ReplyMode.ON;
        }
        request.answer(writer.toBytes());
      }
    };
  }

  /** PING without an argument is answered without a copy; a subscriber in RESP2 gets an array. */
  private static Handler ping(Handler withArgument) {
    return request -> {
      Args args = request.args();
      if (request.client().onlyListens() && args.count() <= 1) {
        RespWriter reply = new RespWriter(64);
        reply.array(2);
        reply.bulk("pong");
        reply.bulk(args.count() == 0 ? "" : args.text(0));
        request.answer(reply.toBytes());
      } else if (args.count() == 0) {
        request.answer(PONG);
      } else {
        withArgument.run(request);
      }
    };
  }

  /** Waits for the client's earlier commands, unless it is part of a script or a transaction. */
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
    CommandSpec object = table.internal("debug_object");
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
