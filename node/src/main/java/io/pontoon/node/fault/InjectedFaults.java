package io.pontoon.node.fault;

import io.pontoon.common.env.Clock;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.protocol.FaultReply;
import io.pontoon.common.protocol.FaultRequest;
import io.pontoon.common.protocol.FaultRequest.Action;
import io.pontoon.common.protocol.LinkFault;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The faults that {@code FAULT} has injected at one node. They live in memory only, and expire by
 * the node's own clock. Thread-safe; without a fault, a frame costs one volatile read.
 */
@NullMarked
final class InjectedFaults {
  private static final Logger log = LoggerFactory.getLogger(InjectedFaults.class);
  private static final long MILLI = 1_000_000;

  private record Timed(LinkFault fault, long end) {}

  /**
   * The combined effect of all faults on this node's links, valid until the first fault expires.
   */
  private record Effect(boolean isolated, int delay, int jitter, int drops, long end) {}

  /** Immutable, so that it can be replaced atomically. {@code effect} is null without faults. */
  private record State(
      boolean enabled,
      List<Timed> faults,
      long injected,
      long partitions,
      @Nullable Effect effect) {}

  private final int self;
  private final Clock clock;
  private final Randomness randomness;
  private final AtomicReference<State> state =
      new AtomicReference<>(new State(false, List.of(), 0, 0, null));
  private final LongAdder delayed = new LongAdder();
  private final LongAdder dropped = new LongAdder();

  InjectedFaults(int self, Clock clock, Randomness randomness) {
    this.self = self;
    this.clock = clock;
    this.randomness = randomness;
  }

  FaultReply execute(FaultRequest request) {
    long now = clock.monotonicNanos();
    State after = update(request.action(), request.faults(), now);
    List<LinkFault> active = new ArrayList<>();
    for (Timed each : after.faults) {
      active.add(
          each.fault.withLife(Math.clamp((each.end - now) / MILLI, 0, each.fault.lifeMillis())));
    }
    return new FaultReply(
        request.id(),
        true,
        after.enabled,
        active,
        after.injected,
        after.partitions,
        delayed.sum(),
        dropped.sum());
  }

  /** Applies the action and removes the expired faults. */
  private State update(Action action, List<LinkFault> added, long now) {
    State before;
    State after;
    do {
      before = state.get();
      after = next(before, action, action == Action.INJECT ? added : List.of(), now);
    } while (!state.compareAndSet(before, after));
    if (!before.faults.equals(after.faults)) {
      log.warn(
          "injected faults: {}",
          after.faults.isEmpty() ? "none" : after.faults.stream().map(Timed::fault).toList());
    }
    return after;
  }

  private State next(State before, Action action, List<LinkFault> added, long now) {
    Map<String, Timed> faults = new TreeMap<>();
    if (action != Action.CLEAR && action != Action.DISABLE) {
      before.faults.forEach(each -> faults.put(each.fault.id(), each));
    }
    added.forEach(
        fault -> faults.put(fault.id(), new Timed(fault, now + fault.lifeMillis() * MILLI)));
    List<Timed> active = faults.values().stream().filter(each -> each.end - now > 0).toList();
    boolean enabled =
        switch (action) {
          // The router has checked that injection is enabled, but this node may have restarted
          // since.
          case ENABLE, INJECT -> true;
          case DISABLE -> false;
          case STATUS, CLEAR -> before.enabled;
        };
    long partitions =
        added.stream().filter(fault -> fault.type() == LinkFault.Type.PARTITION).count();
    return new State(
        enabled,
        active,
        before.injected + added.size(),
        before.partitions + partitions,
        active.isEmpty() ? null : combine(active, now));
  }

  private Effect combine(List<Timed> faults, long now) {
    boolean isolated = false;
    int delay = 0;
    int jitter = 0;
    int drops = 0;
    long left = Long.MAX_VALUE;
    for (Timed each : faults) {
      isolated |= each.fault.node() == self;
      delay += each.fault.delayMillis();
      jitter += each.fault.jitterMillis();
      drops += each.fault.dropsPerMillion();
      left = Math.min(left, each.end - now);
    }
    return new Effect(isolated, delay, jitter, drops, now + left);
  }

  private @Nullable Effect effect() {
    Effect known = state.get().effect;
    if (known == null || clock.monotonicNanos() - known.end < 0) {
      return known;
    }
    return update(Action.STATUS, List.of(), clock.monotonicNanos()).effect;
  }

  /** Whether a frame that this node sends now is lost. */
  boolean dropsSent() {
    Effect now = effect();
    return now != null && count(now.isolated);
  }

  /** Whether a frame that this node receives now is lost. */
  boolean dropsReceived() {
    Effect now = effect();
    return now != null && count(now.isolated || random(LinkFault.MILLION) < now.drops);
  }

  private boolean count(boolean lost) {
    if (lost) {
      dropped.increment();
    }
    return lost;
  }

  boolean delays() {
    Effect now = effect();
    return now != null && now.delay + now.jitter > 0;
  }

  /** The monotonic time at which a frame that is received now is due. */
  long nextDue() {
    Effect now = effect();
    delayed.increment();
    return nanos() + (now == null ? 0 : (now.delay + random(now.jitter + 1)) * MILLI);
  }

  long nanos() {
    return clock.monotonicNanos();
  }

  private int random(int bound) {
    return Math.floorMod(randomness.nextLong(), bound);
  }
}
