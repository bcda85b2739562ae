package io.pontoon.router.cluster;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.KeyHashes;
import io.pontoon.common.protocol.ClientBatch;
import io.pontoon.common.protocol.ReplyBatch.Status;
import io.pontoon.common.protocol.ReserveRequest;
import io.pontoon.common.resp.Args;
import io.pontoon.router.cluster.group.GroupLink;
import io.pontoon.router.cluster.group.GroupLinks;
import io.pontoon.router.cluster.reply.GroupReply;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Reserves keys at the leaders of several groups. A round goes through {@link #add}, {@link #send},
 * {@link #isAnswered}, commands on {@link #link}, and {@link #finish}. If one lane leads all its
 * groups, the commands are added at once and {@link #sendJointly} takes the place of the request
 * and its answer. Times are monotonic nanoseconds.
 */
@NullMarked
public final class ReserveRound {
  /** A leader that has not answered within this time counts as having refused. */
  private static final long TIMEOUT_NANOS = 300_000_000;

  /**
   * How long the router may use a granted reservation. Leaders keep the reservation for twice as
   * long.
   */
  private static final long VALID_NANOS = 500_000_000;

  private final ReserveRounds rounds;
  private final GroupLinks groups;
  private final NodeLinks nodes;
  private final List<Part> parts = new ArrayList<>();
  private final JointRounds joint;
  private @Nullable Part[] byGroup = new Part[0];
  private long requestId;
  private long epoch;
  private long sentAt;
  private int awaited;

  private enum State {
    IDLE,
    COLLECTING,
    AWAITED,
    GRANTED,
    REFUSED
  }

  /** One group's share of the round. */
  private static final class Part {
    final int group;
    final GroupLink link;
    final ReserveRequest request = new ReserveRequest();
    final KeyHashes refused = new KeyHashes(0);
    final KeyHashes reaching = new KeyHashes(0);
    State state = State.IDLE;
    boolean asked;
    int node;

    Part(int group, GroupLink link) {
      this.group = group;
      this.link = link;
    }
  }

  ReserveRound(ReserveRounds rounds) {
    this.rounds = rounds;
    this.groups = rounds.groups;
    this.nodes = rounds.nodes;
    this.joint = rounds.joint;
  }

  /**
   * Whether the group can take part in the round that is being collected. The group must be in the
   * cluster map.
   */
  public boolean admits(int group, long now) {
    if (group >= byGroup.length) {
      byGroup = Arrays.copyOf(byGroup, group + 1);
    }
    Part part = byGroup[group];
    if (part == null) {
      part = new Part(group, groups.reserved(group));
      byGroup[group] = part;
    }
    if (part.state == State.IDLE) {
      part.node = groups.find(group).leader();
      boolean ready =
          part.node != 0
              && !rounds.isSilent(group, part.node, now)
              && part.link.prepare(part.request, part.node, rounds.batchesBefore(this, group));
      part.state = ready ? State.COLLECTING : State.REFUSED;
      parts.add(part);
    }
    return part.state == State.COLLECTING;
  }

  private Part part(int group) {
    Part part = byGroup[group];
    if (part == null) {
      throw new IllegalStateException("group " + group + " was not admitted");
    }
    return part;
  }

  /** Adds a key of a group that was admitted. */
  public void add(int group, int slot, int access, boolean hasCommands) {
    part(group).request.add(slot, access, hasCommands);
  }

  /** Marks the group's last key; see {@link ReserveRequest#isLaterPush}. */
  public void markLaterPush(int group) {
    part(group).request.markLaterPush();
  }

  /** Adds a command that may reach linked keys; see {@link ReserveRequest}. */
  public void add(int group, CommandSpec spec, Args args) {
    part(group).request.add(spec, args);
  }

  /** Sends the requests; {@code slotsEpoch} is that of the map by which the keys were routed. */
  public void send(long slotsEpoch, long now) {
    joint.asked();
    requestId = rounds.nextRequestId();
    epoch = slotsEpoch;
    sentAt = now;
    for (Part part : parts) {
      part.asked = part.request.keys() > 0;
      boolean sent = part.asked && transmit(part);
      part.state = sent ? State.AWAITED : State.REFUSED;
      awaited += sent ? 1 : 0;
    }
  }

  private @Nullable NodeLink nodeOf(long lane) {
    return nodes.find((int) (lane >>> Integer.SIZE));
  }

  /**
   * Whether the collected round and {@code commandBytes} of commands fit in one frame to the lane.
   */
  public boolean fitsFrame(long lane, int commandBytes) {
    int bytes = commandBytes + ClientBatch.HEADER + Long.BYTES;
    for (Part part : parts) {
      bytes += 2 * ClientBatch.HEADER + part.request.length();
    }
    NodeLink node = nodeOf(lane);
    return node != null && node.takes(2 * bytes); // The commands' size is an estimate.
  }

  /**
   * Sends the reservation requests in one message with the commands that were added to the {@link
   * #link}s. The round must have passed {@link #fitsFrame}.
   */
  public void sendJointly(long lane, long slotsEpoch, long now) {
    List<GroupLink> links = new ArrayList<>();
    int batches = 0;
    int requests = 0;
    for (Part part : parts) {
      int its = part.state == State.COLLECTING ? part.link.joint().seal() : 0;
      part.asked = its > 0 && part.request.keys() > 0;
      requests += part.asked ? 1 : 0;
      batches += its;
      if (its > 0) {
        links.add(part.link);
      }
    }
    NodeLink node = nodeOf(lane);
    if (node == null || links.isEmpty()) {
      return;
    }
    epoch = slotsEpoch;
    requestId = rounds.nextRequestId();
    node.beginJointRound(links.getFirst().group(), requestId, joint.last(), requests, batches);
    for (Part part : parts) {
      if (part.asked) {
        transmit(part);
      }
    }
    for (GroupLink link : links) {
      link.sendJointly(requestId, node.node(), now);
    }
    joint.sent(requestId, lane, links);
  }

  private boolean transmit(Part part) {
    NodeLink node = nodes.find(part.node);
    return node != null && node.add(part.group, requestId, epoch, part.request);
  }

  void onReply(int node, int group, GroupReply reply) {
    Part part = find(group);
    if (part == null
        || part.state != State.AWAITED
        || part.node != node
        || reply.requestId() != requestId) {
      return;
    }
    awaited--;
    part.state = reply.status() == Status.OK ? State.GRANTED : State.REFUSED;
    if (reply.status() != Status.OK) {
      rounds.dropAfter(this, group);
    }
    if (reply.status() == Status.NO_SESSION) {
      part.link.sessionExpired();
    } else if (reply.status() == Status.OK) {
      part.link.reserved(node, reply.index());
      ByteBuffer refused = ByteBuffer.wrap(reply.bytes(), reply.offset(), reply.length());
      while (refused.remaining() >= Integer.BYTES) {
        int access = refused.getInt();
        if (access == 0) {
          access = refused.getInt();
          part.reaching.add(access | KeyHashes.WRITE);
        }
        part.refused.add(access | KeyHashes.WRITE);
      }
    }
  }

  private @Nullable Part find(int group) {
    return group >= 0 && group < byGroup.length ? byGroup[group] : null;
  }

  /** Whether the round is expected to send a batch to the group. */
  boolean holds(int group) {
    Part part = find(group);
    return part != null && (part.state == State.AWAITED || part.state == State.GRANTED);
  }

  void drop(int group) {
    Part part = find(group);
    if (part != null) {
      refuse(part);
    }
  }

  /**
   * Called before the commands are added. A batch with a higher sequence number than was named
   * would end the reservations of later rounds early, so those are given up.
   */
  public void checkOrder() {
    for (Part part : parts) {
      if (part.state == State.GRANTED && !part.link.isNext(part.request)) {
        rounds.dropAfter(this, part.group);
      }
    }
  }

  void onNodeDown(int node) {
    for (Part part : parts) {
      if (part.node == node) {
        refuse(part);
      }
    }
  }

  void onLeader(int group, int node) {
    for (Part part : parts) {
      if (part.group == group && part.node != node) {
        refuse(part);
      }
    }
  }

  private void refuse(Part part) {
    if (part.state == State.AWAITED || part.state == State.GRANTED) {
      awaited -= part.state == State.AWAITED ? 1 : 0;
      cancel(part);
    }
  }

  private void cancel(Part part) {
    part.state = State.REFUSED;
    part.request.removeKeys();
    transmit(part);
    rounds.dropAfter(this, part.group);
  }

  /** Whether every leader has answered, or is late. */
  public boolean isAnswered(long now) {
    if (now - sentAt > TIMEOUT_NANOS) {
      for (Part part : parts) {
        if (part.state == State.AWAITED) {
          rounds.silent(part.group, part.node, now);
          refuse(part);
        } else if (now - sentAt > VALID_NANOS) {
          refuse(part);
        }
      }
    }
    return awaited == 0;
  }

  /** Whether all keys that were added are reserved. */
  public boolean isComplete() {
    for (Part part : parts) {
      if (part.asked && (part.state != State.GRANTED || !part.refused.isEmpty())) {
        return false;
      }
    }
    return true;
  }

  /**
   * Whether the group's leader has reserved a key. {@code access} is the encoded key access that
   * was added to this round.
   */
  public boolean isReserved(int group, int access) {
    Part part = part(group);
    return part.state == State.GRANTED && !part.refused.conflicts(access);
  }

  /**
   * Whether the group's leader refused to reserve a key because of the key's links. That happens if
   * a command on the key would also touch linked keys. {@code access} identifies the key, as in
   * {@link #isReserved}.
   */
  public boolean reachesLinks(int group, int access) {
    return part(group).reaching.conflicts(access);
  }

  /** The link for the commands whose keys are reserved. They must fit one batch. */
  public GroupLink link(int group) {
    return part(group).link;
  }

  /**
   * Sends each group's batch of commands, and cancels the reservations of groups that received no
   * command.
   */
  public void finish(long now) {
    for (Part part : parts) {
      if (part.state == State.GRANTED && !part.link.hasOpenBatch()) {
        cancel(part);
      }
      part.link.flush(now);
      part.state = State.IDLE;
      part.request.removeKeys();
      part.refused.clear();
      part.reaching.clear();
    }
    parts.clear();
    rounds.finished(this);
  }
}
