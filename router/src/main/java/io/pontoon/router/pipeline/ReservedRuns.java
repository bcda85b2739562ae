package io.pontoon.router.pipeline;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.command.KeyHashes;
import io.pontoon.common.command.Trait;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.link.LinkedCommands;
import io.pontoon.common.metrics.RoundTime;
import io.pontoon.common.resp.Args;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.ReserveRound;
import io.pontoon.router.cluster.ReserveRounds;
import io.pontoon.router.cluster.group.GroupLink;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.request.Request;
import io.pontoon.router.request.RouterLoop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The runs of one loop that write to several groups. A run's keys are reserved at all leaders
 * before any of its commands is sent. So once a later write of the run is visible, any command on
 * the key of an earlier write waits for that earlier write. A run is cut before the first step
 * whose keys were not reserved. The runs of many connections share one {@link ReserveRound}. While
 * replication is slow, several rounds overlap, and each may carry a further part of a run.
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
  private final ReserveRounds rounds;
  private final CompoundCommand compound = new CompoundCommand(CommandTable.standard());
  private final KeyCursor cursor = new KeyCursor();
  private final CRC32C crc = new CRC32C();

  /** The groups that have received a step of the run that is being sent. */
  private final BitSet begun = new BitSet();

  /** Null unless a round is being collected, which lasts for one tick. */
  private @Nullable Round next;

  /** The rounds that await their leaders' answers, oldest first. */
  private final ArrayDeque<Round> asked = new ArrayDeque<>();

  /** The time between two rounds that overlap; 0 unless the latest round was a slow one. */
  private long spacing;

  private long begunAt;

  /**
   * Whether a run is waiting because it cannot join the lane of the joint rounds in flight. The run
   * waits until that lane has accepted or refused those rounds.
   */
  private boolean isDraining;

  /** The rounds whose commands have been sent, oldest first. */
  private final ArrayDeque<Sent> sent = new ArrayDeque<>();

  private long wakeAt;

  /** A round whose commands have been sent. */
  static final class Sent {
    final long at;

    /** How many steps of this round have no result. */
    int steps;

    Sent(long at) {
      this.at = at;
    }
  }

  /** So many consecutive steps of a run, which follow those of its earlier parts. */
  private record Part(Run run, int steps) {}

  /** A round whose commands have not been sent. */
  private static final class Round {
    final ReserveRound keys;
    final List<Part> parts = new ArrayList<>();
    final long epoch;

    /** The cluster version, which decides how keys are named. */
    final int version;

    int bytes;

    /** The lane that leads all groups of the parts; 0 if the round cannot be joint. */
    long lane;

    Round(ReserveRound keys, RouteTable routes) {
      this.keys = keys;
      this.epoch = routes.slotsEpoch();
      this.version = routes.map().version();
    }

    boolean namesLinks() {
      return version >= ClusterVersion.RESERVED_LINKS;
    }
  }

  ReservedRuns(RouterLoop loop) {
    this.loop = loop;
    this.cluster = loop.clusterClient();
    this.rounds = cluster.reserveRounds();
    this.wakeAt = loop.now();
  }

  /** Whether the next round takes another run. */
  boolean hasRoom(long now) {
    isDraining = isDraining && rounds.undecidedLane(now) != 0;
    if (next != null && next.bytes > Math.min(BYTES_MAX, cluster.batchSize().bytes(now) / 2)) {
      loop.wake();
      return false;
    } else if (!asked.isEmpty() && (spacing == 0 || hasOneLane() || !mayOverlap())) {
      return false; // With one lane, joint rounds can resume only after these have been sent.
    }
    sent.removeIf(each -> each.steps == 0 || now - each.at >= ROUND_NANOS);
    boolean isBusy = !asked.isEmpty() || sent.size() >= ROUNDS_MAX;
    if (isDraining || (isBusy && spacing == 0)) {
      wakeIn(ROUND_NANOS, now);
      return false;
    } else if (isBusy && now - begunAt < spacing) {
      wakeIn(begunAt + spacing - now, now);
      return false;
    }
    return true;
  }

  private boolean mayOverlap() {
    return asked.size() < RoundTime.PARTS
        && cluster.table().map().version() >= ClusterVersion.CONTINUED_RUNS;
  }

  /** Whether one lane is meant to lead all groups. */
  boolean hasOneLane() {
    return rounds.hasOneLane(cluster.table());
  }

  /**
   * Whether the round has room for these steps. While a lane has yet to accept or refuse a joint
   * round, only steps for that lane are admitted. If the lane refused the joint round, later
   * batches for the same groups would follow a gap in the sequence numbers.
   */
  boolean hasRoom(List<Step> steps, boolean mayBeJoint, long now) {
    if (!hasRoom(now)) {
      return false;
    }
    long undecided = rounds.undecidedLane(now);
    isDraining = undecided != 0 && (!mayBeJoint || laneOf(steps) != undecided);
    if (isDraining) {
      wakeIn(ROUND_NANOS, now);
    }
    return !isDraining;
  }

  private long laneOf(List<Step> steps) {
    long common = 0;
    for (Step step : steps) {
      if (!step.is(StepTrait.FOLLOWS_RUN)) {
        long its = rounds.laneOf(step.group);
        if (its == 0 || (common != 0 && its != common)) {
          return 0;
        }
        common = its;
      }
    }
    return common;
  }

  private void wakeIn(long nanos, long now) {
    if (wakeAt - now <= 0 || wakeAt - now > nanos) {
      wakeAt = now + nanos;
      loop.later(nanos, () -> {});
    }
  }

  private Round next() {
    if (next == null) {
      next = new Round(rounds.begin(), cluster.table());
    }
    return next;
  }

  /** Returns for how many of the first steps the leaders can take part in the next round. */
  int admitted(List<Step> steps, long now) {
    ReserveRound round = next().keys;
    int admitted = 0;
    for (Step step : steps) {
      if (!step.is(StepTrait.FOLLOWS_RUN) && !round.admits(step.group, now)) {
        break;
      }
      admitted++;
    }
    return admitted;
  }

  /** Adds the last {@code count} steps of a run to the next round; they were {@link #admitted}. */
  void add(Run run, int count, boolean mayBeJoint) {
    Round round = next();
    List<Step> steps = run.steps().subList(run.count - count, run.count);
    long its = mayBeJoint ? laneOf(steps) : 0;
    round.lane = round.parts.isEmpty() || its == round.lane ? its : 0;
    RouteTable routes = cluster.table();
    for (Step step : steps) {
      Request keys = step.keys();
      boolean follows = step.is(StepTrait.FOLLOWS_RUN);
      boolean isLaterPush =
          round.version >= ClusterVersion.ORDERED_PUSHES
              && !follows
              && mayPush(keys.spec(), keys.args())
              && run.addPush(step.group);
      boolean hasCommands = round.namesLinks() && addCommands(step.group, keys.spec(), keys.args());
      for (cursor.reset(keys.spec(), keys.args()); !follows && cursor.next(); ) {
        int access = access(round, step, keys.args());
        round.keys.add(step.group, cursor.slot(routes.rules()), access, hasCommands);
        if (isLaterPush) {
          round.keys.markLaterPush(step.group);
        }
      }
      cursor.forget();
      round.bytes += step.bytes();
    }
    round.bytes +=
        run.part == 0 ? 0 : OpenEnd.MARKER_BYTES * Math.min(count, routes.groups().length);
    round.parts.add(new Part(run, count));
    run.unsent += count;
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
      next().keys.add(group, spec, args);
    }
    return namesItsKeys(spec);
  }

  /** Whether the command may add elements to a list or sorted set. */
  private boolean mayPush(CommandSpec spec, Args args) {
    if (compound.is(spec)) {
      return IntStream.range(compound.firstCommand(args), args.count())
          .anyMatch(i -> mayPush(compound.command(args, i), CompoundCommand.held(args, i)));
    }
    return switch (spec.group()) {
      case "list", "sorted-set", "geo" -> spec.denyOom();
      case "generic" ->
          spec.denyOom() || spec.across().renames() || spec.has(Trait.TO_OTHER_DATABASE);
      default -> spec.isInternal() && spec.isWrite();
    };
  }

  private static boolean namesItsKeys(CommandSpec spec) {
    return spec.has(Trait.NAMED_KEYS) || !spec.hasKeys();
  }

  private int access(Round round, Step step, Args args) {
    int key = cursor.index();
    boolean writes = !step.is(StepTrait.READ);
    return round.version >= ClusterVersion.RESERVED_NAMES
        ? KeyHashes.accessByName(crc, args.array(), args.offset(key), args.length(key), writes)
        : KeyHashes.access(crc, args.array(), args.offset(key), args.length(key), writes);
  }

  /** Asks the leaders for the keys of the runs that were added in this tick. */
  void reserve(long now) {
    Round round = next;
    next = null;
    if (round == null) {
      return;
    } else if (round.parts.isEmpty()) {
      round.keys.finish(now);
      return;
    }
    begunAt = now;
    OpenEnd end = round.parts.getFirst().run.end;
    spacing = end == null ? 0 : end.round.spacingNanos();
    if (round.lane != 0 && asked.isEmpty() && round.keys.fitsFrame(round.lane, round.bytes)) {
      round.parts.forEach(part -> part.run.isJoint = true);
      sendAll(round, now, List::size);
      round.keys.sendJointly(round.lane, round.epoch, now);
      round.keys.finish(now);
    } else if (rounds.undecidedLane(now) != 0) {
      sendAll(round, now, _ -> 0);
      round.keys.finish(now);
    } else {
      asked.add(round);
      round.keys.send(round.epoch, now);
      if (round.keys.isAnswered(now)) {
        loop.wake(); // no leader was asked
      }
    }
  }

  /** Sends the runs of the rounds that are answered, in their order. */
  void sendIfReserved(long now) {
    while (!asked.isEmpty() && asked.getFirst().keys.isAnswered(now)) {
      Round round = asked.removeFirst();
      round.keys.checkOrder();
      boolean complete = round.keys.isComplete() && round.epoch == cluster.table().slotsEpoch();
      sendAll(round, now, steps -> complete ? steps.size() : reserved(round, steps));
      round.keys.finish(now);
    }
  }

  /** Adds the first {@code count} steps of each part to the links. */
  private void sendAll(Round round, long now, ToIntFunction<List<Step>> count) {
    Sent these = new Sent(now);
    sent.add(these);
    for (Part part : round.parts) {
      Run run = part.run;
      if (run.unsent > 0) {
        int from = run.count - run.unsent;
        List<Step> steps = run.steps().subList(from, from + part.steps);
        boolean mayFollow = !run.isClosed && (run.end == null || run.end.isHealthy());
        send(round, run, steps, mayFollow ? count.applyAsInt(steps) : 0, these);
      }
      run.landed();
    }
  }

  /** Returns how many of the first steps have all their keys. */
  private int reserved(Round round, List<Step> steps) {
    for (int i = 0; i < steps.size(); i++) {
      Step step = steps.get(i);
      int group = step.group;
      step.target(cluster.table());
      if (step.group != group || !step.is(StepTrait.CERTAIN)) {
        return i;
      }
      Request keys = step.keys();
      boolean follows = step.is(StepTrait.FOLLOWS_RUN);
      for (cursor.reset(keys.spec(), keys.args()); !follows && cursor.next(); ) {
        int access = access(round, step, keys.args());
        if (!round.keys.isReserved(group, access)) {
          // Leaders at older cluster versions refuse every key that has links without saying why,
          // so any step that may need linked keys is planned.
          if (round.namesLinks()
              ? round.keys.reachesLinks(group, access) && step.is(StepTrait.JOINS_PLAN)
              : step.is(StepTrait.REACHES_LINKS)) {
            step.fallBack();
          }
          cursor.forget();
          return i;
        }
      }
      cursor.forget();
    }
    return steps.size();
  }

  /** Sends the first {@code count} steps. If others remain, the run ends before them. */
  private void send(Round round, Run run, List<Step> part, int count, Sent these) {
    Step[] steps = part.subList(0, count).toArray(new Step[0]);
    run.pipeline.mayReserve &= count > 0 || run.unsent < run.count;
    run.unsent -= count;
    run.awaited += count;
    if (count < part.size()) {
      run.count -= run.unsent;
      run.unsent = 0;
      run.close();
    }
    begun.clear();
    for (Step step : steps) {
      if (step.is(StepTrait.FOLLOWS_RUN)) {
        run.follows(step);
        continue;
      }
      GroupLink link = round.keys.link(step.group);
      boolean follows =
          begun.get(step.group) || (run.end != null && run.end.addMarker(link, true, these.at));
      begun.set(step.group);
      step.round = these;
      these.steps++;
      step.send(link, CommandCodec.NO_WAIT | (follows ? CommandCodec.FOLLOWS : 0), true);
      run.sent(step, link);
    }
  }
}
