package io.pontoon.router.pipeline;

import static io.pontoon.router.pipeline.StepTrait.CERTAIN;
import static io.pontoon.router.pipeline.StepTrait.ENDS_RUN;
import static io.pontoon.router.pipeline.StepTrait.FOLLOWS_RUN;
import static io.pontoon.router.pipeline.StepTrait.JOINS_PLAN;
import static io.pontoon.router.pipeline.StepTrait.JOINS_TRANSACTION;
import static io.pontoon.router.pipeline.StepTrait.PLAIN;
import static io.pontoon.router.pipeline.StepTrait.REACHES_LINKS;
import static io.pontoon.router.pipeline.StepTrait.READ;
import static io.pontoon.router.pipeline.StepTrait.SLICED;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The table of runs. A step is written as its kind and its group, where "s" stands for several
 * groups, "p" for a plan and "a" for the step's handler. "*3" repeats it.
 */
final class RunPlanTest {
  private static final Map<String, List<StepTrait>> KINDS =
      Map.of(
          "get", List.of(PLAIN, CERTAIN, JOINS_TRANSACTION, JOINS_PLAN, READ),
          "set", List.of(PLAIN, CERTAIN, JOINS_TRANSACTION, JOINS_PLAN),
          "sliced", List.of(PLAIN, CERTAIN, JOINS_TRANSACTION, JOINS_PLAN, READ, SLICED),
          "linked", List.of(PLAIN, CERTAIN, JOINS_PLAN, REACHES_LINKS),
          "publish", List.of(PLAIN, CERTAIN, FOLLOWS_RUN),
          "script", List.of(),
          "plainscript", List.of(CERTAIN),
          "readscript", List.of(ENDS_RUN));

  private static final Map<String, Integer> GROUPS =
      Map.of("1", 1, "2", 2, "s", Step.SEVERAL, "p", Step.PLANNED, "a", Step.ALONE);

  private static RunPlan routed(String steps) {
    RunPlan plan = new RunPlan();
    for (String step : steps.split(" ", -1)) {
      String[] fields = step.split("[:*]", -1);
      StepTraits traits = new StepTraits(0);
      for (StepTrait trait : KINDS.get(fields[0])) {
        traits = traits.with(trait, true);
      }
      for (int i = 0; i < (fields.length > 2 ? Integer.parseInt(fields[2]) : 1); i++) {
        if (!plan.fits(GROUPS.get(fields[1]), traits)) {
          return plan;
        }
        plan.add(GROUPS.get(fields[1]), traits);
      }
    }
    return plan;
  }

  private static String chosen(String steps, boolean shortReplies, boolean mayReserve) {
    RunPlan plan = routed(steps);
    plan.choose(shortReplies, mayReserve);
    return plan.kind + " " + plan.count;
  }

  @ParameterizedTest
  @CsvSource({
    // Columns: steps, their run, the run with long replies, the run after a failed reservation
    "set:1,                       ALONE 1,       ALONE 1,    ALONE 1",
    "script:1,                    GROUP 1,       GROUP 1,    GROUP 1",
    "set:a set:1,                 ALONE 1,       ALONE 1,    ALONE 1",
    "set:1 set:1 set:a,           GROUP 2,       GROUP 2,    GROUP 2",
    "get:1 get:2 get:s,           READS 3,       READS 3,    READS 3",
    "get:1 get:1 set:1,           GROUP 3,       READS 2,    GROUP 3",
    "get:1*65 set:1,              READS 65,      READS 65,   READS 65",
    "set:1 get:1*40,              GROUP 33,      GROUP 33,   GROUP 33",
    "set:1 set:1 sliced:1,        GROUP 2,       GROUP 2,    GROUP 2",
    "set:1 set:2 get:1,           RESERVED 3,    RESERVED 3, ALONE 1",
    "set:1 plainscript:2,         RESERVED 2,    RESERVED 2, ALONE 1",
    "set:1 script:1 set:2,        GROUP 2,       GROUP 2,    GROUP 2",
    "set:1 readscript:1 set:1,    GROUP 2,       GROUP 2,    GROUP 2",
    "set:1 publish:2 set:1,       GROUP 3,       GROUP 3,    GROUP 3",
    "set:1 publish:2 script:1,    GROUP 2,       GROUP 2,    GROUP 2",
    "set:1 set:s get:2,           TRANSACTION 3, ALONE 1,    TRANSACTION 3",
    "set:s set:1*40,              TRANSACTION 33, ALONE 1,   TRANSACTION 33",
    "set:s*300,                   TRANSACTION 256, ALONE 1,  TRANSACTION 256",
    "set:s script:1,              ALONE 1,       ALONE 1,    ALONE 1",
    "linked:p set:1,              PLANNED 1,     PLANNED 1,  PLANNED 1",
    "linked:p set:1 linked:2 script:1, PLANNED 3, PLANNED 3, PLANNED 3",
    "set:1 set:1 linked:p,        GROUP 2,       GROUP 2,    GROUP 2"
  })
  void aNewRun(String steps, String usual, String longReplies, String unreserved) {
    assertEquals(usual, chosen(steps, true, true));
    assertEquals(longReplies, chosen(steps, false, true));
    assertEquals(unreserved, chosen(steps, true, false));
  }

  @ParameterizedTest
  @CsvSource({
    // Columns: steps, and how many join a run of reads, one for group 1, and a reserved one
    "get:1,                 1, 1, 1",
    "get:1 get:2,           2, 1, 2",
    "get:1 set:1,           0, 2, 2",
    "get:1*65 set:1,        65, 0, 0",
    "set:1 set:2,           0, 1, 2",
    "set:2 set:1,           0, 0, 2",
    "script:1 set:1,        0, 2, 0",
    "set:1 publish:2,       0, 1, 2",
    "set:s set:1,           0, 0, 0",
    "sliced:1 set:1,        1, 0, 0",
    "linked:p,              0, 0, 0",
    "set:a,                 0, 0, 0"
  })
  void aRunInFlight(String steps, int reads, int group, int reserved) {
    assertEquals(reads, routed(steps).continuing(RunPlan.Kind.READS, 1, true, true));
    assertEquals(group, routed(steps).continuing(RunPlan.Kind.GROUP, 1, true, true));
    assertEquals(reserved, routed(steps).continuing(RunPlan.Kind.RESERVED, 1, true, true));
    assertEquals(0, routed(steps).continuing(RunPlan.Kind.TRANSACTION, 1, true, true));
  }

  @ParameterizedTest
  @CsvSource({"get:1 get:1, 0", "get:1 set:1, 2"})
  void lateInARoundReadsJoinOnlyWithAWrite(String steps, int count) {
    assertEquals(count, routed(steps).continuing(RunPlan.Kind.GROUP, 1, true, false));
  }

  @ParameterizedTest
  @CsvSource({
    "set:1, RESERVED",
    "set:1 get:1, RESERVED",
    "get:1, ALONE",
    "get:1 get:2, READS",
    "set:1 script:1, GROUP",
    "publish:1, ALONE",
    "set:s, ALONE"
  })
  void aConnectionThatCrossesGroups(String steps, RunPlan.Kind kind) {
    RunPlan plan = routed(steps);
    plan.choose(true, true);
    plan.preferReserved();
    assertEquals(kind, plan.kind);
  }
}
