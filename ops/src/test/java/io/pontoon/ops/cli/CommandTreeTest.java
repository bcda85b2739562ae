package io.pontoon.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;

class CommandTreeTest {
  private final StringWriter printed = new StringWriter();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          dve                            | unknown command 'dve'; did you mean 'dev'?
          cluster strat                  | unknown command 'strat'; did you mean 'start'?
          get k --sever x                | unknown option '--sever'; did you mean '--server'?
          get                            | get takes KEY [LEVEL]; see 'pontoon get --help'
          get k --timeout soon           | --timeout: 'soon' is not allowed
          cli --server a:1 -p 2          | give --server, or --host and --port, but not both
          cli -h a --server a:1 PING     | give --server, or --host and --port, but not both
          dev --wal.fsnyc=os             | unknown option '--wal.fsnyc'; did you mean '--wal.fsync'?
          dev --wal.fsync=often          | --wal.fsync: 'often' is not allowed
          dev --node.id 2                | --node.id is set by this command itself
          cluster start --log-level loud | --log-level: 'loud' is not allowed
          bench -operations set,put      | --operations: 'put' is not one of set, get, scan
          backup f --server redis://a/1  | --server: this command cannot select a database
          mirror --for redis             | --for: 'redis' is not a server from 7.0 on
          mirror --for redis-6.2         | --for: 'redis-6.2' is not a server from 7.0 on
          mirror --modules json          | --modules needs --for
          mirror --for redis-8.8 --modules json,graph | --modules: 'graph' is not json, bloom,
          mirror --fro redis-8.8         | unknown option '--fro'
          """)
  void badInputGetsOneLine(String typed, String message) {
    assertNotEquals(0, execute(typed));
    assertTrue(printed.toString().startsWith("pontoon: " + message), printed::toString);
    assertEquals(1, printed.toString().lines().count(), printed::toString);
  }

  @Test
  void helpAndCompletionKnowEveryVerb() {
    for (String typed : new String[] {"--help", "completion"}) {
      assertEquals(0, execute(typed));
      for (String verb : new String[] {"cli", "range-scan", "bench", "simulate", "verify"}) {
        assertTrue(Pattern.compile("\\b" + verb + "\\b").matcher(printed.toString()).find(), verb);
      }
    }
    assertEquals(0, execute("cluster kill --help"));
    assertTrue(printed.toString().contains("SIGKILL"));
  }

  @ParameterizedTest
  @CsvSource({
    "cli ZRANGEBYSCORE z -inf +inf, cli -- ZRANGEBYSCORE z -inf +inf",
    "cli -h db -a -secret -n 2 SET k -nan, cli -H db -a -secret -n 2 -- SET k -nan",
    "set k -apple --json -p 7000, set --json -p 7000 -- k -apple",
    "get -5 -p7000 --timeout=1s, get -p7000 --timeout=1s -- -5",
    "delete k -n2, delete -n2 -- k",
    "delete k -n=2 -a=secret, delete -n=2 -a=secret -- k",
    "cli SET k -- -n --json, cli -- SET k -n --json",
    "cli XRANGE s - +, cli -- XRANGE s - +"
  })
  void wordsThatBeginWithADashAreNotOptions(String typed, String parsed) {
    String[] args = typed.split(" ", -1);
    CommandSpec verb = CommandTree.line(args).getSubcommands().get(args[0]).getCommandSpec();
    assertEquals(parsed, String.join(" ", CliCommand.withWordsLast(verb, args)));
    CommandTree.parse(args);
  }

  @Test
  void mistypedOptionsOfTheShellAreStillReported() {
    for (String typed : new String[] {"cli -x GET k", "cli GET k --jsno", "cli GET k -n"}) {
      assertEquals(ExitCode.USAGE, execute(typed), typed);
    }
  }

  private int execute(String typed) {
    printed.getBuffer().setLength(0);
    String[] args = typed.split(" ", -1);
    PrintWriter writer = new PrintWriter(printed, true);
    return CommandTree.execute(CommandTree.line(args).setOut(writer).setErr(writer), args);
  }
}
