package io.pontoon.ops.transfer;

import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.ServerException;
import io.pontoon.ops.source.ClusterNodes;
import io.pontoon.ops.source.SentinelLookup;
import io.pontoon.ops.source.Source;
import io.pontoon.ops.source.SourceServer;
import io.pontoon.ops.source.SourceWait;
import io.pontoon.ops.transfer.command.Defaults;
import io.pontoon.ops.transfer.key.Messages;
import io.pontoon.ops.transfer.key.TransferException;
import io.pontoon.ops.transfer.key.TransferReport;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Imports a running server, Redis Cluster or mirror. One thread runs it; any may stop it. */
@NullMarked
public final class LiveImport {
  private final SentinelLookup lookup;
  private final Endpoint from;
  private final ImportOptions options;
  private final TransferReport report;
  private final Messages messages;
  private volatile boolean isStopped;

  public LiveImport(
      SentinelLookup lookup, ImportOptions options, TransferReport report, Consumer<String> out) {
    this.lookup = lookup;
    this.from = lookup.firstMaster();
    this.options = options;
    this.report = report;
    this.messages = new Messages(out, report);
  }

  /**
   * Returns when it has caught up or was stopped. Pontoon equals the source if the report is whole.
   *
   * @throws IllegalStateException or {@link ServerException}, saying why it cannot go on
   */
  public void run(Destination target) {
    long absentMillis = options.mayFeedStandby() ? options.retryMillis() : 0;
    if (!SourceWait.untilReady(from, absentMillis, () -> isStopped, messages::say)) {
      report.incomplete(StandbyImport.UNCHANGED);
      return;
    }
    try (Source source = Source.discover(lookup)) {
      describe(source);
      TargetState state = new TargetState(target.place());
      state.requireOtherThan(from);
      if (source.isMirror()) {
        feedStandby(source, target, state);
        return;
      } else if (options.has(ImportOptions.Flag.READ_ONLY)) {
        throw new TransferException("--read-only needs a mirror as the source");
      }
      state.requireUnfed();
      Defaults defaults = Defaults.read(source, target.place());
      defaults.describe(messages::say);
      StaleKeys stale = new StaleKeys(defaults, messages);
      ImportRun run = new ImportRun(source, target, state, options, report, messages, stale, null);
      if (!options.has(ImportOptions.Flag.SCAN)) {
        state.requireRedisSemantics();
        if (!source.isCluster()) {
          try (SourceServer server = new SourceServer(from)) {
            server.requireNoWritableReplica();
          }
        }
        String refusal = new ReplicaImport(run, () -> isStopped).run();
        if (refusal == null) {
          return;
        }
        messages.say(refusal);
        report.discardParts();
      }
      new ScanImport(run, () -> isStopped).run();
    }
  }

  private void feedStandby(Source source, Destination target, TargetState state) {
    try (StandbyFence fence = new StandbyFence(target.place(), state, options, messages);
        SourceServer mirror = new SourceServer(from)) {
      fence.requireSuitable(SourceServer.fields(mirror.call("INFO", "replication", "mirror")));
      Destination fenced = new Destination(fence.writer(), target.connections());
      StaleKeys stale = new StaleKeys(Defaults.NONE, messages);
      ImportRun run = new ImportRun(source, fenced, state, options, report, messages, stale, fence);
      new StandbyImport(run, fence, () -> isStopped).run();
    }
  }

  private void describe(Source source) {
    if (!source.isCluster()) {
      return;
    }
    List<ClusterNodes.Node> masters = source.nodes().masters();
    for (ClusterNodes.Node master : masters) {
      try {
        source.at(master.place()).connect().close();
      } catch (ServerException e) {
        if (!master.slots().isEmpty()) {
          throw new TransferException(
              "nothing was imported, because a master of the Redis Cluster is unreachable: "
                  + e.getMessage()
                  + "; repair it, or run the import where the nodes' own addresses can be reached",
              e);
        }
      }
    }
    if (source.nodes().unassignedSlots() > 0) {
      throw new TransferException(
          "nothing was imported, because %d slots of the Redis Cluster have no master; repair it with redis-cli --cluster fix"
              .formatted(source.nodes().unassignedSlots()));
    }
    messages.say("the source is a Redis Cluster of " + masters.size() + " masters");
  }

  /** Asks for the switch: {@link #run} takes the source's last writes and returns. */
  public void stop() {
    isStopped = true;
  }
}
