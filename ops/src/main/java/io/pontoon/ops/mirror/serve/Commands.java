package io.pontoon.ops.mirror.serve;

import io.pontoon.common.acl.User;
import io.pontoon.common.rdb.RdbTarget;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Executes the commands of the mirror's port. Owned by the event loop. */
@NullMarked
final class Commands {
  private static final String NUMBER = "-?[0-9]{1,18}";
  private static final byte[] OK = Connection.reply(RespWriter::ok);

  /** A command, its range of arguments, and whether it is answered with LOADING at the start. */
  private record Row(int least, int most, boolean needsData, BiConsumer<Args, Connection> action) {}

  private final Map<String, Row> rows;
  private final Followers followers;
  private final MirrorStatus status;
  private final RdbTarget server;
  private final @Nullable Password password;

  Commands(
      Followers followers,
      MirrorStatus status,
      RdbTarget server,
      MirrorSubcommands subcommands,
      @Nullable Password password) {
    this.followers = followers;
    this.status = status;
    this.server = server;
    this.password = password;
    Info info = new Info(followers, status, server);
    int any = Integer.MAX_VALUE;
    rows =
        Map.of(
            "auth", new Row(1, 2, false, this::auth),
            "quit", new Row(0, any, false, Commands::quit),
            "ping", new Row(0, 1, true, Commands::ping),
            "info", new Row(0, any, false, (args, client) -> client.send(info.sections(args))),
            "role", new Row(0, 0, false, (_, client) -> client.send(info.role())),
            "replconf", new Row(0, any, false, Commands::replconf),
            "sync", new Row(0, 0, true, (_, client) -> follow(client, null, 0)),
            "psync", new Row(2, any, true, this::psync),
            "mirror", new Row(1, any, true, subcommands::execute));
  }

  boolean needPassword() {
    return password != null;
  }

  void execute(String given, Args args, Connection client) {
    String name = given.toLowerCase(Locale.ROOT);
    Row row = rows.get(name);
    Feed feed = client.feed();
    String unready = status.unready();
    if (feed != null) {
      ofFollower(name, args, feed);
    } else if (!client.isAuthenticated() && !name.equals("auth") && !name.equals("quit")) {
      client.error("NOAUTH Authentication required.");
    } else if (row == null) {
      client.error(
          "ERR unknown command "
              + Connection.shown(given)
              + "; this is a mirror, which only feeds followers. Run REPLICAOF with its address on"
              + " a Redis or Valkey, and send commands there");
    } else if (args.count() < row.least || args.count() > row.most) {
      client.error("ERR wrong number of arguments for '" + name + "' command");
    } else if (row.needsData && unready != null) {
      client.error("LOADING " + unready);
    } else {
      row.action.accept(args, client);
    }
  }

  /** A follower gets no replies, because they would become part of its stream. */
  private static void ofFollower(String name, Args args, Feed feed) {
    if (!name.equals("replconf") && !name.equals("ping")) {
      feed.drop("it sent " + Connection.shown(name) + ", but a follower may only acknowledge");
    } else if (args.count() >= 2 && args.is(0, "ACK") && args.text(1).matches(NUMBER)) {
      feed.acknowledge(Long.parseLong(args.text(1)));
    }
  }

  private void auth(Args args, Connection client) {
    String user = args.count() == 2 ? args.text(0) : User.DEFAULT;
    String given = args.text(args.count() - 1);
    Password required = password;
    if (required == null && args.count() == 1) {
      client.error(
          "ERR AUTH <password> called without any password configured for the default user. Are"
              + " you sure your configuration is correct?");
    } else if (required == null) {
      client.send(login(client, user.equals(User.DEFAULT)));
    } else {
      Executor delayed =
          CompletableFuture.delayedExecutor(
              required.delayNanos(client.host()), TimeUnit.NANOSECONDS, followers.loop());
      client.await(
          CompletableFuture.supplyAsync(
              () -> login(client, required.matches(client.host(), user, given)), delayed));
    }
  }

  private static byte[] login(Connection client, boolean isRight) {
    if (!isRight) {
      return Connection.reply(
          to -> to.error("WRONGPASS invalid username-password pair or user is disabled."));
    }
    client.authenticate();
    return OK;
  }

  private static void quit(Args args, Connection client) {
    client.send(OK);
    client.end();
  }

  private static void ping(Args args, Connection client) {
    client.send(
        Connection.reply(
            args.count() == 0 ? to -> to.simple("PONG") : to -> to.bulk(args.bytes(0))));
  }

  private static void replconf(Args args, Connection client) {
    String error = args.count() % 2 == 0 ? null : "ERR syntax error";
    for (int i = 0; error == null && i < args.count(); i += 2) {
      if (args.is(i, "ACK") || args.is(i, "GETACK")) {
        return; // A master never replies to these.
      }
      error = client.options().set(args.text(i), args.text(i + 1));
    }
    if (error == null) {
      client.send(OK);
    } else {
      client.error(error);
    }
  }

  private void psync(Args args, Connection client) {
    if (args.count() > 2 && args.is(2, "FAILOVER")) {
      client.error("ERR a mirror cannot take over; promote a follower with REPLICAOF NO ONE");
    } else if (!args.text(1).matches(NUMBER)) {
      client.error("ERR value is not an integer or out of range");
    } else {
      // PSYNC names the first missing byte, and counts from 1.
      follow(client, args.text(0), Long.parseLong(args.text(1)) - 1);
    }
  }

  private void follow(Connection client, @Nullable String history, long offset) {
    if (client.options().seemsUnlike(server)) {
      client.warn(
          "seems to be another server than %s, and is refused once the data needs that one; restart the mirror with --for and that server's version"
              .formatted(server.equals(RdbTarget.DEFAULT) ? "Pontoon" : server));
    }
    String error = followers.add(client, history, offset);
    if (error != null) {
      client.refuse(error);
    }
  }
}
