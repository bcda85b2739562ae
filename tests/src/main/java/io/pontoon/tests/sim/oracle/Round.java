package io.pontoon.tests.sim.oracle;

import io.pontoon.tests.sim.SimWorld;
import io.pontoon.tests.sim.base.SimRandom;
import io.pontoon.tests.sim.oracle.CommandClient.Pace;
import io.pontoon.tests.sim.oracle.Operation.Outcome;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Runs one round: a transaction creates the keys, all clients send conflicting pipelines in a few
 * waves, and a transaction reads the final state.
 */
@NullMarked
final class Round {
  private static final int WAVES_MAX = 3;
  private static final int FINAL_READS_MAX = 4;
  private static final long RETRY_NANOS = 300_000_000;

  private final SimWorld world;
  private final SimRandom random;
  private final OperationSource source;
  private final List<CommandClient> clients;
  private final List<Operation> operations = new ArrayList<>();
  private Runnable whenDone = () -> {};
  private int busy;

  /** All clients must have selected the round's first database. */
  Round(SimWorld world, SimRandom random, OperationSource source, List<CommandClient> clients) {
    this.world = world;
    this.random = random;
    this.source = source;
    this.clients = clients;
  }

  /** The round's operations, in the order of sending. */
  List<Operation> operations() {
    return operations;
  }

  boolean hasUnknownWrite() {
    return operations.stream().anyMatch(each -> each.outcome() == Outcome.UNKNOWN && each.writes());
  }

  void start(Runnable then) {
    whenDone = then;
    int waves = 1 + random.below(WAVES_MAX);
    clients.getFirst().send(List.of(source.setup()), Pace.AT_ONCE, this::sent, () -> wave(waves));
  }

  private void sent(Operation operation) {
    operation.number = operations.size();
    operations.add(operation);
  }

  /**
   * Sends the next wave of pipelines. The first write with an unknown outcome ends the round,
   * because each such write multiplies the serial orders to search.
   */
  private void wave(int left) {
    int room = SerialSearch.STEPS_MAX - FINAL_READS_MAX - operations.size();
    if (left == 0 || hasUnknownWrite() || room < clients.size() * OperationSource.PIPELINE_MAX) {
      readFinalState(FINAL_READS_MAX);
      return;
    }
    long roundTrip = CommandClient.roundTrip(world);
    long spread = random.pick(List.of(roundTrip / 8, roundTrip / 2, 2 * roundTrip));
    busy = clients.size();
    for (CommandClient client : clients) {
      List<Operation> pipeline = source.pipeline();
      Pace pace = random.pick(List.of(Pace.AT_ONCE, Pace.AT_ONCE, Pace.TRICKLE, Pace.SERIAL));
      world.after(
          random.around(spread),
          () -> client.send(pipeline, pace, this::sent, () -> pipelineEnded(left)));
      if (random.chance(0.005) && !world.nemesis().isHealed()) {
        world.after(random.around(2 * roundTrip), client::hangUp);
      }
    }
  }

  private void pipelineEnded(int left) {
    if (--busy == 0) {
      wave(left - 1);
    }
  }

  private void readFinalState(int tries) {
    List<CommandClient> connected = clients.stream().filter(CommandClient::isConnected).toList();
    if (tries == 0 || connected.isEmpty()) {
      whenDone.run();
      return;
    }
    Operation read = source.finalRead();
    read.readsFinalState = true;
    Runnable then =
        () -> {
          if (read.outcome() == Outcome.EXECUTED) {
            whenDone.run();
          } else {
            world.after(RETRY_NANOS, () -> readFinalState(tries - 1));
          }
        };
    random.pick(connected).send(List.of(read), Pace.AT_ONCE, this::sent, then);
  }
}
