package io.pontoon.router.command.server;

import io.pontoon.router.command.cluster.ClusterCommands;
import io.pontoon.router.request.LocalCommand;
import io.pontoon.router.status.LatencyMonitor;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;

/**
 * {@code MEMORY DOCTOR} and {@code LATENCY DOCTOR}. Both show all problems of the cluster, because
 * a report without memory or latency problems must not suggest that the cluster is healthy.
 */
@NullMarked
final class Doctors {
  private Doctors() {}

  static LocalCommand memory() {
    return doctor(report -> report.isEmpty() ? "All nodes have room for more data." : report);
  }

  static LocalCommand latency(LatencyMonitor spikes) {
    return doctor(report -> report + spikes.doctor());
  }

  private static LocalCommand doctor(UnaryOperator<String> text) {
    return LocalCommand.inOrder((args, client, to, sink) ->
        ClusterCommands.withStatus((cluster, own) ->
                own.verbatim(
                    "txt", text.apply(client.loop().clients().health().verdict(cluster).report())))
            .run(args, client, to, sink));
  }
}
