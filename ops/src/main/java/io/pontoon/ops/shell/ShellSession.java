package io.pontoon.ops.shell;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.option.ConfigOption;
import io.pontoon.common.config.HostPort;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.env.Clock;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.client.ServerException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The shell's connection. It reconnects with the same login, protocol, database and read level, and
 * follows one redirect. A command that may have arrived is never sent again.
 */
@NullMarked
public final class ShellSession implements CommandTarget, AutoCloseable {
  /** After this long without a command, the next one first checks for a closed connection. */
  private static final long IDLE_NANOS = 100_000_000;

  private static final Set<String> LEVELS =
      Set.of("strong", "quorum", "all", "session", "any", "one");

  /**
   * The commands to repeat after a reconnect, in order. The login is first, because the others need
   * it.
   */
  private static final List<String> RESTORED = List.of("auth", "hello", "select", "consistency");

  private final int timeoutMillis;
  private final Clock clock;

  /** The commands that restore the connection's state, by name. */
  private final Map<String, List<String>> state =
      new TreeMap<>(Comparator.comparingInt(RESTORED::indexOf));

  private Endpoint server;
  private volatile @Nullable RespConnection connection;
  private volatile boolean interrupted;
  private boolean inMulti;
  private boolean watches;
  private long lastUsed;

  public ShellSession(
      Endpoint server, int database, boolean resp3, int timeoutMillis, Clock clock) {
    this.server = server;
    this.timeoutMillis = timeoutMillis;
    this.clock = clock;
    if (resp3) {
      state.put("hello", List.of("HELLO", "3"));
    }
    if (database != 0) {
      state.put("select", List.of("SELECT", Integer.toString(database)));
    }
  }

  boolean isInMulti() {
    return inMulti;
  }

  /**
   * Whether the server has {@code seed-compat}. Returns false if the query fails; the next command
   * then reports why.
   */
  boolean asksForSeedStyle() {
    try {
      List<Reply> fields = call(List.of("HELLO")).parts();
      return fields != null
          && fields.stream()
              .anyMatch(
                  field -> field.type() == '$' && field.text().equals(ConfigOption.SEED_COMPAT));
    } catch (StartupException unreachable) {
      return false;
    }
  }

  /** Executes one command in RESP3, whose maps keep the structure of a report. */
  Reply callInResp3(List<String> command) throws StartupException {
    if (inMulti || state.containsKey("hello") || exchange(List.of("HELLO", "3")).isError()) {
      return call(command);
    }
    Reply reply = exchange(command);
    exchange(List.of("HELLO", "2"));
    return reply;
  }

  int port() {
    return server.place().port();
  }

  String prompt() {
    String database = state.getOrDefault("select", List.of("", "0")).get(1);
    return server.place()
        + (database.equals("0") ? "" : "[" + database + "]")
        + (inMulti ? "(TX)> " : "> ");
  }

  @Override
  public Reply call(List<String> command) throws StartupException {
    interrupted = false;
    Reply reply = exchange(command);
    if (reply.isError() && reply.text().startsWith("MOVED ") && !inMulti && !watches) {
      String target = reply.text().substring(reply.text().lastIndexOf(' ') + 1);
      int colon = target.lastIndexOf(':');
      close();
      server =
          new Endpoint(
              new HostPort(
                  target.substring(0, colon), Integer.parseInt(target.substring(colon + 1))),
              server.access());
      reply = exchange(command);
    }
    track(command, reply);
    return reply;
  }

  /** Waits for the next message of a subscription. */
  Reply next() throws StartupException {
    RespConnection open = connect();
    try {
      return open.within(0).read();
    } catch (ServerException e) {
      throw lost(e, false);
    }
  }

  /** Ends a blocked call by closing the connection. Thread-safe. */
  void interrupt() {
    interrupted = true;
    RespConnection open = connection;
    if (open != null) {
      open.close();
    }
  }

  private Reply exchange(List<String> command) throws StartupException {
    RespConnection open = connection;
    if (open != null && clock.monotonicNanos() - lastUsed > IDLE_NANOS && open.hasEnded()) {
      close();
    }
    if (connection == null && (inMulti || watches)) {
      return withoutTransaction(Words.lower(command, 0));
    }
    open = connect();
    CommandSpec row = CommandHelp.find(command).orElse(null);
    boolean blocks =
        row != null && (row.has(CommandSpec.Flag.BLOCKING) || row.name().startsWith("wait"));
    try {
      return open.within(blocks ? 0 : timeoutMillis).call(command.toArray(String[]::new));
    } catch (ServerException e) {
      if (Words.lower(command, 0).equals("exec")) {
        inMulti = false;
        watches = false;
      }
      throw lost(e, !inMulti && (row == null || !row.has(CommandSpec.Flag.READONLY)));
    } finally {
      lastUsed = clock.monotonicNanos();
    }
  }

  /**
   * Handles a command of a transaction whose connection was lost. Such a command must not execute
   * on its own on a new connection.
   */
  private Reply withoutTransaction(String name) throws StartupException {
    if (name.equals("exec") || name.equals("discard")) {
      inMulti = false;
      watches = false;
    }
    if (name.equals("discard")) {
      return new Reply('+', "OK", null);
    }
    throw new StartupException(
        "not executed: the transaction was lost with the connection; "
            + (name.equals("exec") ? "start it again" : "type DISCARD and start it again"));
  }

  private StartupException lost(ServerException failure, boolean mayWrite) {
    close();
    String reason = interrupted ? "interrupted" : failure.withRemedy();
    return new StartupException(
        reason + (mayWrite ? " (the command may have been executed)" : ""), failure);
  }

  RespConnection connect() throws StartupException {
    RespConnection open = connection;
    if (open != null) {
      return open;
    }
    try {
      open = server.connect(timeoutMillis);
      connection = open;
      for (List<String> command : state.values()) {
        Reply reply = open.call(command.toArray(String[]::new));
        if (reply.isError()) {
          close();
          throw new StartupException(command.getFirst() + ": " + ReplyText.error(reply));
        }
      }
      lastUsed = clock.monotonicNanos();
      return open;
    } catch (ServerException e) {
      throw lost(e, false);
    }
  }

  private void track(List<String> command, Reply reply) {
    String name = Words.lower(command, 0);
    if (name.equals("exec") || name.equals("discard") || name.equals("reset")) {
      watches &= !inMulti && reply.isError();
      inMulti = false;
    }
    if (reply.isError() || inMulti) {
      return;
    }
    switch (name) {
      case "multi" -> inMulti = true;
      case "watch", "unwatch" -> watches = name.equals("watch");
      case "reset" -> state.clear();
      case "auth", "select" -> state.put(name, command);
      case "hello" -> {
        if (command.size() > 1) {
          state.put(name, command);
        }
      }
      case "consistency" -> {
        int words = Words.lower(command, 2).equals("maxlag") ? 4 : 2;
        if (LEVELS.contains(Words.lower(command, 1)) && command.size() == words) {
          state.put(name, command);
        }
      }
      default -> {}
    }
  }

  @Override
  public void close() {
    RespConnection open = connection;
    connection = null;
    if (open != null) {
      open.close();
    }
  }
}
