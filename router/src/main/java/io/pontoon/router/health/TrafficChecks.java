package io.pontoon.router.health;

import static io.pontoon.router.health.Finding.Severity.CRITICAL;
import static io.pontoon.router.health.Finding.Severity.WARNING;
import static io.pontoon.router.health.Phrases.count;

import io.pontoon.common.protocol.RouterVitals;
import io.pontoon.common.protocol.RouterVitals.Traffic;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Finds problems that the clients of all routers have recently experienced. None of them is an
 * outage, because the cause may have ended; a cause that lasts has its own finding.
 */
@NullMarked
final class TrafficChecks {
  /** The minimum number of failed or slow commands for a finding, whatever their share. */
  private static final int COMMANDS_MIN = 5;

  private static final String RECENTLY = " in the last " + RouterVitals.WINDOW_SECONDS + " seconds";

  private TrafficChecks() {}

  static void check(HealthFacts facts, Findings findings) {
    List<RouterVitals> routers = facts.routers();
    Traffic all = routers.stream().map(RouterVitals::traffic).reduce(Traffic.NONE, Traffic::plus);
    checkErrors(all, findings);
    checkSpeed(all, findings);
    if (all.clientsRefused() > 0) {
      findings.add(
          Problem.CLIENTS_REFUSED,
          WARNING,
          "routers have refused "
              + count(all.clientsRefused(), "connection")
              + RECENTLY
              + "; raise maxclients, or add a router");
    }
    long logins = routers.stream().mapToLong(RouterVitals::loginsRefused).sum();
    if (logins > Thresholds.LOGINS_REFUSED) {
      findings.add(
          Problem.LOGINS_REFUSED,
          WARNING,
          logins + " logins have failed in the last 5 minutes; ACL LOG shows the clients");
    }
  }

  private static void checkErrors(Traffic all, Findings findings) {
    if (all.outOfMemory() > 0) {
      findings.add(
          Problem.MEMORY_FULL,
          CRITICAL,
          count(all.outOfMemory(), "command")
              + " got OOM"
              + RECENTLY
              + "; the error names the limit");
    }
    if (all.indeterminate() > 0) {
      findings.add(
          Problem.WRITES_UNKNOWN,
          all.indeterminate() > Thresholds.INDETERMINATE_RATIO * all.commands()
              ? CRITICAL
              : WARNING,
          count(all.indeterminate(), "write") + " timed out with an unknown outcome" + RECENTLY);
    }
    if (exceeds(all.failed(), Thresholds.FAILURE_RATIO, all)) {
      findings.add(
          Problem.FAILURES,
          CRITICAL,
          share(all.failed(), all)
              + " failed with server-side errors"
              + RECENTLY
              + "; INFO errorstats counts them");
    }
  }

  private static void checkSpeed(Traffic all, Findings findings) {
    if (exceeds(all.slow(), Thresholds.SLOW_RATIO, all)) {
      findings.add(
          Problem.SLOW,
          WARNING,
          share(all.slow(), all) + " took more than " + Traffic.SLOW_MILLIS + " ms" + RECENTLY);
    }
    if (exceeds(all.crossGroup(), Thresholds.CROSS_GROUP_RATIO, all)
        && all.crossGroup() > Thresholds.CROSS_GROUP_PER_SECOND * RouterVitals.WINDOW_SECONDS) {
      findings.add(
          Problem.CROSS_GROUP_COMMANDS,
          WARNING,
          share(all.crossGroup(), all)
              + " spanned groups"
              + RECENTLY
              + "; add a prefix rule (LOCALITY SUGGESTIONS) or a hash tag");
    }
  }

  private static boolean exceeds(long commands, double ratio, Traffic all) {
    return commands >= COMMANDS_MIN && commands > ratio * all.commands();
  }

  private static String share(long commands, Traffic all) {
    return commands + " of " + Math.max(commands, all.commands()) + " commands";
  }
}
