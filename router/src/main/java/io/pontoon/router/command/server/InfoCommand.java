package io.pontoon.router.command.server;

import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.cluster.ClusterStatus;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.read.Consistency;
import io.pontoon.router.request.ClientCensus;
import io.pontoon.router.request.ClientContext;
import io.pontoon.router.request.LocalCommand;
import io.pontoon.router.request.state.ClientState;
import io.pontoon.router.scatter.FanOut;
import io.pontoon.router.status.ReplicationSummary;
import io.pontoon.router.status.RouterFacts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * INFO: gathers what the requested sections need from the loops and the nodes. One for each loop.
 */
@NullMarked
record InfoCommand(RouterFacts facts, InfoReply info, FanOut fanOut, FetchedInfo fetching)
    implements LocalCommand {
  private static final String NO_KEYS =
      "CLUSTERDOWN the keys cannot be counted, because a group does not answer; INFO health tells"
          + " why";

  /** Receives the data from the nodes. Null means unknown or not needed. */
  private interface Collected {
    void accept(long @Nullable [] keys, @Nullable ClusterStatus cluster);
  }

  @Override
  public boolean run(Args args, ClientContext client, RespWriter to, ReplySink sink) {
    List<String> words = new ArrayList<>();
    for (int i = 0; i < args.count(); i++) {
      words.add(args.text(i));
    }
    Set<String> sections = InfoReply.sections(words);
    LocalCommand report =
        (same, caller, writer, reply) -> countClients(sections, caller, writer, reply);
    return (InfoReply.countsCommands(sections) ? LocalCommand.inOrder(report) : report)
        .run(args, client, to, sink);
  }

  private boolean countClients(
      Set<String> sections, ClientContext client, RespWriter to, ReplySink sink) {
    if (!sections.contains("clients")) {
      return report(sections, client, to, sink);
    }
    RespWriter own = new RespWriter(512).protocol(client.state().resp3);
    ClientCensus.take(
        client.loop(),
        fields -> {
          client.loop().wake();
          facts.statistics().census.set(fields);
          if (report(sections, client, own, sink)) {
            sink.onReply(own.array(), 0, own.length());
          }
        });
    return false;
  }

  private boolean report(
      Set<String> sections, ClientContext client, RespWriter to, ReplySink sink) {
    List<String> remote = FetchedInfo.among(sections, client);
    if (remote.isEmpty()) {
      return report(sections, Map.of(), client, to, sink);
    }
    RespWriter own = new RespWriter(512).protocol(client.state().resp3);
    fetching.fetch(
        remote,
        client,
        fetched -> {
          if (report(sections, fetched, client, own, sink)) {
            sink.onReply(own.array(), 0, own.length());
          }
        });
    return false;
  }

  private boolean report(
      Set<String> sections,
      Map<String, Map<String, Object>> fetched,
      ClientContext client,
      RespWriter to,
      ReplySink sink) {
    Collected reply = (keys, cluster) -> reply(sections, keys, cluster, fetched, client, sink);
    boolean status = InfoReply.needsStatus(sections);
    boolean asksNodes = status || sections.contains("keyspace");
    if (asksNodes
        && !InfoReply.needsReplicas(sections)
        && client.clusterClient().admin().prefersTotals()) {
      reportTotals(sections, client, reply);
    } else if (!asksNodes) {
      to.verbatim("txt", info.text(sections, null, null, fetched, client.loop().clients()));
      return true;
    } else if (!sections.contains("keyspace")) {
      client.clusterClient().admin().askStatus(cluster -> reply.accept(null, cluster));
    } else if (!status) {
      keyspace(client, keys -> reply.accept(keys, null));
    } else {
      Both both = new Both();
      keyspace(
          client,
          keys -> {
            both.keys = keys;
            both.came(reply);
          });
      client
          .clusterClient()
          .admin()
          .askStatus(
              cluster -> {
                both.cluster = cluster;
                both.came(reply);
              });
    }
    return false;
  }

  private void reply(
      Set<String> sections,
      long @Nullable [] keys,
      @Nullable ClusterStatus cluster,
      Map<String, Map<String, Object>> fetched,
      ClientContext client,
      ReplySink sink) {
    ClientState state = client.state();
    if (sections.contains("keyspace") && state.keyspace() == null) {
      state.infoRefused = keys == null && (state.infoRefused || !isHandshake(sections, cluster));
      if (state.infoRefused) {
        AdminCommands.answer(NO_KEYS, _ -> {}, client, sink);
        return;
      }
    }
    AdminCommands.answer(
        info.text(sections, keys, cluster, fetched, client.loop().clients()), state.resp3, sink);
  }

  /**
   * Whether this INFO is probably part of a client library's connection handshake. Such an INFO
   * succeeds even if the keys cannot be counted.
   *
   * <p>Any other INFO fails in that case, because monitoring reads a missing count as zero. But
   * some libraries send a plain INFO on each new connection, and must be able to connect while some
   * groups still serve. redis_exporter also sends a plain INFO, but only after its INFO ALL has
   * failed. That second INFO fails too.
   */
  private static boolean isHandshake(Set<String> sections, @Nullable ClusterStatus cluster) {
    if (!InfoReply.areDefault(sections) || cluster == null || cluster.map() == null) {
      return false;
    }
    ReplicationSummary groups = ReplicationSummary.of(cluster);
    return groups.groups() - groups.withoutLeader() > 1;
  }

  /**
   * Collects the data for INFO from the nodes' totals. The groups are asked for their key counts
   * separately only if the totals lack them.
   */
  private void reportTotals(Set<String> sections, ClientContext client, Collected then) {
    client
        .clusterClient()
        .admin()
        .askTotals(
            cluster -> {
              long[] keys = client.state().keyspace() == null ? cluster.keys() : null;
              if (keys == null && sections.contains("keyspace")) {
                keyspace(client, asked -> then.accept(asked, cluster));
              } else {
                then.accept(keys, cluster);
              }
            });
  }

  /**
   * Passes two counts for each database to {@code then}: the keys in all groups, and the keys with
   * a TTL. Passes null if a group did not reply. A client with a private keyspace also gets null,
   * because most of the counted keys belong to other users.
   */
  private void keyspace(ClientContext client, Consumer<long @Nullable []> then) {
    if (client.clusterClient().table() == null || client.state().keyspace() != null) {
      then.accept(null);
    } else {
      fanOut.keyspace(client.session(Consistency.STRONG), then);
    }
  }

  /** Collects the status and the numbers of keys, which come in any order, for one reply. */
  private static final class Both {
    private long @Nullable [] keys;
    private @Nullable ClusterStatus cluster;
    private boolean oneIsHere;

    void came(Collected whenBothAreHere) {
      if (oneIsHere) {
        whenBothAreHere.accept(keys, cluster);
      }
      oneIsHere = true;
    }
  }
}
