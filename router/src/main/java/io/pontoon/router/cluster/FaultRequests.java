package io.pontoon.router.cluster;

import io.pontoon.common.env.Clock;
import io.pontoon.common.protocol.FaultReply;
import io.pontoon.common.protocol.FaultRequest;
import io.pontoon.common.protocol.LinkFault;
import io.pontoon.common.topology.NodeInfo;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Sends a request of {@code FAULT} to each connected node and collects the replies. It needs no
 * leader and no majority. Used on one loop.
 */
@NullMarked
public final class FaultRequests {
  /**
   * What the nodes replied.
   *
   * @param replies by node
   * @param silent nodes that were sent the request and did not reply
   */
  public record Result(SortedMap<Integer, FaultReply> replies, SortedSet<Integer> silent) {}

  private record Round(Result result, long deadline, Consumer<Result> then) {}

  private final NodeLinks links;
  private final Clock clock;
  private final long patienceNanos;
  private final Map<Long, Round> rounds = new TreeMap<>();
  private long lastId;

  FaultRequests(NodeLinks links, Clock clock, long patienceNanos) {
    this.links = links;
    this.clock = clock;
    this.patienceNanos = patienceNanos;
  }

  /** Passes the result to {@code then}, now or later. */
  public void send(
      List<NodeInfo> nodes,
      FaultRequest.Action action,
      List<LinkFault> faults,
      Consumer<Result> then) {
    FaultRequest request = new FaultRequest(++lastId, action, faults);
    Result result = new Result(new TreeMap<>(), new TreeSet<>());
    nodes.forEach(node -> result.silent.add(node.id()));
    rounds.put(request.id(), new Round(result, clock.monotonicNanos() + patienceNanos, then));
    for (NodeInfo node : nodes) {
      NodeLink link = links.find(node.id());
      if (link == null || !link.ask(request)) {
        result.silent.remove(node.id());
      }
    }
    if (result.silent.isEmpty()) {
      end(request.id());
    }
  }

  void onReply(int node, FaultReply reply) {
    Round round = rounds.get(reply.id());
    if (round != null && round.result.silent.remove(node)) {
      round.result.replies.put(node, reply);
      if (round.result.silent.isEmpty()) {
        end(reply.id());
      }
    }
  }

  /** Returns whether a request waits for replies. */
  boolean onTimer(long now) {
    if (rounds.isEmpty()) {
      return false;
    }
    new TreeMap<>(rounds)
        .forEach((id, round) -> {
          if (now - round.deadline >= 0) {
            end(id);
          }
        });
    return true;
  }

  private void end(long id) {
    Round round = rounds.remove(id);
    if (round != null) {
      round.then.accept(round.result);
    }
  }
}
