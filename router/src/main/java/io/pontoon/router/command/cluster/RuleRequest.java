package io.pontoon.router.command.cluster;

import io.pontoon.common.env.Clock;
import io.pontoon.common.ring.PrefixRules;
import io.pontoon.common.topology.ClusterRules;
import io.pontoon.common.topology.RuleChange;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * One {@code LOCALITY ADD} or {@code LOCALITY REMOVE}. The router only asks the meta group and
 * watches the map for the outcome: the change continues if the router dies. Used on one loop.
 */
@NullMarked
final class RuleRequest {
  private static final byte[] OK = {'+', 'O', 'K', '\r', '\n'};

  private static final String UNCONFIRMED =
      "INDETERMINATE the meta group has not confirmed the change; check LOCALITY LIST, or repeat"
          + " the command";

  /**
   * How long a request waits for its outcome: long enough for another client's rule change to
   * finish, followed by this request's change.
   */
  private static final long PATIENCE_NANOS =
      TimeUnit.MILLISECONDS.toNanos(2 * (RuleChange.SURVEY_MILLIS + RuleChange.COPY_MILLIS));

  private final boolean adds;
  private final String pattern;
  private final ClusterClient cluster;
  private final Clock clock;
  private final ReplySink sink;
  private final ClusterRules atStart;
  private final long deadline;

  /**
   * The monotonic time until which the reply waits for all groups to switch to the committed rules.
   */
  private long switchedBy;

  RuleRequest(boolean adds, String pattern, ClusterClient cluster, Clock clock, ReplySink sink) {
    this.adds = adds;
    this.pattern = pattern;
    this.cluster = cluster;
    this.clock = clock;
    this.sink = sink;
    this.atStart = rules();
    this.switchedBy = clock.monotonicNanos() + cluster.deadline();
    this.deadline = clock.monotonicNanos() + PATIENCE_NANOS;
  }

  private ClusterRules rules() {
    return cluster.table().map().rules();
  }

  /**
   * Sends the request to the meta group. The request names the latest rule change that this router
   * knows of, which makes it safe to repeat.
   */
  void send() {
    try {
      (adds ? rules().current() : PrefixRules.NONE).with(pattern);
    } catch (IllegalArgumentException invalid) {
      fail("ERR " + invalid.getMessage());
      return;
    }
    long found = rules().latest();
    cluster
        .admin()
        .askForChange(
            List.of("LOCALITY", adds ? "ADD" : "REMOVE", pattern, Long.toString(found)),
            true,
            result -> {
              if (result.done()) {
                await(found, Long.parseLong(result.text()));
              } else {
                fail(UNCONFIRMED);
              }
            });
  }

  /**
   * Polls the cluster map until it shows the outcome of the request. {@code latest} is the number
   * of the newest rule change that the meta group had when it replied.
   */
  private void await(long found, long latest) {
    ClusterRules rules = rules();
    RuleChange change = rules.change();
    boolean isMade = rules.latest() >= latest && change.isDecided() && isWanted(rules.current());
    switchedBy = isMade ? switchedBy : clock.monotonicNanos() + cluster.deadline();
    if (isMade && (!change.isInProgress() || clock.monotonicNanos() - switchedBy >= 0)) {
      succeed(rules);
    } else if (rules.latest() < latest || change.isInProgress()) {
      cluster.mapIsStale();
      later(() -> await(found, latest));
    } else if (change.number() > found && !change.refusal().isEmpty() && isWanted(change.next())) {
      fail("ERR the rules were not changed: " + change.refusal());
    } else {
      later(this::send); // another client's change came first
    }
  }

  private boolean isWanted(PrefixRules rules) {
    return rules.patterns().contains(pattern) == adds;
  }

  private void succeed(ClusterRules rules) {
    if (!adds && rules.revision() == atStart.revision()) {
      fail("ERR no such prefix rule '" + pattern + "'; see LOCALITY RULES");
    } else {
      sink.onReply(OK, 0, OK.length);
    }
  }

  private void later(Runnable step) {
    if (clock.monotonicNanos() - deadline >= 0) {
      fail(UNCONFIRMED);
    } else {
      cluster.later(step);
    }
  }

  private void fail(String error) {
    sink.onError(Failure.of(error));
  }
}
