package io.pontoon.router.command.server;

import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.read.Consistency;
import io.pontoon.router.read.ConsistencySyntax;
import io.pontoon.router.read.Level;
import io.pontoon.router.read.SessionToken;
import io.pontoon.router.request.state.ClientState;
import java.util.ArrayList;
import java.util.List;

/** {@code CONSISTENCY} without a command to run. */
public final class ConsistencyReplies {
  private ConsistencyReplies() {}

  /**
   * Executes what {@code syntax} has parsed as {@code kind}, and writes the reply.
   *
   * @param cluster the cluster's id, which tokens contain
   */
  public static void reply(
      ConsistencySyntax.Kind kind,
      ConsistencySyntax syntax,
      Args args,
      ClientState state,
      long cluster,
      RespWriter to) {
    switch (kind) {
      case SHOW -> to.bulk(state.consistency + ": " + state.consistency.level().promise());
      case SET -> {
        state.consistency = syntax.consistency();
        to.ok();
      }
      case TOKEN -> to.bulk(SessionToken.encode(state.sessionIndexes, cluster));
      case TAKE_UP -> takeUp(args, syntax.at(), state, cluster, to);
      case TRACE -> {
        state.trace = syntax.on();
        to.ok();
      }
      case HELP -> help(to);
      case ERROR -> to.error(syntax.error());
      case RUN -> throw new IllegalArgumentException("a command is not answered here");
    }
  }

  private static void help(RespWriter to) {
    List<String> lines = new ArrayList<>();
    lines.add("CONSISTENCY [<level> [<command> [<arg> ...]]]");
    lines.add("    Show or set the connection's read level, or execute one command at a level:");
    for (Level level : Level.values()) {
      lines.add("    " + level + ": " + level.promise());
    }
    lines.add("CONSISTENCY ANY MAXLAG <milliseconds> [<command> [<arg> ...]]");
    lines.add("    Read data that is at most this old.");
    lines.add("CONSISTENCY TOKEN");
    lines.add("    Return a token for what this connection has seen.");
    lines.add("CONSISTENCY SESSION <token>");
    lines.add("    Continue the session of a token.");
    lines.add("CONSISTENCY TRACE ON|OFF");
    lines.add("    Add to each read's reply where it came from.");
    to.array(lines.size());
    lines.forEach(to::simple);
  }

  private static void takeUp(Args args, int i, ClientState state, long cluster, RespWriter to) {
    String refused =
        SessionToken.decode(
            args.array(), args.offset(i), args.length(i), cluster, state.sessionIndexes);
    if (refused != null) {
      to.error(refused);
      return;
    }
    state.consistency = Consistency.of(Level.SESSION);
    to.ok();
  }
}
