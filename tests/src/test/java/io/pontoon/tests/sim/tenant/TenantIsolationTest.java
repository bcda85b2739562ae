package io.pontoon.tests.sim.tenant;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.Trait;
import io.pontoon.common.command.WriteSize;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.Database;
import io.pontoon.node.command.IndexDefinitions;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import io.pontoon.node.store.Keyspace;
import io.pontoon.tests.sim.base.Reply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tenants are isolated: as a tenant, each command leaves everything of other users unchanged and
 * unseen, and all memory that it keeps counts against the quota. The cases are in {@code
 * tenants/cases.txt}.
 */
@Tag("integration")
class TenantIsolationTest extends TenantScenario {
  private static final String LONG = "x".repeat(2000);

  private static final String PREFIX = "keyspace:ann:";
  private static final String CALL = "return redis.call(unpack(ARGV))";

  /** For each key name, the commands that create the key. */
  private static final Map<String, String> KEYS =
      new TreeMap<>(
          Map.ofEntries(
              Map.entry("text", "SET text LONG"),
              Map.entry("series", "TS.ADD series 1 1 LABELS a b name LONG"),
              Map.entry("number", "SET number 7"),
              Map.entry("hash", "HSET hash t LONG n 1 tag LONG"),
              Map.entry("list", "RPUSH list a LONG LONG"),
              Map.entry("array", "ARINSERT array 7 LONG LONG"),
              Map.entry("set", "SADD set a LONG"),
              Map.entry(
                  "vectors",
                  "VADD vectors VALUES 2 1 2 a; VADD vectors VALUES 2 2 1 LONG SETATTR LONG"),
              Map.entry("zset", "ZADD zset 0 a 0 LONG"),
              Map.entry("geo", "GEOADD geo 1 1 a 2 2 LONG"),
              Map.entry("counter", "PFADD counter LONG"),
              Map.entry("json", "JSON.SET json $ {\"s\":\"LONG\",\"n\":2,\"b\":true,\"a\":[1,2]}"),
              Map.entry("suggestions", "FT.SUGADD suggestions a 1 PAYLOAD LONG"),
              Map.entry("cuckoo", "CF.RESERVE cuckoo 100000; CF.ADD cuckoo a"),
              Map.entry("counts", "CMS.INITBYDIM counts 2000 3; CMS.INCRBY counts a 7"),
              Map.entry("top", "TOPK.RESERVE top 3; TOPK.ADD top LONG"),
              Map.entry("times", "TDIGEST.CREATE times; TDIGEST.ADD times 1 7"),
              Map.entry("filter", "BF.RESERVE filter 0.01 100000; BF.ADD filter a"),
              Map.entry(
                  "stream",
                  "XADD stream 1-1 f LONG; XADD stream 2-1 f LONG; XGROUP CREATE stream group 0;"
                      + " XREADGROUP GROUP group reader COUNT 1 STREAMS stream >")));

  /**
   * The bytes that a write may add to a keyspace that is at its quota: enough for an expiry or a
   * few digits.
   */
  private static final int UNLIMITED_GROWTH = 64;

  /** The bytes allowed for the headers of a new value and of its first elements. */
  private static final int OVERHEAD = 1024;

  /**
   * The maximum memory that the quota does not count. Nodes round sizes up, and keep the latest
   * replies for routers that resend a batch.
   */
  private static final int UNCOUNTED_MAX = 24 << 10;

  /** How the last command of a case is sent, if it can be sent that way. */
  enum Way {
    ALONE,
    IN_MULTI,
    IN_SCRIPT
  }

  private Others others;
  private Connection owner;
  private Connection full;
  private Map<String, String> before;
  private long uncountedBefore;
  private boolean mayHaveIndexes;

  private static void checkEveryRowHasACase() throws IOException {
    Set<String> missing =
        Case.rows().stream().map(CommandSpec::name).collect(Collectors.toCollection(TreeSet::new));
    Case.all().forEach(each -> missing.remove(each.row().name()));
    assertEquals(Set.of(), missing, "add cases for these rows to tenants/cases.txt");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void eachCommandLeavesOthersAloneAndIsCounted(int groups) throws IOException {
    checkAll(groups, Way.ALONE);
  }

  @Tag("long")
  @ParameterizedTest
  @CsvSource({"1, IN_MULTI", "3, IN_MULTI", "1, IN_SCRIPT", "3, IN_SCRIPT"})
  void theSameHoldsInTransactionsAndScripts(int groups, Way way) throws IOException {
    checkAll(groups, way);
  }

  private void checkAll(int groups, Way way) throws IOException {
    startWithTenants(groups, groups);
    checkEveryRowHasACase();
    others = new Others(this, KEYS);
    owner = connect("ann");
    full = connect("full");
    owner.run("SET permanent " + LONG);
    owner.call(List.of("SCRIPT", "LOAD", CALL));
    await("a full keyspace", () -> full.call("SET permanent " + LONG).startsWith("-OOM"));
    Connection listener = connect("ann");
    listener.run("SUBSCRIBE own.permanent; PSUBSCRIBE __key*");
    others.causeEvents();
    pass(SECOND / 2);
    before = others.state();
    uncountedBefore = usedBytes() - counted();

    List<String> failures = new ArrayList<>();
    for (Case each : Case.all()) {
      try {
        if (way == Way.ALONE || canWrap(each, way)) {
          check(each, way);
        }
      } catch (AssertionError failed) {
        String message = (each + ": " + failed.getMessage()).replace(LONG, "LONG");
        failures.add(message.substring(0, Math.min(400, message.length())));
        before = others.state();
        uncountedBefore = usedBytes() - counted();
      }
    }
    String events = listener.unread().toString();
    if (events.contains("SECRET-event") || !events.contains("keyspace:ann:text")) {
      failures.add("a tenant must get the keyspace events of its own keys, and no others");
    }
    assertEquals("", String.join("\n", failures));
    others.finish();
  }

  /**
   * Whether the case's last command can be wrapped in a transaction or script, as {@code way} says.
   * That holds for commands that groups execute and for search commands, but a script can neither
   * block nor SELECT.
   */
  private static boolean canWrap(Case each, Way way) {
    CommandSpec row = each.row();
    boolean isForGroups = row.route() != CommandSpec.Route.ROUTER || row.has(Trait.SEARCH);
    boolean blocks = each.names("BLOCK") || each.names("0.01");
    return isForGroups && !(way == Way.IN_SCRIPT && (blocks || each.names("SELECT")));
  }

  private void check(Case each, Way way) {
    prepare(each);
    try (Connection tenant = connect("ann")) {
      String previous = "";
      for (String command : each.commands().subList(0, each.commands().size() - 1)) {
        Reply reply = tenant.call(words(command, previous));
        assertFalse(reply.isError(), command + ": " + reply);
        previous = lastText(reply);
      }
      List<String> words = words(each.commands().getLast(), previous);
      long stored = stored();
      Reply reply = execute(each, words, way, tenant);
      checkReply(each, way, reply);
      checkGrowth(each, Case.arguments(words), stored() - stored);
    }
    assertEquals(Map.of(), changes(others.state()), "the state of others has changed");
    long deadline = world.time() + SECOND;
    while (usedBytes() - counted() * 5 / 4 > uncountedBefore + UNCOUNTED_MAX) {
      assertTrue(
          world.time() < deadline,
          () -> "the quota misses " + (usedBytes() - counted() - uncountedBefore) + " bytes");
      pass(100 * MILLI);
    }
  }

  /** Removes what the last case has left, and creates what this one names. */
  private void prepare(Case each) {
    List<String> lines = new ArrayList<>();
    if (mayHaveIndexes) {
      owner.run("FT._LIST").elements().forEach(index -> lines.add("FT.DROPINDEX " + index.text()));
    }
    mayHaveIndexes = each.row().has(Trait.SEARCH);
    for (String name : storedKeys().keySet()) {
      int database = Database.of(name.getBytes(ISO_8859_1), 0, name.length());
      String key = name.substring(name.indexOf(PREFIX) + PREFIX.length());
      if (database != Database.SESSIONS && !key.equals("permanent")) {
        lines.add(
            database == 0 ? "DEL " + key : "SELECT " + database + "; DEL " + key + "; SELECT 0");
      }
    }
    KEYS.forEach((key, line) -> {
      if (each.names(key) || (key.equals("hash") && each.names("index"))) {
        lines.add(line.replace("LONG", LONG));
      }
    });
    if (!lines.isEmpty()) {
      owner.run(String.join("; ", lines));
    }
    if (each.names("index")) {
      owner.run("FT.CREATE index SCHEMA t TEXT tag TAG");
      await("an index", () -> owner.call("FT.INFO index").contains("indexing, :0"));
    }
  }

  private List<String> words(String command, String previous) {
    return Connection.words(command).stream()
        .map(word ->
            switch (word) {
              case "PREVIOUS" -> previous;
              case "SHA" -> others.sha1();
              case "CURSOR" -> others.cursor();
              default -> word.replace("LONG", LONG);
            })
        .toList();
  }

  private static String lastText(Reply reply) {
    List<Reply> elements = reply.elements();
    return elements == null || elements.isEmpty() ? reply.text() : lastText(elements.getLast());
  }

  /**
   * Executes a command as the tenant. A write is first sent by the user {@code full}, who is over
   * quota. If the write can add data, that attempt must be refused. Otherwise its reply is
   * returned.
   */
  private Reply execute(Case each, List<String> words, Way way, Connection tenant) {
    CommandSpec row = each.row();
    if (!each.isRefused() && (isLimited(row) || row.isWrite())) {
      Reply reply = send(words, way, full);
      if (!isLimited(row)) {
        return reply;
      }
      assertTrue(reply.isError() && reply.text().contains("OOM"), "at the quota: " + reply);
    }
    return send(words, way, tenant);
  }

  private static boolean isLimited(CommandSpec row) {
    return row.denyOom() || row.has(Trait.GROWS);
  }

  private static Reply send(List<String> words, Way way, Connection connection) {
    return switch (way) {
      case ALONE -> connection.call(words);
      case IN_MULTI -> {
        List<Reply> replies =
            connection.pipeline(List.of(List.of("MULTI"), words, List.of("EXEC")));
        Reply result = replies.get(replies.get(1).isError() ? 1 : 2);
        yield result.isError() ? result : result.elements().getFirst();
      }
      case IN_SCRIPT -> {
        List<String> eval = new ArrayList<>(List.of("EVAL", CALL, "0"));
        eval.addAll(words);
        yield connection.call(eval);
      }
    };
  }

  private static void checkReply(Case each, Way way, Reply reply) {
    String text = reply.toString();
    // Scripts word their refusals differently.
    String expected = each.expected();
    if (way == Way.IN_SCRIPT) {
      expected = expected.replace("-NOPERM", "-ERR ACL failure in script:");
    }
    assertTrue(
        reply.isError() == each.isRefused() && text.startsWith(expected), "the reply is " + text);
    for (String command : each.commands()) {
      for (String word : Connection.words(command)) {
        text = word.contains(Others.MARK) ? text.replace(word, "") : text;
      }
    }
    assertFalse(text.contains(Others.MARK) || text.contains("anna:text"), "it shows " + text);
    assertFalse(text.contains("db0:keys"), "it shows the number of all keys");
  }

  /**
   * Checks that a command adds no more bytes than the router predicts from the command table,
   * because the router's quota check relies on that prediction.
   */
  private static void checkGrowth(Case each, Args args, long growth) {
    CommandSpec row = each.row();
    boolean runsOthers = row.route() == CommandSpec.Route.ROUTER && !isLimited(row);
    if (runsOthers || row.has(Trait.COPIES) || each.names("SESSION")) {
      return;
    }
    long foreseen =
        isLimited(row)
            ? OVERHEAD
                + WriteSize.ofArguments(args)
                + WriteSize.extent(row, args) * 5 / 4
                + WriteSize.expansion(row, args, 0)
            : UNLIMITED_GROWTH;
    assertTrue(
        growth <= foreseen,
        "it adds " + growth + " bytes; its row needs denyoom, or the trait grows or copies");
  }

  private Map<String, String> changes(Map<String, String> now) {
    Map<String, String> changes = new TreeMap<>(now);
    changes.entrySet().removeAll(before.entrySet());
    before.keySet().stream()
        .filter(name -> !now.containsKey(name))
        .forEach(name -> changes.put(name, "is gone"));
    return changes;
  }

  private long stored() {
    return storedKeys().values().stream().mapToLong(Long::longValue).sum();
  }

  /** The stored names of the tenant's keys with their bytes, found by a walk over all keys. */
  private Map<String, Long> storedKeys() {
    Map<String, Long> sizes = new TreeMap<>();
    for (KeyspaceStateMachine group : leaders()) {
      Keyspace keys = group.keyspace();
      keys.walk()
          .scan(
              0,
              Integer.MAX_VALUE,
              entry -> {
                byte[] name = new byte[keys.keyLength(entry)];
                keys.readKey(entry, name, 0);
                if (Others.isAnns(name)) {
                  sizes.put(new String(name, ISO_8859_1), keys.memory().usedBytes(entry, 0));
                }
              });
    }
    return sizes;
  }

  /** The tenant's memory use as the groups report it to routers for the quota check. */
  private long counted() {
    String sessions = world.watch().map().users().find("ann").created() + ":ann";
    long sum = 0;
    for (KeyspaceStateMachine group : leaders()) {
      group.keyspace().privateSizes().refresh(group.keyspace(), List.of("ann", sessions));
      sum += group.keyspace().privateSizes().bytes("ann");
      sum += group.keyspace().privateSizes().bytes(sessions);
      sum += indexBytes(group);
    }
    return sum;
  }

  private static long indexBytes(KeyspaceStateMachine group) {
    Map<String, IndexDefinitions.Usage> usage = group.searchState().definitions().usageByKeyspace();
    return usage.getOrDefault("ann", IndexDefinitions.Usage.NONE).bytes();
  }
}
