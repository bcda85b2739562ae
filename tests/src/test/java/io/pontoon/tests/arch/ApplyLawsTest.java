package io.pontoon.tests.arch;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.pontoon.common.config.HostPort;
import io.pontoon.node.replica.MetaStateMachine;
import io.pontoon.node.replica.ReplicaConfig;
import io.pontoon.node.replica.ReplicaHost;
import io.pontoon.node.replica.batch.LongReplies;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import io.pontoon.node.server.KeyspaceStateMachines;
import io.pontoon.node.store.memory.NativeMemory;
import java.util.Set;

/**
 * The effect of a log entry must depend only on the log, so a state machine may not read any
 * node-specific value. The leader writes such values into the log instead, as it does with size
 * limits.
 */
@AnalyzeClasses(
    packages = {"io.pontoon.common", "io.pontoon.node", "io.pontoon.router", "io.pontoon.ops"},
    importOptions = ImportOption.DoNotIncludeTests.class)
class ApplyLawsTest {
  private static final DescribedPredicate<JavaClass> APPLY =
      resideInAnyPackage(
              "io.pontoon.node.replica.machine..",
              "io.pontoon.node.replica.batch..",
              "io.pontoon.node.command..",
              "io.pontoon.node.store..",
              "io.pontoon.node.transaction..",
              "io.pontoon.node.blocked..",
              "io.pontoon.node.message..",
              "io.pontoon.node.migration..",
              "io.pontoon.node.meta..",
              "io.pontoon.common.lua..",
              "io.pontoon.common.script..",
              "io.pontoon.common.rdb..",
              "io.pontoon.common.series..",
              "io.pontoon.common.ring..",
              "io.pontoon.common.topology..")
          .or(belongToAnyOf(MetaStateMachine.class));

  /** The methods that reveal the machine, its heap, its locale or the process's options. */
  private static final String OF_THE_PROCESS =
      "java\\.lang\\.(Runtime\\..*|management\\..*|System\\.(getProperty|getenv|identityHashCode)"
          + "|Integer\\.getInteger|Long\\.getLong|Boolean\\.getBoolean"
          + "|String\\.to(Lower|Upper)Case(?=\\(\\)))\\(.*"
          + "|java\\.(util\\.(Locale|TimeZone)\\.getDefault|time\\.ZoneId\\.systemDefault)\\(.*";

  @ArchTest
  static final ArchRule APPLY_SEES_NO_SETTING_OF_A_NODE =
      noClasses()
          .that(APPLY)
          .should()
          .dependOnClassesThat(
              resideInAPackage("io.pontoon.common.config")
                  .and(not(type(HostPort.class)))
                  .or(belongToAnyOf(ReplicaConfig.class, ReplicaHost.class)));

  @ArchTest
  static final ArchRule APPLY_SEES_NOTHING_OF_ITS_PROCESS =
      noClasses()
          .that(APPLY.or(belongToAnyOf(KeyspaceStateMachines.class)))
          // LongReplies limits only replies to reads, and NativeMemory picks a system call.
          .and()
          .doNotBelongToAnyOf(LongReplies.class, NativeMemory.class)
          .should()
          .accessTargetWhere(
              DescribedPredicate.describe(
                  "it tells of the process",
                  (JavaAccess<?> access) ->
                      access.getTarget().getFullName().matches(OF_THE_PROCESS)));

  /**
   * A state machine may read only three node settings. The two session limits apply only to logs
   * from before cluster version 9. The eviction policy affects only replies that are marked as
   * replica-specific. {@code ApplyDependsOnTheLogTest} confirms that none of them changes the
   * state.
   */
  @ArchTest
  static void oneFactoryMakesStateMachinesAndReadsOnlyTheseSettings(JavaClasses all) {
    assertEquals(
        Set.of("KeyspaceStateMachines", "KeyspaceStateMachine"),
        all.get(KeyspaceStateMachine.class).getConstructorCallsToSelf().stream()
            .map(call -> call.getOriginOwner().getSimpleName())
            .collect(toSet()));
    assertEquals(
        Set.of("get", "SESSION_MAX", "SESSION_EXPIRY", "MEMORY_POLICY"),
        all.get(KeyspaceStateMachines.class).getAccessesFromSelf().stream()
            .filter(access -> access.getTargetOwner().getPackageName().endsWith(".config"))
            .map(JavaAccess::getName)
            .collect(toSet()));
  }
}
