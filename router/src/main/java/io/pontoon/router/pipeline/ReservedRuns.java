package io.pontoon.router.pipeline;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.command.KeyHashes;
import io.pontoon.common.command.Trait;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.link.LinkedCommands;
import io.pontoon.common.resp.Args;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.ReserveRound;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.request.Request;
import io.pontoon.router.request.RouterLoop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;

/**
 * The runs of one loop that write to several groups. A run's keys are reserved at all leaders
 * before any of its commands is sent. So once a later write of the run is visible, any command on
 * the key of an earlier write waits for that earlier write. A run is cut before the first step
 * whose keys were not reserved. The runs of many connections share one {@link ReserveRound}.
 *
 * <p>If one lane leads all groups of a round, the round is <i>joint</i>: keys and commands travel
 * in one message, and the lane accepts or refuses the entire message.
 */
@NullMarked
final class ReservedRuns {
  /** The size limit of a round, whose commands for a group must fit in one batch. */
  private static final int BYTES_MAX = 3 * RunPlan.BYTES_MAX;

  /**
   * While this many rounds are being replicated, the next round waits and collects more runs. A log
   * entry costs about as much as fifty commands.
   */
  private static final int ROUNDS_MAX = 2;

  /**
   * How long a sent round may delay the next round. A round that takes longer is waiting for a slow
   * group.
   */
  private static final long ROUND_NANOS = 20_000_000;

  private final RouterLoop loop;
  private final ClusterClient cluster;
  private final ReserveRound round;
  private final List<Run> runs = new ArrayList<>();
  private final CompoundCommand compound = new CompoundCommand(CommandTable.standard());
  private final KeyCursor cursor = new KeyCursor();
  private final CRC32C crc = new CRC32C();

  /** The groups that have received a step of the run that is being sent. */
  private final BitSet begun = new BitSet();

  private int bytes;
  private long epoch;
  private boolean isSent;

  /**
   * Whether the round being collected may use the features of {@link
   * ClusterVersion#RESERVED_NAMES}.
   */
  private boolean byName;

  /**
   * Whether the round being collected may use the features of {@link
   * ClusterVersion#RESERVED_LINKS}.
   */
  private boolean namesLinks;

  /** The lane that leads all groups of the collected runs; 0 if there is no such lane. */
  private long lane;

  /**
   * Whether a run is waiting because it cannot join the lane of the joint rounds in flight. The run
   * waits until that lane has accepted or refused those rounds.
   */
  private boolean isDraining;

  /** The rounds whose commands have been sent, oldest first. */
  private final ArrayDeque<Sent> sent = new ArrayDeque<>();

  private boolean timerArmed;

  /** A round whose commands have been sent. */
  static final class Sent {
    final long at;

    /** How many runs of this round have not ended. */
    int runs;

    Sent(long at) {
      this.at = at;
    }
  }

  ReservedRuns(RouterLoop loop) {
    this.loop = loop;
    this.cluster = loop.clusterClient();
    this.round = cluster.reserveRound();
  }

  /** Whether the next round takes another run. */
  boolean hasRoom(long now) {
    isDraining = isDraining && round.undecidedLane(now) != 0;
    if (isSent || bytes > Math.min(BYTES_MAX, cluster.batchSize().bytes(now) / 2)) {
      return false;
    }
    sent.removeIf(each -> each.runs == 0 || now - each.at >= ROUND_NANOS);
    if (isDraining || sent.size() >= ROUNDS_MAX) {
      wakeLater();
      return false;
    }
    return true;
  }

  /**
   * Whether the round has room for the next {@code count} steps. While a lane has yet to accept or
   * refuse a joint round, only steps for that lane are admitted. If the lane refused the joint
   * round, later batches for the same groups would follow a gap in the sequence numbers.
   */
  boolean hasRoom(Pipeline pipeline, int count, long now) {
    if (!hasRoom(now)) {
      return false;
    }
    long undecided = round.undecidedLane(now);
    isDraining = undecided != 0 && laneOf(pipeline.steps, count) != undecided;
    if (isDraining) {
      wakeLater();
    }
    return !isDraining;
  }

  private long laneOf(List<Step> steps, int count) {
    long common = 0;
    for (int i = 0; i < count; i++) {
      Step step = steps.get(i);
      if (!step.mayFollowRun()) {
        long its = round.laneOf(step.group);
        if (its == 0 || (common != 0 && its != common)) {
          return 0;
        }
        common = its;
      }
    }
    return common;
  }

  private void wakeLater() {
    if (!timerArmed) {
      timerArmed = true;
      loop.later(ROUND_NANOS, () -> timerArmed = false);
    }
  }

  /**
   * Adds up to {@code count} steps to the next round. Returns false, and adds nothing, unless the
   * leaders of at least the first two steps can take part in the round.
   */
  boolean add(Pipeline pipeline, int count, long now) {
    List<Step> steps = pipeline.steps;
    int admitted = 0;
    while (admitted < count && admits(steps.get(admitted), now)) {
      admitted++;
    }
    if (admitted < 2) {
      return false;
    }
    long its = laneOf(steps, admitted);
    lane = runs.isEmpty() || its == lane ? its : 0;
    RouteTable routes = cluster.table();
    if (runs.isEmpty()) {
      byName = routes.map().version() >= ClusterVersion.RESERVED_NAMES;
      namesLinks = routes.map().version() >= ClusterVersion.RESERVED_LINKS;
    }
    for (int i = 0; i < admitted; i++) {
      Step step = steps.get(i);
      Request keys = step.keys();
      boolean hasCommands = namesLinks && addCommands(step.group, keys.spec(), keys.args());
      for (cursor.reset(keys.spec(), keys.args()); !step.mayFollowRun() && cursor.next(); ) {
        round.add(step.group, cursor.slot(routes.rules()), access(step, keys.args()), hasCommands);
      }
      bytes += step.bytes();
    }
    pipeline.linger.sent(steps.size());
    runs.add(pipeline.begin(admitted, 1));
    return true;
  }

  /**
   * Adds the commands that may touch linked keys to the reservation request for the group's leader.
   * Returns false for a script, because a script's commands are not known in advance. The leader
   * then reserves no key that has links.
   */
  private boolean addCommands(int group, CommandSpec spec, Args args) {
    if (compound.is(spec)) {
      boolean areKnown = true;
      for (int i = compound.firstCommand(args); i < args.count(); i++) {
        CommandSpec held = compound.command(args, i);
        areKnown &=
            (compound.is(held) || LinkedCommands.mayReach(held))
                ? addCommands(group, held, CompoundCommand.held(args, i))
                : namesItsKeys(held);
      }
      return areKnown;
    } else if (LinkedCommands.mayReach(spec, args)) {
      round.add(group, spec, args);
    }
    return namesItsKeys(spec);
  }

  private static boolean namesItsKeys(CommandSpec spec) {
    return spec.has(Trait.NAMED_KEYS) || !spec.hasKeys();
  }

  private boolean admits(Step step, long now) {
    return step.mayFollowRun() || round.admits(step.group, now);
  }

  private int access(Step step, Args args) {
    int key = cursor.index();
    return byName
        ? KeyHashes.accessByName(
            crc, args.array(), args.offset(key), args.length(key), !step.isRead())
        : KeyHashes.access(crc, args.array(), args.offset(key), args.length(key), !step.isRead());
  }

  /** Asks the leaders for the keys of the runs that were added, unless a round is in flight. */
  void reserve(long now) {
    if (isSent) {
      return;
    }
    if (runs.isEmpty()) {
      round.finish(now);
      return;
    }
    epoch = cluster.table().slotsEpoch();
    if (lane != 0 && round.fitsFrame(lane, bytes)) {
      sendAll(now, run -> run.count);
      runs.forEach(run -> run.isJoint = true);
      round.sendJointly(lane, epoch, now);
      finish(now);
      return;
    }
    if (round.undecidedLane(now) != 0) {
      sendAll(now, _ -> 0);
      finish(now);
      return;
    }
    isSent = true;
    round.send(epoch, now);
    if (round.isAnswered(now)) {
      loop.wake(); // no leader was asked
    }
  }

  /** Sends the runs if their round is answered. */
  void sendIfReserved(long now) {
    if (!isSent || !round.isAnswered(now)) {
      return;
    }
    boolean complete = round.isComplete() && epoch == cluster.table().slotsEpoch();
    sendAll(now, run -> complete ? run.count : reserved(run));
    finish(now);
  }

  /**
   * Adds the first {@code steps} of each run to the links; the other steps return to their
   * pipeline.
   */
  private void sendAll(long now, ToIntFunction<Run> steps) {
    Sent these = new Sent(now);
    these.runs = runs.size();
    sent.add(these);
    for (Run run : runs) {
      run.round = these;
      send(run, steps.applyAsInt(run));
    }
  }

  private void finish(long now) {
    round.finish(now);
    runs.clear();
    bytes = 0;
    isSent = false;
  }

  /** Returns how many steps at the start of the run have all their keys. */
  private int reserved(Run run) {
    List<Step> steps = run.steps();
    for (int i = 0; i < run.count; i++) {
      Step step = steps.get(i);
      if (step.route(cluster.table()) != step.group || !step.isCertain()) {
        return i;
      }
      Request keys = step.keys();
      for (cursor.reset(keys.spec(), keys.args()); !step.mayFollowRun() && cursor.next(); ) {
        int access = access(step, keys.args());
        if (!round.isReserved(step.group, access)) {
          // Leaders at older cluster versions refuse every key that has links without saying why,
          // so any step that may need linked keys is planned.
          if (namesLinks
              ? round.reachesLinks(step.group, access) && step.mayBePlanned()
              : step.mayReach()) {
            step.fallBack();
          }
          return i;
        }
      }
    }
    return run.count;
  }

  private void send(Run run, int count) {
    Pipeline pipeline = run.pipeline;
    run.count = count;
    run.awaited = count + 1;
    pipeline.mayReserve = count > 0;
    begun.clear();
    for (int i = 0; i < count; i++) {
      Step step = pipeline.steps.get(i);
      if (step.mayFollowRun()) {
        run.follows(step);
        continue;
      }
      int flags = CommandCodec.NO_WAIT | (begun.get(step.group) ? CommandCodec.FOLLOWS : 0);
      begun.set(step.group);
      step.send(round.link(step.group), flags, true);
    }
    run.landed();
  }
}
