package io.pontoon.router.command.server;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.read.Consistency;
import io.pontoon.router.read.ConsistencySyntax;
import io.pontoon.router.read.Level;
import io.pontoon.router.read.WaitSyntax;
import io.pontoon.router.request.BlockedClient;
import io.pontoon.router.request.ClientContext;
import io.pontoon.router.request.Handlers;
import io.pontoon.router.request.PendingReply;
import io.pontoon.router.request.Request;
import io.pontoon.router.request.RouterLoop;
import io.pontoon.router.request.Routing;
import io.pontoon.router.request.state.ClientState;

/**
 * {@code CONSISTENCY}, {@code WAIT} and {@code WAITAOF}. A command inside {@code CONSISTENCY} is
 * executed by the dispatcher. One for each loop.
 */
public final class ConsistencyCommand {
  private static final String NO_ID =
      "CLUSTERDOWN The cluster is down: it has no cluster ID yet; not executed";

  private final RouterLoop loop;
  private final ConsistencySyntax syntax = new ConsistencySyntax();
  private final WaitSyntax waits = new WaitSyntax();
  private final RespWriter writer = new RespWriter(256);
  private ConsistencySyntax.Kind kind;

  public ConsistencyCommand(RouterLoop loop) {
    this.loop = loop;
  }

  public void register(Handlers handlers) {
    handlers.bind("consistency", request -> run(request.client(), request.args(), request.reply()));
    handlers.bind("wait", request -> await(request, false, waits.parseWait(request.args())));
    handlers.bind("waitaof", request -> await(request, true, waits.parseWaitAof(request.args())));
  }

  /** Parses the arguments; returns whether they contain a command, which begins at {@link #at}. */
  public boolean bringsCommand(Args args) {
    kind = syntax.parse(args);
    return kind == ConsistencySyntax.Kind.RUN;
  }

  public int at() {
    return syntax.at();
  }

  public Consistency consistency() {
    return syntax.consistency();
  }

  /** The error when a command cannot run at this level; else null. */
  public static String refusal(CommandSpec spec, Consistency consistency) {
    Level level = consistency.level();
    if (!spec.isWrite() || level != Level.ANY && level != Level.ALL) {
      return null;
    }
    return "ERR "
        + level
        + " is for reads: "
        + spec.quoted()
        + " writes, and each write is committed by a majority; not executed";
  }

  /** Executes a form that brings no command. */
  private void run(ClientContext client, Args args, PendingReply pendingReply) {
    bringsCommand(args); // other clients' commands may have been parsed while it waited
    boolean needsMap =
        kind == ConsistencySyntax.Kind.TOKEN || kind == ConsistencySyntax.Kind.TAKE_UP;
    if (needsMap && !knowsCluster()) {
      whenKnown(client, args.copy(), pendingReply);
    } else if (kind == ConsistencySyntax.Kind.ERROR) {
      client.fail(pendingReply, syntax.error());
    } else if (kind == ConsistencySyntax.Kind.TOKEN) {
      // The token must cover the replies to all commands before it.
      client.afterAll(
          pendingReply, () -> reply(client, ConsistencySyntax.Kind.TOKEN, args, pendingReply));
    } else {
      reply(client, kind, args, pendingReply);
    }
  }

  private boolean knowsCluster() {
    RouteTable table = loop.clusterClient().table();
    return table != null && table.map().clusterId() != 0;
  }

  /** Waits for the id of a new cluster, which tokens contain. */
  private void whenKnown(ClientContext client, Args own, PendingReply pendingReply) {
    BlockedClient.Hold hold = client.blocked().hold();
    loop.clusterClient().later(() -> hold.release(() -> retry(client, own, pendingReply)));
  }

  private void retry(ClientContext client, Args own, PendingReply pendingReply) {
    if (knowsCluster() || loop.now() - pendingReply.since < loop.clusterClient().deadline()) {
      run(client, own, pendingReply);
    } else {
      client.fail(pendingReply, NO_ID);
    }
  }

  private void reply(
      ClientContext client, ConsistencySyntax.Kind asked, Args args, PendingReply pendingReply) {
    ClientState state = client.state();
    RouteTable table = loop.clusterClient().table();
    long cluster = table == null ? 0 : table.map().clusterId();
    if (asked == ConsistencySyntax.Kind.TOKEN) {
      state.sessionIndexes.sawEpoch(table.slotsEpoch());
    }
    writer.truncate(0);
    writer.protocol(state.resp3);
    ConsistencyReplies.reply(asked, syntax, args, state, cluster, writer);
    if (table != null && state.sessionIndexes.epoch() > table.slotsEpoch()) {
      loop.clusterClient().mapIsStale();
    }
    byte[] reply = writer.toBytes();
    client.answer(pendingReply, reply, 0, reply.length);
  }

  private void await(Request request, boolean aof, String wrong) {
    ClientContext client = request.client();
    PendingReply pendingReply = request.reply();
    String refused = wrong;
    if (refused == null && loop.clusterClient().table() == null) {
      refused = Routing.NO_MAP;
    }
    if (refused != null) {
      client.fail(pendingReply, refused);
      return;
    }
    DurableWait wait =
        new DurableWait(
            client, pendingReply, aof, waits.local(), waits.replicas(), waits.timeoutMillis());
    client.afterAll(pendingReply, wait::begin);
  }
}
