package io.pontoon.router.dispatch;

import io.pontoon.common.command.Across;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.protocol.ReadTerms;
import io.pontoon.common.resp.Args;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.Submitter;
import io.pontoon.router.cluster.group.GroupLink;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.MovedCommand;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.cluster.reply.Rerouter;
import io.pontoon.router.dispatch.PathChooser.Origin;
import io.pontoon.router.scatter.FanOut;
import io.pontoon.router.transaction.TransactionCoordinator;

/**
 * Sends commands of moved slots to the groups that have them now, split if their keys are in
 * several. {@code router.cluster} keeps the order of each client's commands. One for each loop.
 */
final class Resubmitter implements Rerouter, Submitter {
  private final CommandTable table;
  private final ClusterClient clusterClient;
  private final PathChooser paths;
  private final FanOut fanOut;
  private final TransactionCoordinator coordinator;
  private final Args args = new Args();
  private MovedCommand current;
  private long now;

  Resubmitter(
      CommandTable table,
      PathChooser paths,
      ClusterClient clusterClient,
      FanOut fanOut,
      TransactionCoordinator coordinator) {
    this.table = table;
    this.paths = paths;

    this.clusterClient = clusterClient;
    this.fanOut = fanOut;
    this.coordinator = coordinator;
  }

  @Override
  public void reroute(MovedCommand command, long time) {
    current = command;
    now = time;
    CommandSpec spec = table.byId(command.id());
    command.args(args);
    Origin origin = command.mode() == null ? Origin.MOVED_FROM_LEADER : Origin.MOVED_FROM_REPLICA;
    if (spec.across() == Across.PART) {
      command.sink().onMoved();
    } else {
      run(spec, paths.byKeys(spec, args, origin, clusterClient.table()), command.sink());
    }
    current = null;
    if (args.isShared()) {
      args.forget();
    }
  }

  private void run(CommandSpec spec, CommandPath path, ReplySink sink) {
    switch (path) {
      case CommandPath.OneGroup one -> {
        String refused = submit(one.group(), spec, args, sink, 0);
        if (refused != null) {
          sink.onError(Failure.of(refused));
        }
      }
      case CommandPath.Bounce bounce -> {
        byte[] reply = bounce.signal().reply();
        sink.onReply(reply, 0, reply.length);
      }
      case CommandPath.Transaction _ ->
          coordinator.run(new Rerouted(clusterClient, resp3()), spec, args.copy(), now, sink);
      case CommandPath.Fixed.SPLIT -> {
        Rerouted client = new Rerouted(clusterClient, resp3());
        long since = now;
        fanOut.split(
            spec, args, this, sink, own -> coordinator.run(client, spec, own, since, sink));
      }
      case CommandPath.Fixed.CROSS_SLOT -> sink.onError(Failure.of(KeyGroups.crossSlot(spec)));
      default -> sink.onMoved(); // It has no keys, and its sender asks all groups again.
    }
  }

  /** Speaks for a client whose transaction has begun as a command for one group. */
  private record Rerouted(ClusterClient clusterClient, boolean resp3) implements Submitter {
    @Override
    public String submit(int group, CommandSpec spec, Args args, ReplySink sink, int flags) {
      throw new IllegalStateException("only transactions are sent");
    }

    @Override
    public void settled(int group) {
      // the client counts the whole command
    }
  }

  @Override
  public String submit(int group, CommandSpec spec, Args parts, ReplySink sink, int flags) {
    int all = current.flags() | flags;
    GroupLink link = clusterClient.link(group);
    boolean added;
    if (current.mode() != null) {
      added =
          clusterClient
              .reads()
              .add(
                  group,
                  current.mode(),
                  0,
                  ReadTerms.NO_BOUND,
                  spec.id(),
                  all,
                  parts,
                  sink,
                  now,
                  current.deadline());
    } else if (current.large() != null && clusterClient.transfers().isSplit(parts)) {
      added =
          link != null
              && clusterClient
                  .transfers()
                  .upload(link, spec.id(), all, parts, sink, current.deadline());
    } else {
      added =
          link != null
              && link.addMoved(
                  spec.id(), all, current.ordered(), parts, sink, now, current.deadline());
    }
    return added ? null : Failure.busy(group).text();
  }

  @Override
  public boolean resp3() {
    return (current.flags() & CommandCodec.RESP3) != 0;
  }

  @Override
  public void settled(int group) {
    // the client counts the whole command
  }

  @Override
  public ClusterClient clusterClient() {
    return clusterClient;
  }
}
