package io.pontoon.tests.sim;

import io.pontoon.common.config.RouterConfig;
import io.pontoon.node.replica.batch.Allowance;
import io.pontoon.node.replica.batch.LogPayload;
import io.pontoon.tests.sim.base.PendingCommand;
import io.pontoon.tests.sim.base.Reply;
import io.pontoon.tests.sim.base.SimFailure;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Checks that moving slots, replicas and leaders causes no client error once the cluster has
 * started. A client that locks all keys can make other commands time out regardless of moves.
 * Commands that overlap such a lock are therefore checked only for errors that mention placement.
 */
@NullMarked
final class PlacementErrors {
  private static final long MILLI = 1_000_000;
  private static final long STARTED_NANOS = 2_000 * MILLI;
  private static final Pattern ANY_REFUSAL =
      Pattern.compile("\\b(CLUSTERDOWN|INDETERMINATE|BUSY|OOM|MOVED|ASK|TRYAGAIN|Timeout) ");
  private static final Pattern PLACEMENT_ERROR =
      Pattern.compile("\\b(CLUSTERDOWN .*: a slot|OOM|MOVED|ASK) ");
  private static final Pattern LOCKS_ALL_KEYS =
      Pattern.compile("(?i)swapdb|flushdb|flushall|dbsize");
  private static final Pattern RUNS_SCRIPT = Pattern.compile("(?i)eval|fcall");
  private static final String NO_ROOM_TO_WAIT = "BUSY too many commands wait for transactions";

  private final SimWorld world;
  private final boolean applies;

  /** The clients that have a command in flight that locks all keys, alone or in a transaction. */
  private final Set<SimClient> locking = new HashSet<>();

  private final LogPayload.Reader reader = new LogPayload.Reader();

  private long lockedUntil = -1;

  /** When a replica last appended an entry while its node's buffer budget was used up. */
  private long buffersFullAt = -1;

  PlacementErrors(SimWorld world) {
    this.world = world;
    this.applies = world.plan().isPlacementOnly();
    if (applies) {
      world.watch().onCommands((_, payload) -> readAllowance(payload));
    }
  }

  private void readAllowance(byte[] payload) {
    reader.reset(payload);
    while (reader.next()) {
      if (reader.kind() == LogPayload.ALLOWANCE
          && Allowance.read(reader.content()).heapBytes() < Long.MAX_VALUE) {
        buffersFullAt = world.now();
      }
    }
  }

  boolean applies() {
    return applies;
  }

  /** Whether a command that is sent now must not get any error. */
  boolean isStrict() {
    return applies && world.now() > STARTED_NANOS && !wasLockedSince(world.now());
  }

  private boolean wasLockedSince(long time) {
    return !locking.isEmpty() || lockedUntil >= time;
  }

  void sent(SimClient client, PendingCommand command) {
    if (applies && locksAllKeys(command.words())) {
      locking.add(client);
    }
  }

  private static boolean locksAllKeys(String[] words) {
    if (RUNS_SCRIPT.matcher(words[0]).lookingAt()) {
      return Stream.of(words).anyMatch(word -> LOCKS_ALL_KEYS.matcher(word).find());
    }
    return LOCKS_ALL_KEYS.matcher(words[0]).matches()
        || (words[0].equals("BACKUP") && words[1].equals("BEGIN"));
  }

  /**
   * Records that the client has no command in flight. An abandoned command may still run for two
   * deadlines.
   */
  void idle(SimClient client, boolean hasAbandoned) {
    if (applies && locking.remove(client)) {
      long deadline = world.plan().routerConfig().get(RouterConfig.DEADLINE) * MILLI;
      lockedUntil = Math.max(lockedUntil, world.now() + (hasAbandoned ? 2 * deadline : 0));
    }
  }

  /** Checks a router's reply to a command. */
  void check(SimClient client, PendingCommand command, Reply reply) {
    if (applies
        && reply.isError()
        && world.now() > STARTED_NANOS
        && !(buffersFullAt >= command.sentAt() && reply.text().contains(NO_ROOM_TO_WAIT))
        && (wasLockedSince(command.sentAt()) ? PLACEMENT_ERROR : ANY_REFUSAL)
            .matcher(reply.text())
            .find()) {
      throw new SimFailure(
          "an error from placement",
          "client" + client.number() + " got " + reply + " to " + command);
    }
  }
}
