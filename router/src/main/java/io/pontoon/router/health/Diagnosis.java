package io.pontoon.router.health;

import io.pontoon.common.command.option.Standby;
import io.pontoon.router.health.Finding.Severity;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The one function that decides what is wrong with the cluster, and how serious it is. Pure. */
@NullMarked
public final class Diagnosis {
  private Diagnosis() {}

  public static Verdict of(HealthFacts facts) {
    Findings findings = new Findings();
    String serving = "";
    int spare = 0;
    List<String> waiting = facts.nodesWaitingForDisk();
    findings.add(
        Problem.DISK_FULL,
        Severity.CRITICAL,
        waiting,
        "memory and disk of {} are both full, so its replicas wait; free space there, or enlarge"
            + " the disk");
    findings.add(
        Problem.MEMORY_FULL,
        Severity.CRITICAL,
        facts.nodesWaitingForMemory(),
        "the machine or container of {} is full, so its replicas wait; stop other programs, or"
            + " restart it with more memory");
    if (facts.nodes().findAny().isEmpty()) {
      findings.add(
          Problem.CLUSTER_DOWN,
          Severity.OUTAGE,
          "this router cannot reach any node; "
              + (waiting.isEmpty()
                  ? "start or reconnect the nodes"
                  : AvailabilityChecks.freeSpaceOn(waiting)));
    } else {
      AvailabilityChecks availability = new AvailabilityChecks(facts);
      availability.check(findings);
      new ResourceChecks(facts, availability).check(findings);
      serving = availability.serving();
      spare = availability.spareVoters();
    }
    TrafficChecks.check(facts, findings);
    UpkeepChecks.check(facts, findings);
    List<Finding> found = findings.sorted();
    return new Verdict(summary(found, serving, spare) + role(facts), found, facts.lastBackup());
  }

  /** A sentence that follows the summary of a standby. */
  private static String role(HealthFacts facts) {
    Standby standby = facts.standby();
    String lag = Phrases.count(Math.max(0, facts.now() - standby.cutTime() / 1_000), "second");
    return switch (standby.phase()) {
      case NONE, PROMOTED -> "";
      case PROMOTING -> " Its promotion is incomplete; run 'pontoon promote' again.";
      case LOADING -> " It is a standby whose import has not loaded a whole cut.";
      case FOLLOWING -> " It is a standby, " + lag + " behind its source.";
      case PAUSED -> " It is a standby whose import has stopped, " + lag + " behind its source.";
    };
  }

  private static String summary(List<Finding> found, String serving, int spare) {
    if (found.isEmpty()) {
      return serving
          + (spare == 0 ? "; no node" : "; any " + Phrases.count(spare, "node"))
          + " may fail.";
    }
    Finding worst = found.getFirst();
    return worst.severity() == Severity.OUTAGE
        ? worst.sentence()
        : serving + ", but " + worst.clause() + ".";
  }
}
