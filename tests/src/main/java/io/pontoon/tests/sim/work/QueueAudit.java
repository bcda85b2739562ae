package io.pontoon.tests.sim.work;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.tests.check.queue.Deliveries;
import io.pontoon.tests.check.queue.Deliveries.Violation;
import io.pontoon.tests.check.queue.QueueHistory.Wanted;
import io.pontoon.tests.sim.Nemesis;
import io.pontoon.tests.sim.Plan;
import io.pontoon.tests.sim.SimClient;
import io.pontoon.tests.sim.SimWorld;
import io.pontoon.tests.sim.base.Exchange;
import io.pontoon.tests.sim.base.PendingCommand;
import io.pontoon.tests.sim.base.SimFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Checks the queues of {@link QueueClients} once a world has healed. */
@NullMarked
final class QueueAudit {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;

  /**
   * The time within which workers must be served. A router asks for lost replies every 20 seconds.
   */
  private static final long SERVED_WITHIN = 45 * SECOND;

  /**
   * The time within which groups must drop leftover state. A group gives up on a silent router
   * after a minute, and a new leader may restart that timer.
   */
  private static final long DROPPED_WITHIN = 150 * SECOND;

  private final SimWorld world;
  private final QueueClients queues;
  private final SimClient auditor;
  private final long healed;

  /** The audit must be created as soon as all groups answer again after the faults. */
  QueueAudit(SimWorld world, QueueClients queues) {
    this.world = world;
    this.queues = queues;
    this.healed = world.time();
    this.auditor = queues.producers().getFirst();
  }

  /**
   * Checks that no worker stays blocked past its timeout or on a key with elements, and then
   * disconnects all workers.
   */
  void workersAreServed() {
    eventually(SERVED_WITHIN, () -> busy(queues.producers()));
    List<PendingCommand> pushes = new ArrayList<>();
    for (QueueWorker worker : queues.workers()) {
      Wanted wanted = worker.waitsFor();
      if (wanted != null && auditor.chance().chance(0.5)) {
        pushes.add(queues.push(auditor, auditor.chance().pick(wanted.keys()), 1));
      }
    }
    execute(pushes);
    eventually(SERVED_WITHIN, this::starvedWorker);
    queues.workers().forEach(worker -> worker.client().hangUp());
  }

  /**
   * Checks that nothing is lost, that nothing is kept for clients that have left, and that new
   * elements stay.
   */
  void nothingIsLost() {
    eventually(SERVED_WITHIN, this::deliveries);
    pushToEveryKey();
    eventually(SERVED_WITHIN, this::deliveries);
    // Groups take long to drop a dead router's state, so check that in only a fifth of the worlds
    // in which a router died.
    if (!queues.hasDeadRouter() || auditor.chance().chance(0.2)) {
      eventually(DROPPED_WITHIN, this::leftovers);
      pushToEveryKey();
      eventually(0, this::deliveries);
    }
    auditor.hangUp();
  }

  private void pushToEveryKey() {
    execute(QueueKeys.ALL.stream().map(key -> queues.push(auditor, key, 1)).toList());
  }

  /** Repeats a check, at growing intervals, until it passes; fails the world if it never does. */
  private void eventually(long within, Supplier<Optional<Violation>> check) {
    long deadline = world.time() + within;
    long pause = 20 * MILLI;
    for (Optional<Violation> wrong = check.get(); wrong.isPresent(); wrong = check.get()) {
      if (world.time() >= deadline) {
        throw new SimFailure(wrong.get().kind(), wrong.get().seen());
      }
      if (pause > SECOND) {
        world.nemesis().calm(); // minutes of rebalancing would be too slow to simulate
      }
      world.until(world.time() + pause);
      pause = Math.min(2 * pause, 3 * SECOND);
    }
  }

  private static Optional<Violation> busy(List<SimClient> clients) {
    return clients.stream()
        .filter(client -> !client.isIdle())
        .findFirst()
        .map(client -> new Violation("no answer", "client" + client.number() + " has no reply"));
  }

  private void execute(List<PendingCommand> commands) {
    auditor.ask(commands, () -> {});
    eventually(SERVED_WITHIN, () -> busy(List.of(auditor)));
  }

  private Optional<Violation> starvedWorker() {
    Map<String, List<String>> contents = contents();
    for (QueueWorker worker : queues.workers()) {
      Wanted wanted = worker.waitsFor();
      String name = "client" + worker.client().number();
      if (wanted == null ? !worker.client().isIdle() : wanted.timeout() > 0) {
        return Optional.of(new Violation("no answer", name + " is blocked past its timeout"));
      }
      for (String key : wanted == null ? List.<String>of() : wanted.keys()) {
        List<String> elements = contents.getOrDefault(key, List.of());
        if (!elements.isEmpty()) {
          String seen = name + " waits for " + key + ", which holds " + elements;
          return Optional.of(new Violation("blocked on a key with elements", seen));
        }
      }
    }
    return Optional.empty();
  }

  private Optional<Violation> deliveries() {
    Plan plan = world.plan();
    long deadline = plan.routerConfig().get(RouterConfig.DEADLINE) * MILLI;
    Deliveries.Timing timing =
        new Deliveries.Timing(
            Nemesis.fastestClock(plan.faults()),
            2 * deadline + 2 * SECOND,
            healed,
            plan.nodeConfig().get(NodeConfig.SESSION_EXPIRY) * MILLI);
    Map<String, List<String>> contents = contents();
    queues.recordDeaths();
    return Deliveries.check(queues.history(), contents, timing);
  }

  /**
   * Reports state that groups should have dropped. They drop it only when they apply an entry, so
   * each such group gets a write.
   */
  private Optional<Violation> leftovers() {
    List<KeptWaits.Kept> kept =
        KeptWaits.leftovers(world).stream()
            .filter(each -> world.watch().map().slots().count(each.group()) > 0)
            .toList();
    execute(
        kept.stream()
            .map(KeptWaits.Kept::group)
            .distinct()
            .<PendingCommand>map(group -> new Exchange("PERSIST " + world.keyOf(group), ok -> {}))
            .toList());
    return kept.isEmpty()
        ? Optional.empty()
        : Optional.of(new Violation("waits left behind", kept + " though all clients have left"));
  }

  /** The elements of every key; a stream's pending entries are listed apart from the others. */
  private Map<String, List<String>> contents() {
    Map<String, String> reads = new TreeMap<>();
    for (String key : QueueKeys.ALL) {
      if (QueueKeys.STREAMS.contains(key)) {
        reads.put(key, "XRANGE " + key + " - +");
      } else {
        reads.put(
            key, (QueueKeys.SORTED_SETS.contains(key) ? "Z" : "L") + "RANGE " + key + " 0 -1");
      }
      if (queues.hasGroup(key)) {
        reads.put(QueueKeys.pending(key), "XREADGROUP GROUP g c STREAMS " + key + " 0");
      }
    }
    Map<String, List<String>> contents = new TreeMap<>();
    eventually(SERVED_WITHIN, () -> read(reads, contents));
    for (String stream : QueueKeys.STREAMS) {
      List<String> pending = contents.getOrDefault(QueueKeys.pending(stream), List.of());
      contents.computeIfPresent(
          stream, (key, all) -> all.stream().filter(each -> !pending.contains(each)).toList());
    }
    return contents;
  }

  private Optional<Violation> read(Map<String, String> reads, Map<String, List<String>> contents) {
    List<PendingCommand> commands = new ArrayList<>();
    contents.clear();
    reads.forEach((key, line) ->
        commands.add(
            new Exchange(
                line,
                reply -> {
                  if (!reply.isError()) {
                    contents.put(key, QueueKeys.elements(reply));
                  }
                })));
    execute(commands);
    return contents.size() == reads.size()
        ? Optional.empty()
        : Optional.of(new Violation("no answer", "the queues cannot be read"));
  }
}
