package io.pontoon.tests.arch;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.targetOwner;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.name;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMethods;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.syntax.elements.GivenClassesConjunction;
import io.pontoon.common.command.CommandSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Which package may see which, and what each may touch. A rule that holds for several packages is
 * checked for each by itself, and a rule without a class to check fails: after a package is renamed
 * or deleted, the rules that named it say so.
 */
@AnalyzeClasses(
    packages = {"io.pontoon.common", "io.pontoon.node", "io.pontoon.router", "io.pontoon.ops"},
    importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("integration")
class LawsTest {
  private static final String[] PURE = {
    "io.pontoon.node.raft..",
    "io.pontoon.node.migration..",
    "io.pontoon.node.transaction..",
    "io.pontoon.node.store..",
    "io.pontoon.node.command..",
    "io.pontoon.node.blocked..",
    "io.pontoon.node.meta..",
    "io.pontoon.node.message..",
    "io.pontoon.common.message..",
    "io.pontoon.node.placement..",
    "io.pontoon.node.search..",
    "io.pontoon.common.search.query..",
    "io.pontoon.common.search.result..",
    "io.pontoon.common.search.text..",
    "io.pontoon.common.series..",
    "io.pontoon.common.link..",
    "io.pontoon.common.acl..",
    "io.pontoon.common.codec..",
    "io.pontoon.common.lua..",
    "io.pontoon.common.script..",
    "io.pontoon.common.rdb..",
    "io.pontoon.common.ring..",
    "io.pontoon.common.topology.."
  };

  /**
   * A misspelt package in a list of what is forbidden, or excepted, would forbid or except nothing.
   */
  @ArchTest
  static void everyPackageNamedInThisFileExists(JavaClasses all) throws IOException {
    Path file = Sources.root().resolve("tests/src/test/java/io/pontoon/tests/arch/LawsTest.java");
    List<String> named =
        Pattern.compile("\"(io\\.pontoon\\.[a-z.]+\\.\\.)\"")
            .matcher(Sources.read(file))
            .results()
            .map(found -> found.group(1))
            .distinct()
            .toList();
    assertTrue(named.containsAll(List.of(PURE)), "packages are not found in this file: " + named);
    assertEquals(
        List.of(),
        named.stream().filter(name -> all.that(resideInAPackage(name)).isEmpty()).toList(),
        "packages without a class");
  }

  /**
   * Each package counts by itself, so a package and its sub-package may not form a cycle either.
   */
  @ArchTest
  static final ArchRule PACKAGES_HAVE_NO_CYCLES =
      slices().matching("io.pontoon.(**)").should().beFreeOfCycles();

  @ArchTest
  static void pureRoomsTouchNothingOutside(JavaClasses all) {
    eachPure(
        all,
        room ->
            room.should()
                .dependOnClassesThat(
                    resideInAnyPackage(
                            "java.io..",
                            "java.nio.file..",
                            "java.nio.channels..",
                            "java.net..",
                            "java.util.concurrent..",
                            "java.util.random..",
                            "io.netty..",
                            "org.slf4j..")
                        // Protostuff's schemas are declared to throw it; by itself it does nothing.
                        .and(not(type(IOException.class))))
                .because("the core is pure: values in, values out (law 1)"));
  }

  @ArchTest
  static void pureRoomsKnowNoClockAndNoChance(JavaClasses all) {
    eachPure(
        all,
        room ->
            room.should()
                .dependOnClassesThat(
                    type(java.time.Clock.class)
                        .or(type(java.util.Random.class))
                        .or(type(io.pontoon.common.env.Clock.class))
                        .or(type(io.pontoon.common.env.Randomness.class)))
                .because("time and chance come in as values, so that replicas agree (law 5)"));
  }

  @ArchTest
  static void pureRoomsIterateInOneOrder(JavaClasses all) {
    eachPure(
        all,
        room ->
            room.and()
                // It asks whether it has seen a string, and never iterates.
                .doNotBelongToAnyOf(io.pontoon.common.lua.vm.Census.class)
                .should()
                .dependOnClassesThat(
                    type(java.util.HashMap.class)
                        .or(type(java.util.HashSet.class))
                        .or(type(java.util.IdentityHashMap.class)))
                .because("an order that rests on hashes differs between replicas (law 5)"));
  }

  @ArchTest
  static final ArchRule ONLY_ENV_READS_CLOCKS =
      noClasses()
          .that(resideOutsideOfPackages("io.pontoon.common.env.."))
          .should()
          .callMethod(System.class, "nanoTime")
          .orShould()
          .callMethod(System.class, "currentTimeMillis")
          .orShould()
          .callMethod(java.time.Instant.class, "now")
          .orShould()
          .callMethod(java.time.Clock.class, "systemUTC")
          .because("all the world comes through ports, so that the simulator can stand in (law 8)");

  @ArchTest
  static final ArchRule LOCKS_ONLY_IN_LANE_AND_WAL =
      noClasses()
          .that(
              resideOutsideOfPackages(
                  "io.pontoon.node.lane..", "io.pontoon.node.tier..", "io.pontoon.node.wal.."))
          .should()
          .dependOnClassesThat(
              resideInAnyPackage("java.util.concurrent.locks..")
                  .and(not(type(java.util.concurrent.locks.LockSupport.class))))
          .because("each shard has one owner; between threads there are queues (law 2)");

  @ArchTest
  static final ArchRule SYNCHRONIZED_ONLY_IN_LANE_AND_WAL =
      noMethods()
          .that()
          .areDeclaredInClassesThat(
              resideOutsideOfPackages(
                  "io.pontoon.node.lane..", "io.pontoon.node.tier..", "io.pontoon.node.wal.."))
          .should()
          .haveModifier(com.tngtech.archunit.core.domain.JavaModifier.SYNCHRONIZED)
          .because("each shard has one owner; between threads there are queues (law 2)");

  @ArchTest
  static final ArchRule COMMON_KNOWS_NOBODY_ABOVE =
      noClasses()
          .that()
          .resideInAPackage("io.pontoon.common..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("io.pontoon.node..", "io.pontoon.router..", "io.pontoon.ops..");

  @ArchTest
  static final ArchRule ROUTER_AND_NODE_MEET_IN_COMMON =
      noClasses()
          .that()
          .resideInAPackage("io.pontoon.router..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("io.pontoon.node..", "io.pontoon.ops..");

  @ArchTest
  static final ArchRule NODE_KNOWS_NEITHER_ROUTER_NOR_OPS =
      noClasses()
          .that()
          .resideInAPackage("io.pontoon.node..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("io.pontoon.router..", "io.pontoon.ops..");

  /**
   * A change in the node can break a restore, an import or a mirror wherever they use its classes.
   * So the list of these classes only shrinks, and replay goes through {@code OfflineReplica}.
   */
  @ArchTest
  static void toolsUseOnlyTheListedClassesOfTheNode(JavaClasses all) {
    Set<String> used = new TreeSet<>();
    for (JavaClass each : all.that(resideInAPackage("io.pontoon.ops.."))) {
      String tool = (each.getPackageName() + ".").split("\\.", -1)[3];
      if (!Set.of("cli", "process").contains(tool)) {
        each.getDirectDependenciesFromSelf().stream()
            .map(dependency -> dependency.getTargetClass().getBaseComponentType().getName())
            .filter(name -> name.startsWith("io.pontoon.node."))
            .forEach(name -> used.add(tool + " " + name.replaceAll(".*\\.|\\$.*", "")));
      }
    }
    String file = "tests/src/test/resources/node-classes-of-tools.txt";
    assertEquals(
        Sources.read(Sources.root().resolve(file)).strip(),
        String.join("\n", used),
        "delete unused lines of " + file + "; instead of adding one, extend OfflineReplica");
  }

  @ArchTest
  static final ArchRule STORE_AND_TRANSACTIONS_KNOW_NO_COMMAND =
      noClasses()
          .that()
          .resideInAnyPackage("io.pontoon.node.store..", "io.pontoon.node.transaction..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("io.pontoon.node.command..");

  /** The label index is the only part of the store that reads the values of time series. */
  @ArchTest
  static final ArchRule ONLY_SERIES_CLASSES_OF_THE_NODE_KNOW_SERIES =
      noClasses()
          .that()
          .resideInAPackage("io.pontoon.node..")
          .and()
          .resideOutsideOfPackage("io.pontoon.node.command.series..")
          .and()
          .doNotHaveSimpleName("SeriesIndex")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("io.pontoon.common.series..");

  @ArchTest
  static final ArchRule PROTOCOL_KNOWS_NO_SOCKET =
      noClasses()
          .that()
          .resideInAPackage("io.pontoon.common.protocol..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("io.pontoon.common.net..", "io.netty.channel..")
          .because("what is said must not depend on how it travels");

  @ArchTest static final ArchRule RAFT_SEES_NOBODY = alone("io.pontoon.node.raft..");

  @ArchTest
  static final ArchRule STORE_AND_COMMANDS_SEE_ONLY_WHAT_COMMANDS_ARE =
      classes()
          .that()
          .resideInAnyPackage(
              "io.pontoon.node.store..", "io.pontoon.node.command..", "io.pontoon.node.blocked..")
          .should()
          .onlyDependOnClassesThat(
              resideOutsideOfPackages("io.pontoon..")
                  .or(
                      resideInAnyPackage(
                          "io.pontoon.node.store..",
                          "io.pontoon.node.command..",
                          "io.pontoon.node.blocked..",
                          "io.pontoon.node.distance..",
                          "io.pontoon.node.transaction..",
                          "io.pontoon.common.acl..",
                          "io.pontoon.common.codec..",
                          "io.pontoon.common.command..",
                          "io.pontoon.common.message..",
                          "io.pontoon.node.message..",
                          "io.pontoon.common.rdb..",
                          "io.pontoon.common.resp..",
                          "io.pontoon.common.series..",
                          "io.pontoon.common.script..",
                          "io.pontoon.common.ring..")));

  @ArchTest
  static final ArchRule WAL_SEES_NO_OTHER_ROOM_OF_THE_NODE = roomsOfNode("io.pontoon.node.wal..");

  @ArchTest
  static final ArchRule SNAPSHOT_SEES_NO_OTHER_ROOM_OF_THE_NODE =
      roomsOfNode("io.pontoon.node.snapshot..");

  @ArchTest
  static final ArchRule FAULT_SEES_NO_OTHER_ROOM_OF_THE_NODE =
      roomsOfNode("io.pontoon.node.fault..");

  @ArchTest
  static final ArchRule REPLICA_KNOWS_NEITHER_LANE_NOR_SERVER =
      noClasses()
          .that()
          .resideInAPackage("io.pontoon.node.replica..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("io.pontoon.node.lane..", "io.pontoon.node.server..");

  @ArchTest
  static final ArchRule LANE_KNOWS_NO_SERVER =
      noClasses()
          .that()
          .resideInAPackage("io.pontoon.node.lane..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("io.pontoon.node.server..");

  @ArchTest
  static final ArchRule TRANSACTIONS_KNOW_NO_CONNECTION =
      noClasses()
          .that()
          .resideInAnyPackage("io.pontoon.router.transaction..", "io.pontoon.router.script..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("io.pontoon.router.client..", "io.pontoon.router.request..")
          .because("a transaction comes to its end whatever becomes of its client");

  @ArchTest
  static final ArchRule HANDLERS_KNOW_NEITHER_DISPATCHER_NOR_SOCKET =
      noClasses()
          .that()
          .resideInAnyPackage("io.pontoon.router.command..", "io.pontoon.router.request..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "io.pontoon.router.dispatch..", "io.pontoon.router.client..", "io.netty.channel..")
          .because("every front uses the same handlers");

  @ArchTest
  static final ArchRule SOCKETS_AND_DISPATCHER_MEET_IN_REQUEST =
      noClasses()
          .that()
          .resideInAPackage("io.pontoon.router.client..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("io.pontoon.router.dispatch..", "io.pontoon.router.command..");

  @ArchTest
  static final ArchRule ONLY_THE_SERIES_PACKAGES_KNOW_COMPACTION_RULES =
      noClasses()
          .that()
          .resideOutsideOfPackages("..series..", "io.pontoon.common.link..")
          .and()
          .haveNameNotMatching(".*\\.SeriesTransfer(\\$.*)?") // The import's code for the type.
          .should()
          .dependOnClassesThat()
          .haveNameMatching("io\\.pontoon\\..*\\.series\\.(Rule|Links|LinkedCall|Compaction)")
          .because("commands that reach other keys use the general mechanism of common.link");

  @ArchTest
  static final ArchRule DISPATCHER_KNOWS_NO_SOCKET =
      noClasses()
          .that()
          .resideInAPackage("io.pontoon.router.dispatch..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("io.pontoon.router.client..", "io.netty.channel..");

  /** Code that cannot read a command's name cannot branch on it. Messages use {@code quoted()}. */
  @ArchTest
  static final ArchRule ONLY_ITS_HANDLER_READS_THE_NAME_OF_A_COMMAND =
      noClasses()
          .that()
          .resideInAnyPackage("io.pontoon.router..", "io.pontoon.node..")
          // Handlers that tell their own rows apart, or name them in an error.
          .and()
          .haveNameNotMatching(".*\\.(AppliedScript|GeoSearch|SeriesWrites|SortedSetAlgebra)")
          // Internal rows, the copy-free path of large strings, and logs of the first data format.
          .and()
          .haveNameNotMatching(".*\\.(LockedKeys|WaitKind|LargeCommand|DataGroupConverter)")
          // The router's handlers that tell their own rows apart.
          .and()
          .haveNameNotMatching(
              ".*\\.(BackupCommands|CatalogCommand|ClusterCommands|ControllerCommands)")
          // Reports that print the name: ACL CAT, CLIENT LIST, metrics, SLOWLOG, MONITOR and INFO.
          .and()
          .haveNameNotMatching(
              ".*\\.(AclCommands|ClientFields|CommandCounters|CommandExcerpt|Statistics)")
          .should()
          .accessTargetWhere(targetOwner(type(CommandSpec.class)).and(target(name("name"))))
          .because("what others must know about a command is a field of its row");

  @ArchTest
  static final ArchRule READ_SEES_NO_OTHER_ROOM_OF_THE_ROUTER =
      classes()
          .that()
          .resideInAPackage("io.pontoon.router.read..")
          .should()
          .onlyDependOnClassesThat(
              resideOutsideOfPackages("io.pontoon..")
                  .or(resideInAnyPackage("io.pontoon.router.read..", "io.pontoon.common..")))
          .because("what a level means must not hang on how answers travel");

  @ArchTest
  static final ArchRule ONLY_ONE_CLASS_KNOWS_ATOMIX =
      noClasses()
          .that()
          .haveNameNotMatching("io\\.pontoon\\.common\\.membership\\.AtomixMembership(\\$.*)?")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("io.atomix..", "com.esotericsoftware..", "com.google.common..")
          .because("membership is a port, and the simulator has another one behind it (law 8)");

  @ArchTest
  static final ArchRule ONLY_THE_S3_STORE_KNOWS_THE_AWS_SDK =
      noClasses()
          .that()
          .haveNameNotMatching("io\\.pontoon\\.ops\\.objectstore\\.S3.*")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("software.amazon..")
          .because("servers must load none of it, and get no credentials");

  @ArchTest
  static final ArchRule ONLY_MAINS_END_THE_PROCESS =
      noClasses()
          .that(resideOutsideOfPackages("io.pontoon.ops.."))
          .should()
          .callMethod(System.class, "exit", int.class)
          .orShould()
          .callMethod(Runtime.class, "halt", int.class)
          .because("what stops a process is decided where its exit code is known");

  @ArchTest
  static final ArchRule NOTHING_IS_PRINTED =
      noClasses()
          .should()
          .accessField(System.class, "out")
          .orShould()
          .accessField(System.class, "err")
          .because("screens belong to the command line, which has a writer; the rest has logs");

  /** New state that threads share must come with its owner or guard, and its test. */
  @ArchTest
  static void stateThatThreadsShareIsListed(JavaClasses all) {
    String page = Sources.read(Sources.root().resolve("tests/shared-state.md"));
    List<String> unlisted =
        all.stream()
            .filter(each -> !each.getPackageName().startsWith("io.pontoon.ops"))
            .filter(LawsTest::hasSharedState)
            .map(each -> each.getName().replaceAll(".*\\.|\\$.*", ""))
            .filter(name -> !page.contains("`" + name + "`"))
            .distinct()
            .sorted()
            .toList();
    assertEquals(List.of(), unlisted, "add these classes to tests/shared-state.md");
  }

  private static boolean hasSharedState(JavaClass each) {
    Pattern guards =
        Pattern.compile(
            "java\\.util\\.concurrent\\.(atomic\\.|locks\\.Reentrant|Concurrent|CopyOnWrite|Semaphore"
                + "|\\w*BlockingQueue).*|java\\.lang\\.ThreadLocal|.*\\.caffeine\\.cache\\.Cache");
    return each.getMembers().stream()
            .flatMap(member -> member.getModifiers().stream())
            .anyMatch(is -> is == JavaModifier.VOLATILE || is == JavaModifier.SYNCHRONIZED)
        || each.getFields().stream()
            .anyMatch(field -> guards.matcher(field.getRawType().getName()).matches())
        || each.getConstructorCallsFromSelf().stream()
            .filter(call -> !call.getOrigin().isMethod())
            .anyMatch(call -> guards.matcher(call.getTargetOwner().getName()).matches());
  }

  private static void eachPure(JavaClasses all, Function<GivenClassesConjunction, ArchRule> rule) {
    for (String room : PURE) {
      rule.apply(noClasses().that().resideInAPackage(room)).check(all);
    }
  }

  private static ArchRule alone(String room) {
    return classes()
        .that()
        .resideInAPackage(room)
        .should()
        .onlyDependOnClassesThat(
            resideOutsideOfPackages("io.pontoon..").or(resideInAnyPackage(room)));
  }

  private static ArchRule roomsOfNode(String room) {
    return classes()
        .that()
        .resideInAPackage(room)
        .should()
        .onlyDependOnClassesThat(
            resideOutsideOfPackages("io.pontoon.node..").or(resideInAnyPackage(room)));
  }
}
