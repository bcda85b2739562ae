package io.pontoon.router.command.server;

import io.pontoon.common.acl.User;
import io.pontoon.common.command.ArgumentNumbers;
import io.pontoon.common.command.option.ConfigOption;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.auth.Account;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.request.ClientContext;
import io.pontoon.router.request.LocalCommand;
import io.pontoon.router.request.LocalCommands;
import io.pontoon.router.request.state.ClientState;
import io.pontoon.router.scatter.FanOut;
import io.pontoon.router.search.IndexUses;
import io.pontoon.router.status.LastKeyCount;
import io.pontoon.router.status.RouterFacts;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** AUTH, HELLO, SELECT, MEMORY and their like. One for each loop. */
final class AdminCommands {
  private static final String NO_PASSWORD =
      "ERR AUTH <password> called without any password configured for the default user. Are you"
          + " sure your configuration is correct?";
  private static final String HELLO_NEEDS_AUTH =
      "NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO"
          + " <proto> AUTH <user> <pass> option can be used to authenticate the client and select"
          + " the RESP protocol version at the same time";

  /** How Redis writes an integer, and the only way in which it reads one. */
  private static final Pattern WHOLE_NUMBER = Pattern.compile("0|-?[1-9][0-9]{0,17}");

  private final RouterFacts facts;

  private final InfoCommand info;

  AdminCommands(RouterFacts facts, FanOut fanOut, IndexUses indexUses, FetchedInfo fetching) {
    this.facts = facts;
    // A node's port counts only the keys of the groups that its lane leads.
    LastKeyCount count = facts.isNodePort() ? new LastKeyCount() : facts.statistics().lastKeyCount;
    this.info = new InfoCommand(facts, new InfoReply(facts, indexUses), fanOut, fetching, count);
  }

  void register(LocalCommands commands) {
    commands.bindWriting(
        "echo", (args, client, to) -> to.bulk(args.array(), args.offset(0), args.length(0)));
    commands.bindWriting("select", AdminCommands::select);
    commands.bind("auth", LocalCommand.inOrder(this::auth));
    commands.bind("hello", this::hello);
    commands.bindWriting(
        "quit",
        (args, client, to) -> {
          client.closeWhenWritten();
          to.ok();
        });

    commands.bind("info", info);
    commands.bind("memory|stats", memory(MemoryReport::stats));
    commands.bind("memory|doctor", Doctors.memory());
    commands.bind(
        "memory|malloc-stats", memory((report, to) -> to.verbatim("txt", report.ofNodes())));
    commands.bindWriting(
        "memory|purge",
        (args, client, to) -> {
          // A tenant must not be able to keep the lanes of all others busy.
          if (client.state().keyspace() == null) {
            client.clusterClient().admin().askForPurge();
          }
          to.ok();
        });
  }

  /** Asks all nodes first. */
  private LocalCommand memory(BiConsumer<MemoryReport, RespWriter> reply) {
    return (args, client, to, sink) -> {
      boolean resp3 = client.state().resp3;
      client
          .clusterClient()
          .admin()
          .askStatus(cluster -> {
            RespWriter own = new RespWriter(1024).protocol(resp3);
            reply.accept(new MemoryReport(cluster, facts, client.loop().clients()), own);
            sink.onReply(own.array(), 0, own.length());
          });
      return false;
    };
  }

  private static void select(Args args, ClientContext client, RespWriter to) {
    Integer database = ArgumentNumbers.database(args);
    String text = args.text(0);
    if (integer(text) == null) {
      to.error(
          WHOLE_NUMBER.matcher(text).matches()
              ? "ERR value is out of range, value must between -2147483648 and 2147483647"
              : "ERR value is not an integer or out of range");
    } else if (database == null) {
      to.error("ERR DB index is out of range");
    } else {
      client.state().database = database;
      to.ok();
    }
  }

  private static Integer integer(String text) {
    try {
      return WHOLE_NUMBER.matcher(text).matches() ? Integer.valueOf(text) : null;
    } catch (NumberFormatException e) {
      return null;
    }
  }

  private boolean auth(Args args, ClientContext caller, RespWriter to, ReplySink sink) {
    Account anonymous = facts.access().users().current().find(User.DEFAULT);
    if (args.count() > 2 || (args.count() == 1 && anonymous != null && anonymous.user().noPass())) {
      String error = args.count() > 2 ? "ERR syntax error" : NO_PASSWORD;
      caller.loop().auditor().refusedLogin(caller, error);
      to.error(error);
    } else {
      caller
          .loop()
          .logins()
          .logIn(
              caller,
              args.count() == 1 ? User.DEFAULT : args.text(0),
              args.bytes(args.count() - 1),
              error -> answer(error, RespWriter::ok, caller, sink));
      return false;
    }
    return true;
  }

  /**
   * https://redis.io/docs/latest/commands/hello/: nothing changes unless all arguments are valid.
   */
  private boolean hello(Args args, ClientContext caller, RespWriter to, ReplySink sink) {
    Integer version = args.count() == 0 ? null : integer(args.text(0));
    if (args.count() > 0 && (version == null || version < 2 || version > 3)) {
      to.error(
          version == null
              ? "ERR Protocol version is not an integer or out of range"
              : "NOPROTO unsupported protocol version");
      return true;
    }
    String name = null;
    int credentials = -1;
    for (int next = 1; next < args.count(); ) {
      int left = args.count() - next - 1;
      if (args.is(next, "AUTH") && left >= 2) {
        credentials = next + 1;
        next += 3;
      } else if (args.is(next, "SETNAME") && left >= 1) {
        if (!ClientCommands.isPlain(args, next + 1)) {
          to.error("ERR Client names cannot contain spaces, newlines or special characters.");
          return true;
        }
        name = args.text(next + 1);
        next += 2;
      } else {
        to.error("ERR Syntax error in HELLO option '" + args.text(next) + "'");
        return true;
      }
    }
    Consumer<RespWriter> greeting = greeting(caller.state(), version, name);
    if (credentials >= 0) {
      String user = args.text(credentials);
      byte[] password = args.bytes(credentials + 1);
      caller.alone(
          sink,
          reply ->
              caller
                  .loop()
                  .logins()
                  .logIn(caller, user, password, error -> answer(error, greeting, caller, reply)));
    } else if (caller.state().standing() == ClientState.Standing.ANONYMOUS) {
      to.error(HELLO_NEEDS_AUTH);
    } else {
      greeting.accept(to);
    }
    return credentials < 0;
  }

  /** What a HELLO does once it is accepted; {@code version} and {@code name} may be null. */
  private Consumer<RespWriter> greeting(ClientState state, Integer version, String name) {
    return to -> {
      if (version != null) {
        state.resp3 = version == 3;
      }
      if (name != null) {
        state.name = name;
      }
      to.protocol(state.resp3);
      boolean hasZone = facts.announcesZone();
      // Any user may send HELLO, so this is where the shell learns which style to use.
      boolean isSeed = facts.settings().get().isSeedCompatible();
      to.map(7 + (hasZone ? 1 : 0) + (isSeed ? 1 : 0));
      pair(to, "server", "redis");
      pair(to, "version", facts.redisVersion().text());
      to.bulk("proto");
      to.integer(state.resp3 ? 3 : 2);
      to.bulk("id");
      to.integer(state.id());
      pair(to, "mode", facts.isNodePort() ? "cluster" : "standalone");
      pair(to, "role", facts.replicaOf().get() == null ? "master" : "replica");
      to.bulk("modules");
      Modules.list(facts.redisVersion(), to);
      if (hasZone) {
        pair(to, "availability_zone", facts.zone());
      }
      if (isSeed) {
        pair(to, ConfigOption.SEED_COMPAT, "yes");
      }
    };
  }

  static void pair(RespWriter to, String name, String value) {
    to.bulk(name);
    to.bulk(value);
  }

  /** Replies with the error, or else with what {@code done} writes. */
  static void answer(
      String error, Consumer<RespWriter> done, ClientContext caller, ReplySink sink) {
    RespWriter own = new RespWriter(256).protocol(caller.state().resp3);
    if (error == null) {
      done.accept(own);
    } else {
      own.error(error);
    }
    sink.onReply(own.array(), 0, own.length());
  }

  static void answer(String text, boolean resp3, ReplySink sink) {
    RespWriter own = new RespWriter(4096).protocol(resp3);
    own.verbatim("txt", text);
    sink.onReply(own.array(), 0, own.length());
  }
}
