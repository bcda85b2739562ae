package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.config.AuditConfig;
import io.pontoon.common.config.choice.Switch;
import io.pontoon.router.audit.AuditedCommands;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a router's audit log says about commands, however they are sent. */
@Tag("integration")
class AuditTest extends Scenario {
  /**
   * Rows that look dangerous but are not audited: they only read, or affect only the keys that they
   * name.
   */
  private static final Set<String> NOT_AUDITED =
      Set.of(
          "CLIENT OUTCOME",
          "FT.TAGVALS",
          "INFO",
          "KEYS",
          "RESET",
          "RESTORE",
          "SORT",
          "SORT_RO",
          "STATS",
          "TDIGEST.RESET");

  private void begin(int groups) {
    routerSettings = config -> config.with(AuditConfig.STDOUT, Switch.ON);
    start(1, groups, config -> config);
  }

  /** The records since the last call, without their time and place. A change begins with "!". */
  private List<String> records() throws IOException {
    List<String> lines = new ArrayList<>();
    router(2)
        .core()
        .access()
        .audit()
        .drain((isChange, line) -> lines.add((isChange ? "!" : "") + brief(line)), true);
    return lines;
  }

  private static String brief(String line) {
    assertFalse(line.contains("SECRET"), line);
    JsonObject json = JsonParser.parseString(line).getAsJsonObject();
    assertTrue(json.keySet().containsAll(List.of("time", "user", "address", "outcome")), line);
    return Stream.of("user", "command", "arguments", "context", "outcome", "reason", "count")
        .filter(json::has)
        .map(field -> json.get(field).toString().replace("\"", ""))
        .collect(Collectors.joining(" "));
  }

  private void expect(String commands, String... records) throws IOException {
    call(commands);
    assertEquals(List.of(records), records(), commands);
  }

  private static Stream<CommandSpec> rows() {
    return CommandTable.standard().rows().stream().filter(row -> !row.isInternal());
  }

  @Test
  void everyAuditedRowLeavesARecordAndNoDangerousRowEscapes() throws IOException {
    begin(2);
    assertEquals(
        new TreeSet<>(NOT_AUDITED),
        rows()
            .filter(row -> !AuditedCommands.isAudited(row))
            .filter(row ->
                row.aclCategories().contains("dangerous")
                    || row.has(CommandSpec.Flag.ADMIN)
                    || row.title().matches(".*(FLUSH|KILL|DROP|PURGE|RESET).*"))
            .map(CommandSpec::title)
            .collect(Collectors.toCollection(TreeSet::new)),
        "give a destructive row the trait audited, or list it here");

    for (CommandSpec row : rows().filter(AuditedCommands::isAudited).toList()) {
      if (row.hasSubcommands() && !row.accepts(0)) {
        continue;
      }
      int missing = Math.abs(row.arity()) - row.title().split(" ", -1).length;
      call(row.title() + " x".repeat(missing));
      List<String> records = records();
      assertEquals(1, records.size(), row.title() + ": " + records);
      assertTrue(records.getFirst().contains("default " + row.title() + " "), records.getFirst());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void noWrapperHidesACommand(int groups) throws IOException {
    begin(groups);
    expect("SET k v; GET k; DEL k; EVAL return(1) 0");
    expect("FLUSHALL ASYNC", "!default FLUSHALL [ASYNC] ok");
    expect("CONSISTENCY STRONG FLUSHDB", "!default FLUSHDB ok");
    expect("RAFT RAFT_REPLICATE SWAPDB 0 1", "!default SWAPDB [0,1] ok");
    expect("EVAL redis.call('flush'..'all') 1 k", "!default FLUSHALL script ok");
    expect("EVAL redis.call('flushdb');error('x') 0", "!default FLUSHDB script ok");
    expect("EVAL redis.pcall('swapdb','0','x') 0", "default SWAPDB script error ERR");
    expect("MULTI; EVAL redis.call('flushdb') 0; EXEC", "!default FLUSHDB script ok");
    expect(
        "MULTI; SET k v; CONFIG SET hz x; GET k; FLUSHALL; CONFIG SET hz 20; EXEC",
        "default CONFIG SET multi error ERR",
        "!default FLUSHALL multi ok",
        "!default CONFIG SET [hz] multi ok");
    expect("MULTI; FLUSHALL; DISCARD; MULTI; EXEC");
    expect("MULTI; FLUSHALL; NONSENSE; EXEC", "default FLUSHALL multi error EXECABORT");
    expect("WATCH k; SET k w; MULTI; FLUSHALL; EXEC", "default FLUSHALL multi error EXECABORT");

    call("MULTI; " + "CONFIG GET hz; ".repeat(1100) + "FLUSHALL; EXEC");
    assertTrue(records().contains("!default FLUSHALL multi ok"));
  }

  @Test
  void aStandbysChangesCountButNotItsProgress() throws IOException {
    begin(1);
    callWords(router(2), "STANDBY", "SET", "1 following a b 7 0 5 0");
    callWords(router(2), "STANDBY", "SET", "2 promoted a b 8 0 5 0");
    assertEquals(
        List.of(
            "default STANDBY SET [1 following a b 7 0 5 0] ok",
            "!default STANDBY SET [2 promoted a b 8 0 5 0] ok"),
        records());
  }

  @Test
  void whatToolsPollIsNoChange() throws IOException {
    begin(1);
    expect("ACL LOG; ACL LOG 5", "default ACL LOG ok", "default ACL LOG [5] ok");
    expect("ACL LOG reset", "!default ACL LOG [reset] ok");
    expect("FT.CONFIG GET SECRET", "default FT.CONFIG [GET] ok");
    expect("FT.CONFIG SET TIMEOUT 400", "!default FT.CONFIG [SET,TIMEOUT] ok");
    expect("FT.CREATE idx SCHEMA t TEXT", "!default FT.CREATE [idx] ok");
    expect("FT.DEL idx SECRET", "default FT.DEL [idx] ok");
  }

  @Test
  void loginsAndDenialsAreRecordedWithoutSecrets() throws IOException {
    begin(2);
    expect("ACL SETUSER ann on >SECRET ~a* +@all -flushall", "!default ACL SETUSER [ann] ok");
    expect("ACL SETUSER SECRET SECRET", "default ACL SETUSER error ERR");
    expect("FT.CREATE idx SCHEMA SECRET TEXT", "!default FT.CREATE [idx] ok");
    expect("FUNCTION LOAD SECRET", "default FUNCTION LOAD error ERR");
    expect("AUTH SECRET; AUTH ann SECRET SECRET", "null refused ERR", "null refused ERR");
    expect("AUTH SECRET ann", "null refused WRONGPASS");
    expect("HELLO 2 AUTH ann SECRET2", "ann refused WRONGPASS");
    expect(
        "AUTH ann SECRET; FLUSHALL; SET SECRET SECRET; EVAL redis.call('get','SECRET') 1 a;"
            + " FT.SEARCH idx SECRET; MULTI; FLUSHALL",
        "ann ok",
        "ann FLUSHALL denied command",
        "ann SET denied key",
        "ann GET script denied key",
        "ann FT.SEARCH denied key",
        "ann FLUSHALL multi denied command");
    expect("CONFIG SET requirepass SECRET", "!default CONFIG SET [requirepass] ok");
    expect("FLUSHALL", "null FLUSHALL denied unauthenticated");
  }

  @Test
  void aCommandIsRecordedAlthoughItsClientLeavesOrItsReplyIsLost() throws IOException {
    begin(1);
    SimClient client = client();
    delay(leader(1), router(2), SECOND);
    send(client, router(2), "FLUSHALL");
    pass(100 * MILLI);
    client.hangUp();
    pass(12 * SECOND);
    assertEquals(List.of("!default FLUSHALL ok"), records());

    world.nodes().forEach(node -> delay(node, router(2), 20 * SECOND));
    expect("FLUSHDB", "!default FLUSHDB unknown INDETERMINATE");
  }
}
