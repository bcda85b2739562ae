package io.pontoon.router.dispatch;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.sample.CommandSampler;
import io.pontoon.common.command.wire.WriteNumber;
import io.pontoon.common.resp.Args;
import io.pontoon.common.topology.Bootstrap;
import io.pontoon.common.topology.ClientPorts;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.dispatch.PathChooser.Origin;
import io.pontoon.router.scatter.CommandList;
import io.pontoon.router.transaction.NumberedWrite;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The table of all paths. An arrow leads from a path to its fallback. */
class PathChooserTest {
  private static final CommandTable TABLE = CommandTable.standard();
  private static final CompoundCommand COMPOUND = new CompoundCommand(TABLE);
  private static final NodeInfo NODE =
      new NodeInfo(
          1, "127.0.0.1", 7001, ClientPorts.NONE, "", NodeInfo.UNKNOWN, NodeInfo.State.ACTIVE);
  private static final RouteTable ROUTES =
      new RouteTable(Bootstrap.map("test", List.of(NODE), 2, 1, 150));

  /** Hash tags of the two groups. */
  private static final List<String> TAGS = List.of(tagOf(0), tagOf(1));

  private final PathChooser chooser = new PathChooser(TABLE, true);

  private static String tagOf(int place) {
    return IntStream.range(0, 100)
        .mapToObj(i -> "{" + i + "}")
        .filter(tag -> ROUTES.groupOf(tag.getBytes(ISO_8859_1)) == ROUTES.groups()[place])
        .findFirst()
        .orElseThrow();
  }

  private static Args args(Stream<String> words) {
    return Args.of(words.map(word -> word.getBytes(ISO_8859_1)).toList());
  }

  private static String name(CommandPath path) {
    String own =
        switch (path) {
          case CommandPath.OneGroup _ -> "ONE_GROUP";
          case CommandPath.Transaction each -> each.isByKeys() ? "TRANSACTION" : "OWN_TRANSACTION";
          case CommandPath.Planned reason -> "PLANNED(" + reason + ")";
          case CommandPath.Bounce _ -> "BOUNCE";
          case CommandPath.Fixed fixed -> fixed.name();
        };
    return path.fallback() == null ? own : own + "->" + name(path.fallback());
  }

  @Test
  void everyRowHasThePathsThatTheTableShows() throws IOException {
    Map<String, String> expected = new TreeMap<>();
    try (InputStream in = getClass().getResourceAsStream("/paths.txt")) {
      String paths = "";
      for (String line : new String(in.readAllBytes(), ISO_8859_1).lines().toList()) {
        if (line.startsWith("  ")) {
          for (String row : line.strip().split(" ", -1)) {
            expected.put(row, paths);
          }
        } else {
          paths = line;
        }
      }
    }
    List<String> wrong = new ArrayList<>();
    for (CommandSpec row : TABLE.rows()) {
      if (!row.isInternal() && !pathsOf(row).equals(expected.remove(row.name()))) {
        wrong.add(row.name() + " " + pathsOf(row));
      }
    }
    assertEquals("", String.join("\n", wrong), "rows that paths.txt shows otherwise");
    assertEquals(Map.of(), expected, "rows that do not exist");
  }

  /** The paths of the row's commands with random options, and with keys in random groups. */
  private String pathsOf(CommandSpec row) {
    SplittableRandom random = new SplittableRandom(1);
    CommandSampler sampler = new CommandSampler(random, "", () -> 0);
    sampler.prefer(
        (_, argument) -> argument.type().equals("key") ? TAGS.get(random.nextInt(2)) : null);
    Set<String> paths = new TreeSet<>();
    for (int i = 0; i < 100; i++) {
      Args args =
          row.route() == CommandSpec.Route.ROUTER
              ? new Args()
              : args(sampler.next(row).stream().skip(1));
      paths.add(name(chooser.of(row, args, Origin.STRONG, ROUTES)));
    }
    return String.join(" ", paths);
  }

  @ParameterizedTest
  @CsvSource({"31, ONE_GROUP", "32, OWN_TRANSACTION"})
  void aLongMergeHoldsItsKeysEvenInOneGroup(int sources, String path) {
    for (String row : List.of("tdigest.merge", "cms.merge")) {
      String command = row + " A " + sources + " A".repeat(sources);
      assertEquals(path, name(chooser.of(rowOf(command), argsOf(command), Origin.STRONG, ROUTES)));
    }
  }

  /** A and B represent keys of different groups. */
  @ParameterizedTest
  @CsvSource({
    // Columns: block, path alone, path as a numbered write, path with a spread watch
    "set A 1; get A,                   ONE_GROUP,         ONE_GROUP,      OWN_TRANSACTION",
    "set A 1; get B,                   TRANSACTION,       TRANSACTION,    OWN_TRANSACTION",
    "set A 1; dbsize,                  OWN_TRANSACTION,   OWN_TRANSACTION, OWN_TRANSACTION",
    "set A 1; sort A by w*,            OWN_TRANSACTION,   OWN_TRANSACTION, OWN_TRANSACTION",
    "lmove A A left left,              ONE_GROUP,         ONE_GROUP,      PLANNED(ELEMENTS)",
    "lmove A B left left,              PLANNED(ELEMENTS), PLANNED(ELEMENTS), PLANNED(ELEMENTS)",
    "copy A B; scan 0,                 PLANNED(SCAN),     PLANNED(SCAN),  PLANNED(SCAN)",
    "eval x 1 A,        SCRIPT->PLANNED(SCRIPT), PLANNED(SCRIPT), SCRIPT->PLANNED(SCRIPT)",
    "ts.add A 1 1,      SCRIPT->PLANNED(SCRIPT), PLANNED(LINKS),  OWN_TRANSACTION->PLANNED(LINKS)",
    "ts.add A 1 1; get B, OWN_TRANSACTION->PLANNED(LINKS), PLANNED(LINKS),"
        + " OWN_TRANSACTION->PLANNED(LINKS)",
    "ts.add A 1 1; copy A B,           PLANNED(LINKS),    PLANNED(LINKS), PLANNED(LINKS)",
    "rename A A, ONE_GROUP->PLANNED(LINKS), ONE_GROUP->PLANNED(LINKS),"
        + " OWN_TRANSACTION->PLANNED(LINKS)"
  })
  void aBlocksCommandsChooseItsPath(String block, String alone, String numbered, String spread) {
    Args exec = block(block);
    CommandSpec row = COMPOUND.transaction(true);
    assertEquals(alone, name(chooser.of(row, exec, Origin.STRONG, ROUTES)));
    assertEquals(numbered, numbered(row, exec));
    assertEquals(spread, name(chooser.of(row, exec, Origin.SPREAD_WATCH, ROUTES)));
  }

  @ParameterizedTest
  @CsvSource({
    "set A 1,                ONE_GROUP",
    "set B 1,                TRANSACTION",
    "eval x 1 A,             PLANNED(SCRIPT)",
    "ts.add A 1 1,           PLANNED(LINKS)",
    "rename A B,             TRANSACTION->PLANNED(LINKS)",
    "sort A by w* store A,   OWN_TRANSACTION"
  })
  void aNumberedWriteAlsoNeedsTheGroupOfItsSession(String command, String path) {
    assertEquals(path, numbered(rowOf(command), argsOf(command)));
  }

  /** A colon marks an internal row. */
  @ParameterizedTest
  @CsvSource({
    // STRONG, RELAXED, MOVED_FROM_LEADER, MOVED_FROM_REPLICA
    "mset A 1 B 1,            TRANSACTION TRANSACTION TRANSACTION TRANSACTION",
    "mget A B,                SNAPSHOT_READ SPLIT TRANSACTION SPLIT",
    "sinter A B,              SNAPSHOT_READ SPLIT SPLIT SPLIT",
    "xread streams A B 0 0,   SNAPSHOT_READ SNAPSHOT_READ TRANSACTION TRANSACTION",
    ":exec_ro id 2 A B,       SNAPSHOT_READ SNAPSHOT_READ TRANSACTION TRANSACTION",
    ":gather A B,             SPLIT SPLIT TRANSACTION SPLIT",
    ":watch id 0 A B,         SPLIT SPLIT SPLIT SPLIT",
    ":block id 2 A B,         BOUNCE BOUNCE BOUNCE BOUNCE",
    ":await t A B x,            BOUNCE BOUNCE BOUNCE BOUNCE",
    ":run_script h f s 2 A B, BOUNCE BOUNCE BOUNCE BOUNCE"
  })
  void theOriginMattersForKeysInSeveralGroups(String command, String paths) {
    assertEquals(
        List.of(paths.split(" ")),
        Stream.of(
                Origin.STRONG, Origin.RELAXED, Origin.MOVED_FROM_LEADER, Origin.MOVED_FROM_REPLICA)
            .map(origin -> chooser.byKeys(rowOf(command), argsOf(command), origin, ROUTES))
            .map(path -> name(path).split("->", 2)[0])
            .toList());
  }

  private static CommandSpec rowOf(String command) {
    String name = command.split(" ", 2)[0];
    return name.startsWith(":") ? TABLE.internal(name.substring(1)) : TABLE.find(name);
  }

  private static Args argsOf(String command) {
    String named = command.replace("A", TAGS.get(0)).replace("B", TAGS.get(1));
    return args(Arrays.stream(named.split(" ")).skip(1));
  }

  private static Args block(String commands) {
    CommandList list = new CommandList();
    Arrays.stream(commands.split("; ")).forEach(each -> list.addOwn(rowOf(each), 0, argsOf(each)));
    Args exec = new Args();
    list.write(COMPOUND, new byte[0], List.of(), exec);
    return exec;
  }

  /** Returns the path of the command as a numbered write whose session is in the group of A. */
  private String numbered(CommandSpec row, Args args) {
    Args once = new Args();
    byte[] session = TAGS.getFirst().getBytes(ISO_8859_1);
    NumberedWrite.write(COMPOUND, session, new WriteNumber(1, 1, 0), row, args, once);
    return name(chooser.of(COMPOUND.once(), once, Origin.STRONG, ROUTES));
  }
}
