package io.pontoon.tests.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.testing.RedisProcess;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Places;
import io.pontoon.tests.harness.Processes;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;

/** The command as its user has it, on real processes. */
@Tag("integration")
@ResourceLock(World.BRIDGE_PREFIX)
class VerifyCommandTest {
  private static final Logger LOG = LoggerFactory.getLogger(VerifyCommandTest.class);

  private final Path directory = Places.newDirectory("verify");

  @BeforeEach
  void whereThePrograms() {
    Places.standInForLauncher();
  }

  @AfterEach
  void delete() {
    Places.delete(directory);
  }

  /** What a run said, and its exit code. */
  private record Ended(int exit, String said) {
    void says(String words) {
      assertTrue(said.contains(words), () -> "no '" + words + "' in:\n" + said);
    }

    void ends(String words, int with) {
      assertTrue(said.endsWith(words), () -> "no '" + words.strip() + "' at the end of:\n" + said);
      assertEquals(with, exit);
    }
  }

  private static Ended verify(String... arguments) {
    StringWriter said = new StringWriter();
    CommandLine line = new CommandLine(new VerifyCommand());
    line.setOut(new PrintWriter(said));
    line.setErr(new PrintWriter(said));
    int exit = line.execute(arguments);
    LOG.info("verify {}\n{}", List.of(arguments), said);
    return new Ended(exit, said.toString());
  }

  /** Frames, clocks and disks fail on command; namespaces have tests of their own. */
  @Test
  @Tag("long")
  void aClusterUnderEveryFaultIsRight() {
    String history = directory.resolve("history.jsonl").toString();
    Ended run =
        verify(
            "--time",
            "20",
            "--nemesis",
            "kill,pause,partition,clock,disk",
            "--groups",
            "2",
            "--clients",
            "8",
            "--seed",
            "11",
            "--no-namespaces",
            "--history",
            history);
    run.says("kill node");
    run.says("pause node");
    run.says("frames lost by the nodes on command");
    run.says("lost 0   stale 0   duplicated 0");
    run.says("nothing done by halves");
    run.ends("verdict: ok\n", 0);
    Ended again = verify("--check", history);
    assertEquals(0, again.exit);
    again.says("lost 0   stale 0   duplicated 0");
  }

  /**
   * No command fails, however slow the machine is: the deadline is one that only what is forgotten
   * comes to.
   */
  @Tag("long")
  @Test
  void aClusterThatChangesWhileItWorksIsRight() {
    Ended run =
        verify(
            "--time",
            "10",
            "--nemesis",
            "member",
            "--groups",
            "2",
            "--clients",
            "8",
            "--seed",
            "5",
            "--set",
            "router.deadline=60s");
    run.says("ask for ");
    run.says("indeterminate 0, refused with the promise of no effect 0");
    run.ends("verdict: ok\n", 0);
  }

  @Tag("long")
  @Test
  void aClusterThatSplitsUnderFaultsEqualsItsRestore() {
    Ended run =
        verify(
            "--time",
            "40",
            "--nemesis",
            "kill,pause",
            "--auto-shards",
            "--archive",
            "--clients",
            "8",
            "--rate",
            "200",
            "--no-namespaces");
    run.says("splits that the controller began: ");
    run.says("its restore equals the cluster");
    run.ends("verdict: ok\n", 0);
  }

  @Tag("long")
  @Test
  void aClusterWithColdValuesEqualsItsFollower() {
    RedisProcess.reasonToSkip().ifPresent(Assumptions::abort);
    Ended run =
        verify(
            "--time",
            "120",
            "--nemesis",
            "kill,pause",
            "--auto-shards",
            "--mirror",
            "--cold-values",
            "--clients",
            "8",
            "--rate",
            "200",
            "--no-namespaces");
    run.says("added keys, all read back unchanged: ");
    run.says("reads of cold values since the nodes last started: ");
    run.says("its follower equals the cluster");
    run.says("its restore equals the cluster");
    run.ends("verdict: ok\n", 0);
  }

  @Test
  void aStandbyOfAClusterInThreeZonesIsPromotedAndEqual() {
    Ended run =
        verify(
            "--time",
            "30",
            "--nemesis",
            "kill",
            "--standby",
            "--delay",
            "--clients",
            "8",
            "--rate",
            "200",
            "--no-namespaces");
    run.says("standby: promoted, and equal to the cluster");
    run.ends("verdict: ok\n", 0);
  }

  @Test
  void validateIsAnotherNameAndQuickIsShorter() {
    assertEquals(60, seconds("validate"));
    assertEquals(15, seconds("quick"));
    assertEquals(60, seconds("quick", "--time", "60"));
  }

  private static int seconds(String... arguments) {
    VerifyCommand verify = new VerifyCommand();
    new CommandLine(CommandLine.Model.CommandSpec.create())
        .addSubcommand(verify)
        .parseArgs(arguments);
    return verify.seconds();
  }

  @Test
  void aHistoryWithALossIsWrong() throws IOException {
    Path history = directory.resolve("lost.jsonl");
    Files.writeString(
        history,
        """
        {"process":0,"type":"invoke","f":"set","key":"k","value":"1","time":1}
        {"process":0,"type":"ok","f":"set","key":"k","value":"OK","time":2}
        {"process":1,"type":"invoke","f":"get","key":"k","value":null,"time":3}
        {"process":1,"type":"ok","f":"get","key":"k","value":null,"time":4}
        """);
    Ended judged = verify("--check", history.toString());
    judged.says("lost 1   stale 0   duplicated 0");
    judged.ends("verdict: WRONG\n", 1);
  }

  @Tag("long")
  @Test
  void nothingIsLeftWhenTheCommandItselfIsKilled() throws Exception {
    Path cluster = directory.resolve("cluster");
    List<String> command =
        new ArrayList<>(
            List.of(
                ProcessHandle.current().info().command().orElseThrow(),
                "-Dpontoon.home=" + System.getProperty("pontoon.home"),
                "-Dpontoon.ports=32000-32499", // no other test has these
                "-cp",
                System.getProperty("java.class.path"),
                "io.pontoon.ops.Pontoon"));
    command.addAll(List.of("verify", "--nodes", "1", "--routers", "1", "--nemesis", "none"));
    command.addAll(List.of("--time", "60", "--dir", cluster.toString()));
    File output = directory.resolve("output").toFile();
    Process process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output).start();
    Await.until(
        () -> "the cluster works\n" + Processes.read(output.toPath()),
        Await.PATIENCE,
        () -> Files.exists(cluster.resolve("history.jsonl")));
    List<Long> pids = pids(cluster);
    assertEquals(2, pids.size());
    assertTrue(pids.stream().allMatch(Processes::alive));
    process.destroyForcibly().waitFor();
    Await.until(
        "its processes are gone", Await.PATIENCE, () -> pids.stream().noneMatch(Processes::alive));
    Await.until(
        "its network is gone",
        Await.PATIENCE,
        () -> !networks().contains("pv" + Long.toHexString(process.pid())));
  }

  private static List<Long> pids(Path cluster) throws IOException {
    try (Stream<Path> homes = Files.list(cluster)) {
      return homes
          .map(home -> Processes.read(home.resolve("pid")).strip())
          .filter(pid -> !pid.isEmpty())
          .map(Long::valueOf)
          .toList();
    }
  }

  private static String networks() {
    Path links = Path.of("/sys/class/net");
    String[] names = links.toFile().list();
    return names == null ? "" : String.join(" ", names);
  }
}
