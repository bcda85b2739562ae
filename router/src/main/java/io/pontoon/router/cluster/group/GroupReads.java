package io.pontoon.router.cluster.group;

import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.protocol.ClientBatch;
import io.pontoon.common.protocol.ReadTerms;
import io.pontoon.common.protocol.ReplyBatch.Status;
import io.pontoon.common.resp.Args;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.GroupReply;
import io.pontoon.router.cluster.reply.MovedCommand;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.cluster.reply.ReplySource;
import io.pontoon.router.cluster.reply.ReplyTimes;
import io.pontoon.router.read.ReadMeters;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Reads of one group that any of its replicas may serve. Reads with the same terms share a batch,
 * which goes to the replica that seems best. If that one cannot meet the terms, the next is tried;
 * if it is late, a second one gets the batch too (a hedged request) and the first reply counts.
 *
 * <p>Pure, like {@link GroupLink}: time is an argument, and {@link NodeSender} sends.
 */
final class GroupReads {
  /** Marks the request ids of these reads; those of {@link GroupLink} are positive. */
  static final long MARK = Long.MIN_VALUE;

  private static final int TRANSMISSION_BITS = 16;
  private final int group;
  private final ClientSettings settings;
  private final NodeSender nodeSender;
  private final RouteMeters meters;
  private final ReadMeters readMeters;
  private final ReplicaSelector replicaSelector;
  private final HedgePolicy hedgePolicy;
  private final ReadErrors errors;
  private final List<ReadBatch> underWay = new ArrayList<>();
  private final OpenReads open;
  private final LockedReads locked;
  private boolean isRemoved;

  GroupReads(
      int group,
      ClusterMap map,
      ClientSettings settings,
      ReadSettings reading,
      NodeSender nodeSender,
      RouteMeters meters,
      ReadMeters readMeters) {
    this.group = group;
    this.settings = settings;
    this.nodeSender = nodeSender;
    this.meters = meters;
    this.readMeters = readMeters;
    this.replicaSelector = new ReplicaSelector(reading, nodeSender::isSuspected);
    this.hedgePolicy = new HedgePolicy(reading.hedgePercent());
    this.errors = new ReadErrors(group, meters);
    this.open = new OpenReads(settings, meters.forwardedTo(group), underWay);
    this.locked = new LockedReads(group, settings, nodeSender);
    follow(map);
  }

  void follow(ClusterMap map) {
    GroupInfo info = map.group(group);
    isRemoved = info == null;
    if (info != null) {
      replicaSelector.follow(map, info);
      errors.follow(map);
    }
  }

  boolean idle() {
    return underWay.isEmpty() && open.isEmpty();
  }

  /** Bytes of commands that wait or are in flight. */
  long waitingBytes() {
    return open.waitingBytes();
  }

  /**
   * Adds a read to the next batch.
   *
   * @param atLeast lowest log index that the replica must have applied, 0 for any
   * @param lagMillis highest age of what a LOCAL read returns, or {@link ReadTerms#NO_BOUND}
   * @return false, and nothing is done, when too much waits already
   */
  boolean add(
      ReadTerms.Mode mode,
      long atLeast,
      int lagMillis,
      int id,
      int flags,
      Args args,
      ReplySink sink,
      long now,
      long deadline) {
    int lag = mode == ReadTerms.Mode.LOCAL ? lagMillis : ReadTerms.NO_BOUND;
    return open.add(mode, atLeast, lag, id, flags, args, sink, now, deadline, nodeSender.epoch());
  }

  /** Gives the read that {@code add} adds a batch of its own; returns what it returns. */
  boolean alone(int preferred, BooleanSupplier add) {
    open.beginAlone();
    boolean added = add.getAsBoolean();
    open.endAlone(preferred);
    return added;
  }

  /** See {@link GroupLink#markChanges}; {@code known} is an index that a replica has applied. */
  void markChanges(long known) {
    open.markChanges(known);
  }

  /** Closes all open batches: the map has changed. */
  void sealAll() {
    open.sealAll();
  }

  /** At the end of a tick: sends what was added, and hedges what is late. */
  void flush(long now) {
    open.sealRipe(now);
    for (int i = 0; i < underWay.size(); i++) {
      ReadBatch batch = underWay.get(i);
      if (!batch.isAsked()) {
        if (now >= batch.notBefore) {
          send(batch, now);
        }
      } else if (!batch.isHedged()
          && !batch.isAlone
          && now - batch.firstSentAt > hedgePolicy.nanos()) {
        hedge(batch, now);
      }
    }
  }

  private void send(ReadBatch batch, long now) {
    for (int left = replicaSelector.count(); left > 0; left--) {
      int place = pick(batch, now);
      if (place < 0) {
        break;
      }
      if (transmit(batch, place, now)) {
        hedgePolicy.sent();
        return;
      }
    }
    // Every replica was tried: start again a little later.
    batch.passed = 0;
    batch.notBefore = now + settings.backoffFirst();
  }

  private int pick(ReadBatch batch, long now) {
    if (batch.mode == ReadTerms.Mode.DURABLE) {
      int leader = replicaSelector.place(nodeSender.leader(group));
      return leader >= 0 && (batch.passed & 1L << leader) == 0 ? leader : -1;
    }
    int wanted = batch.mode == ReadTerms.Mode.LEASE ? nodeSender.leader(group) : batch.preferred;
    int place = wanted == 0 ? -1 : replicaSelector.place(wanted);
    if (place >= 0 && (batch.passed & bit(place)) == 0) {
      return place;
    }
    return replicaSelector.pick(batch.passed, late(now), confirmer(batch), now);
  }

  private int confirmer(ReadBatch batch) {
    return batch.mode == ReadTerms.Mode.LOCAL ? 0 : nodeSender.leader(group);
  }

  /** Bit set of the replicas, by place, whose reply is late. */
  private long late(long now) {
    long late = 0;
    for (int i = 0; i < underWay.size(); i++) {
      ReadBatch batch = underWay.get(i);
      if (batch.firstNode != 0 && !batch.isAlone && now - batch.firstSentAt > hedgePolicy.nanos()) {
        late |= bit(replicaSelector.place(batch.firstNode));
      }
      if (batch.secondNode != 0 && now - batch.secondSentAt > hedgePolicy.nanos()) {
        late |= bit(replicaSelector.place(batch.secondNode));
      }
    }
    return late;
  }

  private static long bit(int place) {
    return place < 0 ? 0 : 1L << place;
  }

  private boolean transmit(ReadBatch batch, int place, long now) {
    int node = replicaSelector.node(place);
    long transmission = batch.commands.transmission + 1 & 0xffff;
    long requestId = MARK | batch.commands.serial << TRANSMISSION_BITS | transmission;
    boolean marks = batch.commands.since >= 0 && batch.atLeast == 0;
    long terms = batch.word() | (marks ? ClientBatch.MARK_CHANGES : 0);
    long index = marks ? batch.commands.since : batch.atLeast;
    NodeSender.Sent sent = nodeSender.send(node, group, requestId, terms, 0, index, batch.commands);
    batch.passed |= bit(place);
    if (sent != NodeSender.Sent.YES) {
      return false;
    }
    batch.commands.transmission++;
    batch.asked(node, now);
    return true;
  }

  private void hedge(ReadBatch batch, long now) {
    if (batch.mode == ReadTerms.Mode.DURABLE || !hedgePolicy.mayHedge()) {
      return; // checked first: while a node is silent many batches come here
    }
    long late = late(now);
    int place = replicaSelector.pick(batch.passed, late, confirmer(batch), now);
    if (place >= 0 && (late & bit(place)) == 0 && transmit(batch, place, now)) {
      hedgePolicy.hedged();
      readMeters.hedge();
    }
  }

  /**
   * {@code node} replied; {@code replySource} is the origin of the reply.
   *
   * @throws IllegalArgumentException when the replies are not as many as the commands
   */
  void onReply(int node, GroupReply reply, ReplySource replySource, long now) {
    replicaSelector.replied(node);
    long requestId = reply.requestId();
    int at = find((requestId & ~MARK) >>> TRANSMISSION_BITS);
    if (at < 0) {
      return; // the other replica has replied before
    }
    ReadBatch batch = underWay.get(at);
    if ((requestId & 0xffff) <= batch.commands.outdated) {
      return; // some of these reads have been replied to since
    }
    long sentAt = batch.sentAt(node, (int) requestId & 0xffff);
    if (reply.status() == Status.OK) {
      if (!batch.isAlone) {
        hedgePolicy.took(now - sentAt);
      }
      if (reply.lagMillis() >= 0) {
        replySource.asOf(sentAt - reply.lagMillis() * 1_000_000L);
      }
      if (node == batch.secondNode) {
        readMeters.hedgeWon();
      }
      if (replicaSelector.isNear(node)) {
        readMeters.local(reply.count());
      }
      boolean wasRepeated = (requestId & 0xffff) > batch.commands.outdated + 1;
      long retries = wasRepeated ? Math.max(0, sentAt - batch.commands.opened) : 0;
      settle(batch, at, reply, ReplyTimes.unreported(group, node, now, retries));
    } else {
      refused(batch, at, node, reply.status(), reply.leaderHint(), now);
    }
  }

  private int find(long serial) {
    for (int i = 0; i < underWay.size(); i++) {
      if (underWay.get(i).commands.serial == serial) {
        return i;
      }
    }
    return -1;
  }

  private void settle(ReadBatch batch, int at, GroupReply reply, ReplyTimes times) {
    long now = times.now();
    Batch commands = batch.commands;
    int count = reply.count();
    if (count > commands.count() || count == 0 && commands.count() > 0) {
      throw new IllegalArgumentException(count + " replies to " + commands.count() + " commands");
    }
    meters.settled().add(count);
    boolean whole = count == commands.count();
    if (whole) {
      underWay.remove(at);
    }
    open.left(commands.length());
    commands.deliver(
        reply,
        times,
        new Batch.NotDone() {
          @Override
          public void moved(int place, MovedCommand command) {
            sendLater(batch, command, now);
          }

          @Override
          public void waits(long id, MovedCommand command) {
            throw new IllegalArgumentException("a plain read does not wait at its group");
          }

          @Override
          public void isLong(Signal.InPieces held, ReplySink sink) {
            nodeSender.download(held, sink);
          }

          @Override
          public void needsOrder(MovedCommand command) {
            if (isRemoved || !locked.take(batch, command, now)) {
              sendLater(batch, command, now);
            }
          }
        });
    locked.flush(now);
    if (whole) {
      open.recycle(batch);
    } else {
      commands.dropFirst(count);
      open.left(-commands.length());
      askAgain(batch, now);
    }
  }

  private void sendLater(ReadBatch batch, MovedCommand back, long now) {
    ReadTerms.Mode mode =
        batch.mode == ReadTerms.Mode.ALL ? ReadTerms.Mode.ALL : ReadTerms.Mode.INDEX;
    nodeSender.moved(back.by(mode), now);
  }

  private void askAgain(ReadBatch batch, long now) {
    batch.unasked();
    batch.passed = 0;
    batch.notBefore = now;
  }

  private void refused(ReadBatch batch, int at, int node, Status status, int hint, long now) {
    batch.refusal = status;
    readMeters.passedOver();
    switch (status) {
      case VOTER_MISSING -> {
        end(batch, at, errors.voterMissing(hint));
        return;
      }
      case TOO_BIG -> {
        end(batch, at, Failure.LONG_READ);
        return;
      }
      case STALE_MAP -> nodeSender.mapIsStale();
      default -> {}
    }
    replicaSelector.avoid(node, now + settings.backoffMax());
    batch.gone(node);
    if (!batch.isAsked()) {
      batch.notBefore = now;
    }
  }

  private void end(ReadBatch batch, int at, Failure error) {
    underWay.remove(at);
    open.left(batch.commands.length());
    errors.fail(batch, error);
    open.recycle(batch);
  }

  /** A node reported its load. */
  void told(int node, int load) {
    replicaSelector.told(node, load);
  }

  void onNodeDown(int node, long now) {
    for (int i = 0; i < underWay.size(); i++) {
      ReadBatch batch = underWay.get(i);
      boolean was = batch.isAsked();
      batch.gone(node);
      if (was && !batch.isAsked()) {
        batch.notBefore = now;
      }
    }
  }

  /** Every few milliseconds while not idle: deadlines and silent replicas. */
  void onTimer(long now) {
    open.sealLate(now);
    while (isRemoved && !underWay.isEmpty()) {
      ReadBatch batch = underWay.removeFirst();
      open.left(batch.commands.length());
      meters.settled().add(batch.commands.count());
      batch.commands.giveBack(command -> sendLater(batch, command, now));
      open.recycle(batch);
    }
    for (int i = 0; i < underWay.size(); ) {
      ReadBatch batch = underWay.get(i);
      if (now >= batch.commands.deadline) {
        end(batch, i, errors.late(batch));
        continue;
      }
      if (batch.isAsked()) {
        long last = batch.isHedged() ? batch.secondSentAt : batch.firstSentAt;
        if (now - last > settings.silence(batch.commands.length()) << batch.commands.silences) {
          // A query has several steps within one deadline, and each would wait for it again.
          replicaSelector.silent(batch.firstNode, now + settings.deadline());
          replicaSelector.silent(batch.secondNode, now + settings.deadline());
          if (!batch.isAlone && ++batch.commands.silences >= ClientSettings.SILENCES_MAX) {
            end(batch, i, errors.late(batch));
            continue;
          }
          batch.unasked();
          batch.notBefore = now;
        }
      }
      i++;
    }
    flush(now);
  }
}
