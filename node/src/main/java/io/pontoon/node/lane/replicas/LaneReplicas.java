package io.pontoon.node.lane.replicas;

import io.pontoon.node.replica.Replica;
import io.pontoon.node.replica.machine.StateMachine;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;

/** The replicas of one lane, by group, and which of them are awake or have work. */
public final class LaneReplicas {
  private final List<Replica> replicas = new ArrayList<>();
  private Replica[] byGroup = new Replica[16];
  private boolean[] isActive = new boolean[16];
  private Replica[] active = new Replica[16];
  private int activeCount;
  private int activeNext;
  private Replica[] awake = new Replica[16];
  private int awakeCount;

  /** The position of a group's replica in {@code awake}; -1: it hibernates. */
  private int[] awakeAt = new int[16];

  /** The memory that each group's replica uses, as last counted. */
  private long[] used = new long[16];

  private long[] saved = new long[16];
  private long[] slack = new long[16];
  private long[] reclaimable = new long[16];
  private long usedBytes;
  private long savedBytes;
  private long slackBytes;
  private long reclaimableBytes;
  private IntPredicate elsewhere = group -> false;

  public void add(Replica replica) {
    int group = replica.group();
    if (group >= byGroup.length) {
      byGroup = Arrays.copyOf(byGroup, group * 2);
      isActive = Arrays.copyOf(isActive, group * 2);
      awakeAt = Arrays.copyOf(awakeAt, group * 2);
      used = Arrays.copyOf(used, group * 2);
      saved = Arrays.copyOf(saved, group * 2);
      slack = Arrays.copyOf(slack, group * 2);
      reclaimable = Arrays.copyOf(reclaimable, group * 2);
    }
    awakeAt[group] = -1;
    replicas.add(replica);
    byGroup[group] = replica;
    active = Arrays.copyOf(active, Math.max(active.length, replicas.size()));
    awake = Arrays.copyOf(awake, Math.max(awake.length, replicas.size()));
    recount(replica);
    settle(replica);
  }

  /** The group has no replica on this lane any more. */
  public void remove(Replica replica) {
    int group = replica.group();
    replicas.remove(replica);
    byGroup[group] = null;
    count(group, 0, 0, 0, 0);
    if (awakeAt[group] >= 0) {
      fallAsleep(group);
    }
    if (isActive[group]) {
      isActive[group] = false;
      int kept = activeNext;
      for (int i = activeNext; i < activeCount; i++) {
        if (active[i] != replica) {
          active[kept++] = active[i];
        }
      }
      Arrays.fill(active, kept, activeCount, null);
      activeCount = kept;
    }
  }

  /** Sets which groups belong to the node's other lanes. */
  public void elsewhere(IntPredicate elsewhere) {
    this.elsewhere = elsewhere;
  }

  public boolean elsewhere(int group) {
    return elsewhere.test(group);
  }

  /** Null when the group has no replica on this lane. */
  public Replica find(int group) {
    return group >= 0 && group < byGroup.length ? byGroup[group] : null;
  }

  public int size() {
    return replicas.size();
  }

  public Replica at(int i) {
    return replicas.get(i);
  }

  /** The replica has work in this cycle. */
  public void activate(Replica replica) {
    int group = replica.group();
    if (!isActive[group]) {
      isActive[group] = true;
      if (activeCount == active.length) {
        compact();
      }
      active[activeCount++] = replica;
    }
  }

  private void compact() {
    System.arraycopy(active, activeNext, active, 0, activeCount - activeNext);
    activeCount -= activeNext;
    activeNext = 0;
  }

  /** The next replica with work; null when there is none left. */
  public Replica nextActive() {
    if (activeNext == activeCount) {
      activeNext = 0;
      activeCount = 0;
      return null;
    }
    Replica replica = active[activeNext];
    active[activeNext++] = null;
    isActive[replica.group()] = false;
    return replica;
  }

  /** The replica has done its work: updates whether it hibernates. */
  public void settle(Replica replica) {
    if (replica.isAsleep() != awakeAt[replica.group()] < 0) {
      if (replica.isAsleep()) {
        fallAsleep(replica.group());
      } else {
        awakeAt[replica.group()] = awakeCount;
        awake[awakeCount++] = replica;
      }
    }
  }

  /** Updates how much memory a replica uses and keeps resident. */
  public void recount(Replica replica) {
    StateMachine machine = replica.machine();
    count(
        replica.group(),
        machine.usedBytes(),
        machine.savedBytes(),
        machine.slackBytes(),
        machine.reclaimableBytes());
  }

  private void count(int group, long itsUsed, long itsSaved, long itsSlack, long itsReclaimable) {
    savedBytes += itsSaved - saved[group];
    saved[group] = itsSaved;
    usedBytes += itsUsed - used[group];
    used[group] = itsUsed;
    slackBytes += itsSlack - slack[group];
    slack[group] = itsSlack;
    reclaimableBytes += itsReclaimable - reclaimable[group];
    reclaimable[group] = itsReclaimable;
  }

  private void fallAsleep(int group) {
    int at = awakeAt[group];
    Replica last = awake[--awakeCount];
    awake[at] = last;
    awake[awakeCount] = null;
    awakeAt[last.group()] = at;
    awakeAt[group] = -1;
  }

  /** How many replicas do not hibernate. */
  public int awake() {
    return awakeCount;
  }

  /** One of the replicas that do not hibernate; the order changes when one begins to. */
  public Replica awake(int i) {
    return awake[i];
  }

  /** The memory that all replicas use, each as of its last work. */
  public long usedBytes() {
    return usedBytes;
  }

  /** The part of {@link #usedBytes} that is in memory. */
  public long hotBytes() {
    return usedBytes - savedBytes;
  }

  /** See {@link StateMachine#slackBytes}. */
  public long slackBytes() {
    return slackBytes;
  }

  /** See {@link StateMachine#reclaimableBytes}. */
  public long reclaimableBytes() {
    return reclaimableBytes;
  }
}
