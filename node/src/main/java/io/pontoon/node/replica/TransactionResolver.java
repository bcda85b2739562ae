package io.pontoon.node.replica;

import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.command.DiskEffect;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import io.pontoon.node.replica.machine.TransactionEnd;
import io.pontoon.node.transaction.Inquiry;
import io.pontoon.node.transaction.Inquiry.Says;
import io.pontoon.node.transaction.Transactions;
import io.pontoon.node.transaction.Transactions.Id;
import io.pontoon.node.transaction.Transactions.Part;
import io.pontoon.node.transaction.Transactions.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Ends transactions whose router does not: the leader of a group that holds keys for one asks the
 * other groups. When all have granted their parts it is committed, and otherwise it never was. A
 * group that has not granted its part notes that it never will before it says so. Any number of
 * leaders, and the router, may do that at the same time and come to the same end.
 *
 * <p>All state that matters is in the logs; the state here is lost with the leader.
 */
public final class TransactionResolver {
  /** So long a router may be unreachable before its transactions are looked at, ms. */
  private static final long GONE_MILLIS = 300;

  /**
   * So long a transaction of a router that is heard may take from one step to the next, ms: longer
   * than the router itself waits, since megabytes can take some seconds under load.
   */
  private static final long SLOW_MILLIS = 10_000;

  /**
   * The time for a connected router whose probes are late, if ending its transaction has a cost. It
   * is shorter than the default deadline of other clients.
   */
  private static final long CONNECTED_MILLIS = 4_000;

  /**
   * The time for a router that is silent again, or has a broken link to another node. It starts
   * transactions until its probes time out, and both times together must be shorter than the
   * default deadline.
   */
  private static final long BROKEN_LINK_MILLIS = 3_000;

  private static final long AGAIN_NANOS = 100_000_000;

  /** So often old commits are looked for, and so many of them are settled at a time. */
  private static final long SETTLES_NANOS = 5_000_000_000L;

  private static final int SETTLED_MAX = 100;

  private final Replica replica;
  private final ReplicaHost host;
  private final Proposals proposals;

  /** What the other groups have said, by transaction. */
  private final TreeMap<Id, Asked> asked = new TreeMap<>();

  /** When old commits were last looked for. */
  private long settledAt = Long.MIN_VALUE / 2;

  /** When parts that wait were last looked through. */
  private long gaveUpAt = Long.MIN_VALUE / 2;

  private static final class Asked {
    private final TreeMap<Integer, Says> answers = new TreeMap<>();
    private long at = Long.MIN_VALUE / 2;

    private boolean hasEnded(int group) {
      Says said = answers.get(group);
      return said != null && said != Says.GRANTED;
    }
  }

  TransactionResolver(Replica replica, ReplicaHost host, Proposals proposals) {
    this.replica = replica;
    this.host = host;
    this.proposals = proposals;
  }

  private KeyspaceStateMachine machine() {
    return replica.machine() instanceof KeyspaceStateMachine keyspace ? keyspace : null;
  }

  /** Whether any transaction holds keys, so that the leader must go on looking. */
  boolean isBusy() {
    return machine() != null && !machine().transactions().parts().isEmpty();
  }

  /** At each tick of a leader. */
  void tick(ClusterMap map) {
    if (machine() == null || map == null || !replica.leads()) {
      asked.clear();
      return;
    }
    Transactions transactions = machine().transactions();
    long now = replica.stampNow();
    if (transactions.isEmpty()) {
      asked.clear();
    } else if (replica.now() - settledAt > SETTLES_NANOS) {
      settledAt = replica.now();
      settle(transactions, now, map);
    }
    if (!isBusy()) {
      return;
    }
    for (Part part : List.copyOf(transactions.parts())) {
      long age = now - part.stamp();
      if (age > SLOW_MILLIS
          || transactions.isLeftToGroups(part)
          || age > BROKEN_LINK_MILLIS && (mayBeStuck(part, now) || stallsOthers(part, now))
          || age > GONE_MILLIS && !isHeard(part.id().loop(), now) && !mayGoOn(part)) {
        giveUpWaiting(transactions, now);
        resolve(part, map);
      }
    }
  }

  /**
   * A connection stays open for seconds after its router's machine has died, and a router whose
   * link drops large packets keeps opening new ones. The probes show both sooner.
   */
  private boolean isHeard(long loop, long now) {
    return machine().isHeard(loop, now, host.condition()::isRouterLost);
  }

  /**
   * A router that this group hears well may be unable to reach the leader of another group. It can
   * then neither finish its transaction nor learn that it may abort it.
   */
  private boolean mayBeStuck(Part part, long now) {
    return part.groups().size() > 1 && hasBrokenLink(part.id().loop(), now);
  }

  /**
   * A silent router that is not lost may have been stalled by its own transaction. It keeps the
   * keys only while no command waits in this group, because such a command would reach its
   * deadline.
   */
  private boolean stallsOthers(Part part, long now) {
    return machine().transactions().locks().waiting() > 0
        && isSilent(part.id().loop(), now)
        && !mayGoOn(part);
  }

  private boolean isSilent(long loop, long now) {
    return !machine().isHeard(loop, now, host.condition()::isRouterSilent);
  }

  private boolean hasBrokenLink(long loop, long now) {
    return !machine().isHeard(loop, now, host.condition()::hasBrokenLink);
  }

  /**
   * Parts of routers that are gone or cut off would get the keys in turn, each for a while. They
   * are ended newest first, and before the holder, because each end grants the next part.
   */
  private void giveUpWaiting(Transactions transactions, long now) {
    if (replica.now() - gaveUpAt < AGAIN_NANOS) {
      return;
    }
    gaveUpAt = replica.now();
    for (Id id : List.copyOf(transactions.waiting()).reversed()) {
      long loop = id.loop();
      if (!isHeard(loop, now) || isSilent(loop, now) || hasBrokenLink(loop, now)) {
        propose(id, TransactionEnd.NEVER);
      }
    }
  }

  /**
   * Lets old commits go whose router does not say that all groups have heard of them: it must be
   * gone. Another group that holds its part still will ask; one that knows nothing of it any more
   * notes an abort, which nobody asks for.
   */
  private void settle(Transactions transactions, long now, ClusterMap map) {
    List<Transactions.Unsettled> old =
        transactions.unsettled(now, SETTLED_MAX, loop -> !isHeard(loop, now));
    Set<Id> open = new TreeSet<>();
    old.forEach(each -> open.add(each.id()));
    asked.keySet().removeIf(id -> transactions.part(id) == null && !open.contains(id));
    for (Transactions.Unsettled each : old) {
      Asked about = asked.computeIfAbsent(each.id(), none -> new Asked());
      List<Integer> missing = new ArrayList<>(each.groups());
      missing.remove((Integer) replica.group());
      missing.removeIf(group -> map.group(group) == null || about.hasEnded(group));
      if (missing.isEmpty()) {
        propose(each.id(), TransactionEnd.FORGET);
      }
      missing.forEach(group -> ask(group, each.id(), map));
    }
  }

  private void resolve(Part part, ClusterMap map) {
    Asked about = asked.computeIfAbsent(part.id(), none -> new Asked());
    if (replica.now() - about.at < AGAIN_NANOS) {
      return;
    }
    about.at = replica.now();
    if (!part.isGranted()) {
      propose(part.id(), TransactionEnd.NEVER); // it may be granted before the log says so
      return;
    }
    if (about.answers.containsValue(Says.ABORTED)) {
      propose(part.id(), TransactionEnd.ABORT);
      return;
    }
    List<Integer> missing = new ArrayList<>(part.groups());
    missing.remove((Integer) replica.group());
    missing.removeAll(about.answers.keySet());
    if (missing.isEmpty() && !mayStillGetReplies(part)) {
      propose(part.id(), TransactionEnd.COMMIT);
    }
    for (int group : missing) {
      ask(group, part.id(), map);
    }
  }

  /**
   * A part on all keys is executed at its commit, so its client gets the replies only if the router
   * commits it. A router whose connection is open may merely be slow, and gets some time for that.
   */
  private boolean mayStillGetReplies(Part part) {
    return part.keys().isEverything() && mayBeSlow(part);
  }

  /** An abort would undo the work of a long script, and a slow link would spoil every attempt. */
  private boolean mayGoOn(Part part) {
    return machine().transactions().isOpen(part.id()) && mayBeSlow(part);
  }

  private boolean mayBeSlow(Part part) {
    long now = replica.stampNow();
    return now - part.stamp() <= CONNECTED_MILLIS
        && !machine().transactions().isLeftToGroups(part)
        && machine().isHeard(part.id().loop(), now, _ -> false);
  }

  /** All of the group's nodes are asked: whoever leads it answers. */
  private void ask(int group, Id id, ClusterMap map) {
    GroupInfo other = map.group(group);
    if (other == null) {
      return;
    }
    Inquiry inquiry = new Inquiry(replica.group(), id.loop(), id.number(), Says.ASKS);
    for (GroupInfo.ReplicaInfo each : other.replicas()) {
      if (each.node() != GroupInfo.ReplicaInfo.NOWHERE) {
        host.inquire(each.node(), group, inquiry);
      }
    }
  }

  private void propose(Id id, byte how) {
    byte[] end = TransactionEnd.encode(id, how);
    // Its locks would stop deletions, and an open one postpones the snapshot that frees the disk.
    if (proposals.mayAdd(DiskEffect.FREES, end.length)) {
      proposals.addTransaction(end);
    }
  }

  /** The leader of another group, on node {@code source}, asks or answers. */
  public void onInquiry(int source, Inquiry said) {
    if (machine() == null || !replica.leads()) {
      return;
    }
    Transactions transactions = machine().transactions();
    if (said.says() != Says.ASKS) {
      Asked about = asked.get(said.id());
      if (about != null) {
        about.answers.put(said.from(), said.says());
        about.at = Long.MIN_VALUE / 2;
      }
      return;
    }
    State state = transactions.state(said.id());
    if (state != null) {
      host.inquire(source, said.from(), said.answer(replica.group(), state));
    } else {
      propose(said.id(), TransactionEnd.NEVER); // it is asked again soon, and knows then
    }
  }
}
