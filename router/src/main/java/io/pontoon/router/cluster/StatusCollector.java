package io.pontoon.router.cluster;

import io.pontoon.common.net.PeerPauses;
import io.pontoon.common.protocol.NodeStatus;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.NodeInfo;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * Requests the status of all nodes and waits for it until a deadline. Requests during a round get
 * the result of that round. Used on one loop.
 */
final class StatusCollector {
  private static final String NO_CONNECTION = "no connection";
  private static final String LOST = "connection lost";
  private static final String NO_ANSWER = "no answer in time";

  /** A node that was silent before gets only this long, or it would delay every new client. */
  private static final long SILENT_PATIENCE_NANOS = 100_000_000;

  private final long patienceNanos;
  private final boolean totals;

  /** The nodes that have said that they wait for disk space, and have not answered since. */
  private final Set<Integer> waitingForDisk = new HashSet<>();

  private final Set<Integer> waitingForMemory = new HashSet<>();

  private Round round;
  private Set<Integer> silentBefore = new HashSet<>();

  /** Requests for totals that came during a round, which may have counted keys before them. */
  private final List<Consumer<ClusterStatus>> next = new ArrayList<>();

  private ClusterMap nextMap;
  private IntFunction<NodeLink> nextLinks;
  private long nextAt;

  private long asked;

  private static final class Round {
    final long id;
    final ClusterMap map;
    final long began;
    final long deadline;
    final List<Consumer<ClusterStatus>> waiting = new ArrayList<>();
    final Map<Integer, NodeStatus> parts = new TreeMap<>();
    final Map<Integer, NodeStatus> answers = new TreeMap<>();
    final Map<Integer, String> silent = new TreeMap<>();

    Round(long id, ClusterMap map, long began, long deadline) {
      this.id = id;
      this.map = map;
      this.began = began;
      this.deadline = deadline;
    }
  }

  /** {@code totals}: whether it asks for totals; a request then never joins a running round. */
  StatusCollector(long patienceNanos, boolean totals) {
    this.totals = totals;
    this.asked = totals ? Long.MIN_VALUE : 0; // the two collectors of a loop share the replies
    this.patienceNanos = patienceNanos;
  }

  /** Shares the set of the nodes that were silent with the router's other collectors. */
  void silentNodes(Set<Integer> shared) {
    silentBefore = shared;
  }

  /**
   * Passes the status of all nodes to {@code then}, now or later.
   *
   * @param links the link to a node; null when there is none
   */
  void ask(ClusterMap map, IntFunction<NodeLink> links, long now, Consumer<ClusterStatus> then) {
    if (round == null) {
      begin(map, links, now, List.of(then));
    } else if (totals) {
      next.add(then);
      nextMap = map;
      nextLinks = links;
      nextAt = now;
    } else {
      round.waiting.add(then);
    }
  }

  private void begin(
      ClusterMap map,
      IntFunction<NodeLink> links,
      long now,
      List<Consumer<ClusterStatus>> waiting) {
    Round begun = new Round(++asked, map, now, now + patienceNanos);
    round = begun;
    begun.waiting.addAll(waiting);
    for (NodeInfo node : map.nodes()) {
      NodeLink link = links.apply(node.id());
      if (link == null
          || !link.askForStatus(
              new NodeStatus.Request(begun.id, false, totals, map.slotsEpoch()))) {
        boolean isForeign = link != null && link.leadsToOtherCluster();
        begun.silent.put(node.id(), isForeign ? ClusterStatus.OTHER_CLUSTER : NO_CONNECTION);
      }
    }
    endIfComplete();
  }

  void onPart(int node, NodeStatus.Part part) {
    silentBefore.remove(node);
    waitingForDisk.remove(node);
    waitingForMemory.remove(node);
    if (round == null || part.request() != round.id || round.silent.containsKey(node)) {
      return; // from an earlier round
    }
    round.parts.merge(node, part.status(), NodeStatus::and);
    if (!part.more()) {
      round.answers.put(node, round.parts.remove(node));
      endIfComplete();
    }
  }

  void onWait(int node, PeerPauses.Pause pause) {
    (pause.waitsForDisk() ? waitingForDisk : waitingForMemory).add(node);
  }

  void onDown(int node) {
    if (round != null && !round.answers.containsKey(node) && round.map.node(node) != null) {
      round.silent.putIfAbsent(node, LOST);
      endIfComplete();
    }
  }

  /** Returns whether a round is running. */
  boolean onTimer(long now) {
    if (round != null && now - round.deadline >= 0) {
      awaited().forEach(silentBefore::add);
      end(round.deadline - patienceNanos / 2);
    } else if (round != null
        && now - round.began >= SILENT_PATIENCE_NANOS
        && awaited().allMatch(silentBefore::contains)) {
      end(now);
    }
    return round != null;
  }

  private Stream<Integer> awaited() {
    return round.map.nodes().stream()
        .map(NodeInfo::id)
        .filter(id -> !round.answers.containsKey(id) && !round.silent.containsKey(id));
  }

  private void endIfComplete() {
    if (round.answers.size() + round.silent.size() >= round.map.nodes().size()) {
      end(round.deadline - patienceNanos / 2);
    }
  }

  /** {@code nextBegins}: the time from which the deadline of a queued round counts. */
  private void end(long nextBegins) {
    Round ended = round;
    round = null;
    List<ClusterStatus.Answer> answers = new ArrayList<>();
    for (NodeInfo node : ended.map.nodes()) {
      NodeStatus status = ended.answers.get(node.id());
      String silence = status != null ? "" : ended.silent.getOrDefault(node.id(), NO_ANSWER);
      boolean waitsForDisk = status == null && waitingForDisk.contains(node.id());
      if (waitsForDisk) {
        silence = "waits for disk space";
      } else if (status == null && waitingForMemory.contains(node.id())) {
        silence = ClusterStatus.WAITS_FOR_MEMORY;
      }
      boolean connected = status != null || !ended.silent.containsKey(node.id());
      answers.add(new ClusterStatus.Answer(node, status, silence, connected, waitsForDisk));
    }
    ClusterStatus result = new ClusterStatus(ended.map, answers, totals);
    if (!next.isEmpty()) {
      List<Consumer<ClusterStatus>> waiting = List.copyOf(next);
      next.clear();
      // A round that ran to its deadline must leave the next one time to get replies.
      begin(nextMap, nextLinks, Math.max(nextAt, nextBegins), waiting);
    }
    for (Consumer<ClusterStatus> then : ended.waiting) {
      then.accept(result);
    }
  }
}
