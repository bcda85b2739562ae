package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.Secrets;
import io.pontoon.common.command.Trait;
import io.pontoon.common.config.AuditConfig;
import io.pontoon.common.config.choice.Switch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** No place that shows commands shows a password, however its command is wrapped. */
@Tag("integration")
final class RedactionTest extends Scenario {
  /** An example of each row that has secrets. */
  private static final Map<String, String> SECRETS =
      Map.of(
          "auth", "AUTH bob SECRET",
          "hello", "HELLO 2 AUTH bob SECRET",
          "signup", "SIGNUP bob SECRET",
          "acl|setuser", "ACL SETUSER eve on >SECRET",
          "acl|dryrun", "ACL DRYRUN default AUTH SECRET",
          "config|set", "CONFIG SET hz 10 requirepass SECRET");

  /** The words before the inner command, for each row that has one in its arguments. */
  private static final Map<String, List<String>> WRAPPERS =
      Map.of(
          "raft|raft_replicate", List.of("RAFT RAFT_REPLICATE"),
          "command|getkeys", List.of("COMMAND GETKEYS"),
          "command|getkeysandflags", List.of("command getkeysandflags"),
          "acl|dryrun", List.of("ACL DRYRUN default"),
          "consistency", List.of("CONSISTENCY STRONG", "CONSISTENCY ANY MAXLAG x", "CONSISTENCY"));

  /** These take only the names of commands. */
  private static final Set<String> NAME_COMMANDS =
      Set.of("command|docs", "command|info", "latency|histogram");

  private static Set<String> rows(Predicate<CommandSpec> wanted) {
    return CommandTable.standard().rows().stream()
        .filter(wanted)
        .map(CommandSpec::name)
        .collect(Collectors.toSet());
  }

  private static boolean takesCommand(CommandSpec row) {
    return !NAME_COMMANDS.contains(row.name())
        && row.docs().arguments().stream().anyMatch(each -> each.name().contains("command"));
  }

  /** Each secret alone, in each wrapper, and in each pair of wrappers. */
  private static List<String> lines() {
    List<String> single = new ArrayList<>(List.of(""));
    WRAPPERS.values().forEach(all -> all.forEach(wrapper -> single.add(wrapper + " ")));
    List<String> secrets = new ArrayList<>(SECRETS.values());
    secrets.add("ACL SETUSR eve >SECRET");
    return single.stream()
        .flatMap(outer -> single.stream().map(inner -> outer + inner))
        .flatMap(wrappers -> secrets.stream().map(secret -> wrappers + secret))
        .distinct()
        .sorted()
        .toList();
  }

  @Test
  void noPasswordIsShown() throws IOException {
    assertEquals(SECRETS.keySet(), rows(Secrets::hasSecrets));
    assertEquals(WRAPPERS.keySet(), rows(row -> row.has(Trait.WRAPS_COMMAND) || takesCommand(row)));

    routerSettings = config -> config.with(AuditConfig.STDOUT, Switch.ON);
    start(1);
    check("CONFIG SET slowlog-log-slower-than 0", "+OK");
    pass(SECOND);
    for (String line : lines()) {
      call("SLOWLOG RESET");
      call(line);
      call("MULTI; " + line + "; EXEC");
      List<String> shown = new ArrayList<>();
      for (String view :
          List.of("SLOWLOG GET -1", "ACTIVITY SLOWLOG", "ACTIVITY SLOWREPLIES", "ACL LOG")) {
        shown.add(call(view));
      }
      router(2).core().access().audit().drain((_, record) -> shown.add(record), true);
      assertFalse(shown.toString().contains("SECRET"), () -> line + " is shown in " + shown);
    }

    call("RAFT RAFT_REPLICATE ACL SETUSER bob on >SECRET");
    call("RAFT RAFT_REPLICATE SET visible value");
    String slow = call("SLOWLOG GET");
    assertTrue(slow.contains("$SETUSER, $(redacted)") && slow.contains("$visible, $value"), slow);
  }
}
