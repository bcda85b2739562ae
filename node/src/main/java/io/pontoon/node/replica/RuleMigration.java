package io.pontoon.node.replica;

import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.RuleChange;
import io.pontoon.common.topology.RuleChange.Phase;
import io.pontoon.node.command.DiskEffect;
import io.pontoon.node.meta.MapChange.RulesReported;
import io.pontoon.node.migration.RuleReply;
import io.pontoon.node.migration.RuleStep;
import io.pontoon.node.migration.RuleSurvey;
import io.pontoon.node.migration.RuleTransfer;
import io.pontoon.node.migration.SlotStateMachine;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Runs one {@link RuleChange} on a group's leader. It surveys its keys, freezes the group,
 * exchanges transfers with the other leaders, and reports each phase to the meta group. An instance
 * lasts for one term. All durable state is in the map and the logs, so the next leader can start
 * over.
 */
@NullMarked
final class RuleMigration implements AutoCloseable {
  private static final long REPEAT_NANOS = 250_000_000;

  /** While the group serves commands, the survey scans one key per this much elapsed time. */
  private static final long NANOS_PER_KEY = 2_000;

  private static final int KEYS_PER_STEP_MAX = 32_768;

  /** A piece that was proposed, and the node that waits for its reply. */
  private record Proposed(int node, long attempt, int index, long at) {}

  private final Replica replica;
  private final ReplicaHost host;
  private final Proposals proposals;
  private final KeyspaceStateMachine machine;
  private final SlotStateMachine slots;
  private final long number;
  private final long term;

  /** The senders of the outgoing transfers, by destination group. */
  private final TreeMap<Integer, RuleSender> senders = new TreeMap<>();

  /** The piece of each incoming transfer that awaits its commit, by source group. */
  private final TreeMap<Integer, Proposed> proposed = new TreeMap<>();

  private @Nullable RuleSurvey survey;
  private long surveyedAt;

  /**
   * The number of freezes proposed: 1 for the first, and 2 once it was repeated after the group had
   * drained.
   */
  private int freezes;

  private long freezeProposedAt;

  /**
   * The report for the meta group once all outgoing transfers are complete; null before the keys
   * are exported.
   */
  private @Nullable RulesReported copied;

  private @Nullable RulesReported reported;
  private long reportedAt;

  RuleMigration(
      Replica replica,
      ReplicaHost host,
      Proposals proposals,
      KeyspaceStateMachine machine,
      long number) {
    this.replica = replica;
    this.host = host;
    this.proposals = proposals;
    this.machine = machine;
    this.slots = machine.slots();
    this.number = number;
    this.term = replica.softState().term();
  }

  /** Whether this migration belongs to the change, and the replica still leads in the same term. */
  boolean isCurrent(RuleChange change) {
    return change.isInProgress()
        && change.number() == number
        && replica.leads()
        && replica.softState().term() == term
        && replica.machine() == machine;
  }

  /** Continues as far as possible. */
  void advance(ClusterMap map) {
    RuleChange change = map.rules().change();
    replyToApplied();
    if (change.phase() == Phase.SWITCH) {
      close();
      if (slots.rules().revision() == number) {
        report(change, completed(Phase.SWITCH, 0, 0));
      }
      return;
    }
    RuleSurvey found = completeSurvey(map);
    if (found == null) {
      return;
    }
    if (found.hasOverflowed()) {
      report(change, completed(change.phase(), RuleChange.KEYS_MAX + 1, 0));
    } else if (change.phase() == Phase.SURVEY) {
      report(
          change,
          reported != null
              ? reported
              : completed(Phase.SURVEY, found.names().size(), found.bytes()));
    } else if (slots.rules().isFrozenFor(number)) {
      copy(map, found);
    } else {
      freeze(change);
    }
  }

  /** Continues the survey; returns it if it is complete. */
  private @Nullable RuleSurvey completeSurvey(ClusterMap map) {
    RuleChange change = map.rules().change();
    if (survey == null) {
      if (!map.moves().isEmpty()
          || !slots.isAtRest()
          || slots.rules().revision() != map.rules().revision()) {
        return null;
      }
      survey = new RuleSurvey(slots, change.next());
      surveyedAt = replica.now();
    }
    long keys =
        change.phase() == Phase.COPY
            ? KEYS_PER_STEP_MAX
            : Math.min(KEYS_PER_STEP_MAX, (replica.now() - surveyedAt) / NANOS_PER_KEY);
    surveyedAt = keys > 0 ? replica.now() : surveyedAt;
    return survey.advance((int) keys) ? survey : null;
  }

  private void freeze(RuleChange change) {
    boolean drains = slots.rules().isDraining() && slots.rules().takesPartIn(number);
    boolean isDue = freezes < (drains ? 2 : 1) || replica.now() - freezeProposedAt > REPEAT_NANOS;
    // Freeze only when no keys are reserved, because a reservation promises that its batch will be
    // executed. No new reservation is granted in this phase.
    boolean isFree =
        machine.runs().reservations().isEmpty()
            && (!drains || machine.transactions().locks().isIdle());
    if (isDue
        && isFree
        && slots.rules().mayFreeze(number)
        && proposals.mayAdd(DiskEffect.ADDS, 0)) {
      proposals.addRules(new RuleStep.Freeze(number, change.next()));
      freezes = drains ? 2 : 1;
      freezeProposedAt = replica.now();
    }
  }

  private void copy(ClusterMap map, RuleSurvey found) {
    if (copied == null) {
      if (!slots.isAtRest()) {
        return;
      }
      RuleTransfer.Export export =
          RuleTransfer.export(slots, replica.group(), found.names(), map, machine.stamp());
      export
          .byGroup()
          .forEach(
              (to, bytes) -> senders.put(to, new RuleSender(number, replica.group(), term, bytes)));
      copied = completed(Phase.COPY, export.keys(), export.bytes());
    }
    senders.forEach((to, sender) -> sender.send(host, map.group(to), replica.now()));
    if (senders.values().stream().allMatch(RuleSender::isComplete)) {
      report(map.rules().change(), copied);
    }
  }

  private RulesReported completed(Phase phase, long keys, long bytes) {
    return new RulesReported(number, phase, replica.group(), keys, bytes);
  }

  /**
   * Sends a report to the meta group, and repeats it until the cluster map shows that it has
   * arrived.
   */
  private void report(RuleChange change, RulesReported report) {
    boolean isDue = !report.equals(reported) || replica.now() - reportedAt > REPEAT_NANOS;
    reported = report;
    if (isDue && !change.done().contains(replica.group())) {
      reportedAt = replica.now();
      host.reportRules(report);
    }
  }

  /** Handles a transfer piece from {@code node}. The source may be this group itself. */
  void onPiece(int node, RuleStep.Piece piece) {
    RuleReply progress = progress(piece.from());
    Proposed before = proposed.get(piece.from());
    boolean isPending =
        before != null
            && before.attempt == piece.attempt()
            && before.index == piece.index()
            && replica.now() - before.at < REPEAT_NANOS;
    if (piece.number() == number
        && (freezes > 0 || slots.rules().takesPartIn(number))
        && !isPending
        && !has(progress, piece.attempt(), piece.index())
        && proposals.mayAdd(DiskEffect.MOVES, piece.bytes().length)) {
      proposals.addRules(piece);
      proposed.put(piece.from(), new Proposed(node, piece.attempt(), piece.index(), replica.now()));
    } else {
      host.replyToRulePiece(node, piece.from(), progress);
    }
  }

  private void replyToApplied() {
    for (int source : List.copyOf(proposed.keySet())) {
      Proposed piece = proposed.get(source);
      RuleReply progress = progress(source);
      if (piece != null && has(progress, piece.attempt, piece.index)) {
        proposed.remove(source);
        host.replyToRulePiece(piece.node, source, progress);
      }
    }
  }

  private RuleReply progress(int source) {
    return slots.rules().progress(number, source, replica.group(), replica.leaderNode());
  }

  /** Whether the piece has been applied or is no longer needed. */
  private static boolean has(RuleReply progress, long attempt, int index) {
    return progress.complete()
        || progress.attempt() > attempt
        || (progress.attempt() == attempt && progress.next() > index);
  }

  void onReply(int node, RuleReply reply) {
    RuleSender sender = senders.get(reply.group());
    if (sender != null && reply.number() == number) {
      sender.onReply(node, reply);
    }
  }

  @Override
  public void close() {
    if (survey != null) {
      survey.close();
      survey = null;
    }
  }
}
