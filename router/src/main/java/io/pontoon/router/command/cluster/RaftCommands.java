package io.pontoon.router.command.cluster;

import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.KeyNames;
import io.pontoon.common.command.SeedErrors;
import io.pontoon.common.protocol.ReplicaStatus;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.router.auth.PrivateKeyspace;
import io.pontoon.router.cluster.ClusterStatus;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.request.ClientContext;
import io.pontoon.router.request.Handlers;
import io.pontoon.router.request.LocalCommand;
import io.pontoon.router.request.LocalCommands;
import io.pontoon.router.request.Request;
import io.pontoon.router.request.RouterLoop;
import io.pontoon.router.request.Routing;
import io.pontoon.router.status.GroupView;
import io.pontoon.router.status.RouterFacts;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;

/** {@code RAFT RAFT_STATUS} and {@code RAFT RAFT_REPLICATE}. One for each loop. */
@NullMarked
public final class RaftCommands {
  private final RouterFacts facts;
  private final RouterLoop loop;
  private final Routing routing;
  private final KeyNames keyNames = new KeyNames();

  public RaftCommands(RouterFacts facts, RouterLoop loop, Routing routing) {
    this.facts = facts;
    this.loop = loop;
    this.routing = routing;
  }

  public void register(Handlers handlers, LocalCommands local) {
    handlers.bind("raft|raft_replicate", this::replicate);
    local.bind("raft|raft_status", LocalCommand.inOrder(this::status));
  }

  private boolean status(Args args, ClientContext client, RespWriter to, ReplySink sink) {
    if (args.count() > 2) {
      to.error("ERR syntax error; use RAFT RAFT_STATUS [group]");
      return true;
    }
    int group = args.count() == 2 ? NodeNames.number(args.text(1)) : GroupInfo.META;
    return ClusterCommands.withStatus((cluster, own) -> status(cluster, group, own))
        .run(args, client, to, sink);
  }

  /**
   * Writes the status of one replica of the group. This node's replica is preferred, then the
   * leader, and then the replica with the highest term.
   */
  private void status(ClusterStatus cluster, int id, RespWriter to) {
    if (cluster.map() == null || cluster.map().group(id) == null) {
      to.error(cluster.map() == null ? Routing.NO_MAP : "ERR no such group; SHARDS lists them");
      return;
    }
    List<GroupView.Member> members =
        GroupView.of(cluster).stream()
            .filter(group -> group.info().id() == id)
            .flatMap(group -> group.members().stream())
            .filter(member -> member.status() != null)
            .toList();
    if (members.isEmpty()) {
      to.error("CLUSTERDOWN no replica of group " + id + " has replied; check NODES");
      return;
    }
    Comparator<GroupView.Member> preference =
        Comparator.<GroupView.Member, Boolean>comparing(member -> member.node() == facts.node())
            .thenComparingLong(member -> member.status().term())
            .thenComparingInt(member -> state(member.status()));
    ReplicaStatus replica = Collections.max(members, preference).status();
    to.bulk(
        "STATE:"
            + state(replica)
            + " TERM:"
            + replica.term()
            + " LEADER:"
            + (replica.leader() == 0 ? "none" : NodeNames.node(replica.leader()))
            + " LOG_SIZE:"
            + replica.last());
  }

  private static int state(ReplicaStatus replica) {
    return switch (replica.role()) {
      case LEARNER, FOLLOWER -> 1;
      case CANDIDATE -> 2;
      case LEADER -> 3;
    };
  }

  /**
   * {@code RAFT RAFT_REPLICATE}: executes the write in the arguments with the client's permissions.
   * If the write succeeds, the client gets this command's own reply instead of the write's reply.
   */
  private void replicate(Request request) {
    Args args = request.args();
    if (args.count() < 2) {
      request.fail(
          facts.settings().get().isSeedCompatible()
              ? SeedErrors.NO_COMMAND
              : "ERR No command specified; use RAFT RAFT_REPLICATE command [argument ...]");
      return;
    }
    CommandSpec write = facts.table().find(args.array(), args.offset(1), args.length(1));
    if (write == null
        || !write.isWrite()
        || write.route() == CommandSpec.Route.ROUTER
        || write.has(CommandSpec.Flag.BLOCKING)) {
      request.fail(
          "ERR RAFT_REPLICATE takes a write that does not block; send others by themselves");
      return;
    }
    Args own = new Args();
    own.reset(args.array());
    for (int i = 2; i < args.count(); i++) {
      own.add(args.offset(i), args.length(i));
    }
    ClientContext client = request.client();
    String refusal =
        write.accepts(own.count())
            ? loop.authorization().refusal(client, write, own)
            : CommandErrors.wrongArity(write);
    if (refusal == null && client.state().keyspace() != null) {
      refusal = client.admission().tenant().memoryRefusal(write, own);
    }
    loop.auditor().dispatched(request, write, own, refusal);
    if (refusal != null) {
      request.fail(refusal);
      return;
    }
    String name = args.text(1).toUpperCase(Locale.ROOT);
    byte[] done = ("+OK replicated command " + name + "\r\n").getBytes(StandardCharsets.US_ASCII);
    UnaryOperator<byte[]> ofFront =
        request.reply().rendering == null ? UnaryOperator.identity() : request.reply().rendering;
    request.reply().rendering =
        reply -> ofFront.apply(ReplyScan.isError(reply, 0) ? failure(reply) : done);
    PrivateKeyspace keyspace = client.state().keyspace();
    Args stored = keyspace == null ? own : keyspace.stored(write, own);
    routing.runInstead(request.with(write, keyNames.of(client.state().database, write, stored)));
  }

  /**
   * Returns the error for the client. With {@code seed-compat}, a MOVED redirect is replaced by a
   * "Not leader" error that names no other node.
   */
  private byte[] failure(byte[] error) {
    boolean isRedirect = new String(error, StandardCharsets.ISO_8859_1).startsWith("-MOVED ");
    return isRedirect && facts.settings().get().isSeedCompatible()
        ? "-ERROR: Not leader\r\n".getBytes(StandardCharsets.US_ASCII)
        : error;
  }
}
