package io.pontoon.tests.protocol;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * A model of reserved runs together with transactions and single commands, for a search of all
 * interleavings. There are two groups with one key each, and every client accesses both keys, one
 * after the other. The commit protocol itself is the subject of {@link CommitModel}: here a
 * transaction locks its keys in turn and then commits.
 *
 * <p>The promise: the order of accesses at each key, together with each client's own order, has no
 * cycle. Then one Redis could have produced the same history.
 */
final class RunModel {
  enum Kind {
    /** A client that pipelines both writes, and reserves both keys first. */
    RUN,
    /**
     * A client that sends both writes in one message, to the lane that it believes to lead both
     * groups.
     */
    JOINT_RUN,
    /** A client that sends its second write after the reply to the first. */
    WRITER,
    /** Like {@code WRITER}, but with reads, which do not go through the log unless they must. */
    READER,
    TRANSACTION
  }

  /** A client. {@code first} is the group that it accesses first. */
  record Client(Kind kind, int first) {}

  enum Flaw {
    NONE,
    SENDS_BEFORE_ALL_HAVE_ANSWERED,
    READS_IGNORE_RESERVATIONS,
    WRITES_IGNORE_RESERVATIONS,
    RESERVATIONS_ARE_SHARED,
    RESERVES_LOCKED_KEYS,
    OVERLOOKS_UNAPPLIED_PREPARES,
    RESERVATION_ENDS_BEFORE_APPLY,
    /**
     * A lane that can reserve only one key of a joint round accepts that write, and refuses the
     * other.
     */
    TAKES_PART_OF_A_ROUND,
    /**
     * The router resends one write of a joint round to a new leader, before the first lane has
     * accepted or refused the round.
     */
    RESENDS_AN_UNDECIDED_ROUND,
    /**
     * A leader dies or its reservation expires. The documentation allows reordering in this case.
     */
    LEADER_FORGETS
  }

  /**
   * The result of a search. {@code violation} is null if the promise holds and no client is stuck
   * in any state.
   */
  record Result(int states, String violation) {}

  /** The progress of one client at one group. */
  private enum Phase {
    IDLE,
    RESERVED,
    /** The client's reservation was granted, but the leader has lost it. */
    FORGOTTEN,
    REFUSED,
    LOGGED,
    /** The write is in the log, and its key stays reserved until the write is applied. */
    LOGGED_RESERVED,
    LOCKED,
    DONE
  }

  /**
   * The state of one group. The lists hold client numbers, and the log has the entries that are not
   * yet applied.
   */
  private record Group(List<Phase> phases, List<Integer> log, List<Integer> history) {
    Group copy() {
      return new Group(new ArrayList<>(phases), new ArrayList<>(log), new ArrayList<>(history));
    }
  }

  private final List<Client> clients;
  private final Flaw flaw;
  private final Set<List<Group>> seen = new HashSet<>();
  private final ArrayDeque<List<Group>> open = new ArrayDeque<>();
  private final List<List<Group>> successors = new ArrayList<>();

  private RunModel(List<Client> clients, Flaw flaw) {
    this.clients = clients;
    this.flaw = flaw;
  }

  static Result explore(List<Client> clients, Flaw flaw) {
    return new RunModel(clients, flaw).explore();
  }

  private Result explore() {
    Group idle = new Group(clients.stream().map(each -> Phase.IDLE).toList(), List.of(), List.of());
    open.add(List.of(idle, idle));
    for (List<Group> state = open.poll(); state != null; state = open.poll()) {
      successors.clear();
      for (int group = 0; group < 2; group++) {
        apply(state, group);
        for (int client = 0; client < clients.size(); client++) {
          act(state, group, client);
        }
      }
      boolean done = state.stream().allMatch(each -> each.history.size() == clients.size());
      if (done ? hasCycle(state) : successors.isEmpty()) {
        return new Result(seen.size(), (done ? "out of order: " : "stuck: ") + state);
      }
      successors.stream().filter(seen::add).forEach(open::add);
    }
    return new Result(seen.size(), null);
  }

  private void act(List<Group> state, int group, int client) {
    Phase own = state.get(group).phases.get(client);
    Phase other = state.get(1 - group).phases.get(client);
    boolean isFirst = clients.get(client).first == group;
    switch (clients.get(client).kind) {
      case RUN -> run(state, group, client, own, other, isFirst);
      case JOINT_RUN -> jointRun(state, group, client, own, other, isFirst);
      case WRITER -> {
        if (own == Phase.IDLE && (isFirst || other == Phase.DONE)) {
          propose(state, group, client);
        }
      }
      case READER -> {
        if (own == Phase.IDLE && (isFirst || other == Phase.DONE)) {
          read(state, group, client);
        }
      }
      case TRANSACTION -> {
        if (own == Phase.IDLE && (isFirst || other == Phase.LOCKED)) {
          propose(state, group, client);
        } else if (own == Phase.LOCKED && (other == Phase.LOCKED || other == Phase.DONE)) {
          reach(state, group, client, Phase.DONE).history.add(client);
        }
      }
    }
  }

  /**
   * Adds the successor states for a client of kind {@code RUN}. If a key could not be reserved, the
   * client sends the write of that key and its later write one at a time.
   */
  private void run(
      List<Group> state, int group, int client, Phase own, Phase other, boolean isFirst) {
    boolean answered = other != Phase.IDLE || flaw == Flaw.SENDS_BEFORE_ALL_HAVE_ANSWERED;
    if (own == Phase.IDLE) {
      reach(state, group, client, mayReserve(state.get(group)) ? Phase.RESERVED : Phase.REFUSED);
    } else if (own == Phase.REFUSED
        && (other == Phase.DONE || (isFirst && other == Phase.REFUSED))) {
      propose(state, group, client);
    } else if ((own == Phase.RESERVED || own == Phase.FORGOTTEN) && answered) {
      if (!isFirst && other == Phase.REFUSED) {
        reach(state, group, client, Phase.REFUSED);
      } else {
        reach(state, group, client, Phase.LOGGED).log.add(client);
      }
    }
    if (own == Phase.RESERVED && flaw == Flaw.LEADER_FORGETS) {
      reach(state, group, client, Phase.FORGOTTEN);
    }
  }

  /**
   * Adds the successor states for a client of kind {@code JOINT_RUN}. The lane may always refuse
   * the round, because it may no longer lead both groups; the router then sends the writes one at a
   * time. An accepted round enters both logs in one step.
   */
  private void jointRun(
      List<Group> state, int group, int client, Phase own, Phase other, boolean isFirst) {
    if (own == Phase.IDLE && other == Phase.IDLE && isFirst) {
      decide(state, client, false, false);
      boolean[] free = {mayReserve(state.get(0)), mayReserve(state.get(1))};
      if ((free[0] && free[1]) || flaw == Flaw.TAKES_PART_OF_A_ROUND) {
        decide(state, client, free[0], free[1]);
      }
    } else if (own == Phase.IDLE && !isFirst && flaw == Flaw.RESENDS_AN_UNDECIDED_ROUND) {
      propose(state, group, client);
    } else if (own == Phase.IDLE && isFirst) {
      reach(state, group, client, Phase.REFUSED);
    } else if (own == Phase.REFUSED && (isFirst || other == Phase.DONE)) {
      propose(state, group, client);
    }
  }

  private void decide(List<Group> state, int client, boolean... taken) {
    List<Group> next = List.of(state.get(0).copy(), state.get(1).copy());
    for (int group = 0; group < 2; group++) {
      next.get(group).phases.set(client, taken[group] ? Phase.LOGGED_RESERVED : Phase.REFUSED);
      if (taken[group]) {
        next.get(group).log.add(client);
      }
    }
    successors.add(next);
  }

  private boolean mayReserve(Group group) {
    return (!group.phases.contains(Phase.RESERVED) || flaw == Flaw.RESERVATIONS_ARE_SHARED)
        && (!group.phases.contains(Phase.LOCKED) || flaw == Flaw.RESERVES_LOCKED_KEYS)
        && (!hasLogged(group, Kind.TRANSACTION) || flaw == Flaw.OVERLOOKS_UNAPPLIED_PREPARES);
  }

  private boolean hasLogged(Group group, Kind kind) {
    return group.log.stream().anyMatch(client -> clients.get(client).kind == kind);
  }

  /** Appends the client's command to the group's log, unless the key is reserved. */
  private void propose(List<Group> state, int group, int client) {
    if (!state.get(group).phases.contains(Phase.RESERVED)
        || flaw == Flaw.WRITES_IGNORE_RESERVATIONS) {
      reach(state, group, client, Phase.LOGGED).log.add(client);
    }
  }

  private void read(List<Group> state, int group, int client) {
    Group at = state.get(group);
    boolean hidden =
        at.phases.contains(Phase.RESERVED)
            || ((hasLogged(at, Kind.RUN) || at.phases.contains(Phase.LOGGED_RESERVED))
                && flaw != Flaw.RESERVATION_ENDS_BEFORE_APPLY);
    if (at.phases.contains(Phase.LOCKED) || (hidden && flaw != Flaw.READS_IGNORE_RESERVATIONS)) {
      propose(state, group, client);
    } else {
      reach(state, group, client, Phase.DONE).history.add(client);
    }
  }

  /**
   * Applies the next entry of the group's log. While a transaction has locked the key, all entries
   * wait in log order, as they do in a real group's lock table.
   */
  private void apply(List<Group> state, int group) {
    Group at = state.get(group);
    if (at.log.isEmpty() || at.phases.contains(Phase.LOCKED)) {
      return;
    }
    int client = at.log.getFirst();
    boolean locks = clients.get(client).kind == Kind.TRANSACTION;
    Group next = reach(state, group, client, locks ? Phase.LOCKED : Phase.DONE);
    next.log.removeFirst();
    if (!locks) {
      next.history.add(client);
    }
  }

  /** Adds a successor state, and returns its changed group for further changes. */
  private Group reach(List<Group> state, int group, int client, Phase phase) {
    Group changed = state.get(group).copy();
    changed.phases.set(client, phase);
    successors.add(group == 0 ? List.of(changed, state.get(1)) : List.of(state.get(0), changed));
    return changed;
  }

  /**
   * Whether the order of accesses has a cycle. Each access is a graph node, except that a
   * transaction's two accesses share one.
   */
  private boolean hasCycle(List<Group> state) {
    int nodes = 2 * clients.size();
    boolean[][] before = new boolean[nodes][nodes];
    for (int client = 0; client < clients.size(); client++) {
      int first = clients.get(client).first;
      if (clients.get(client).kind != Kind.TRANSACTION) {
        before[node(client, first)][node(client, 1 - first)] = true;
      }
    }
    for (int group = 0; group < 2; group++) {
      List<Integer> history = state.get(group).history;
      for (int i = 1; i < history.size(); i++) {
        before[node(history.get(i - 1), group)][node(history.get(i), group)] = true;
      }
    }
    boolean cycle = false;
    for (int via = 0; via < nodes; via++) {
      for (int from = 0; from < nodes; from++) {
        for (int to = 0; to < nodes; to++) {
          before[from][to] |= before[from][via] && before[via][to];
        }
        cycle |= before[from][from];
      }
    }
    return cycle;
  }

  private int node(int client, int group) {
    return 2 * client + (clients.get(client).kind == Kind.TRANSACTION ? 0 : group);
  }
}
