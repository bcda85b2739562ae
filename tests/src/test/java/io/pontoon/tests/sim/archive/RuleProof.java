package io.pontoon.tests.sim.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.command.MirrorRule;
import io.pontoon.common.command.ScriptRequest;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.env.sim.SimDisk;
import io.pontoon.common.rdb.RdbInput;
import io.pontoon.common.rdb.RdbWriter;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.ring.PrefixRules;
import io.pontoon.common.script.Script;
import io.pontoon.node.store.Keyspace;
import io.pontoon.ops.mirror.FollowerProfile;
import io.pontoon.ops.mirror.follow.Follower;
import io.pontoon.ops.transfer.key.Key;
import io.pontoon.ops.transfer.key.Words;
import io.pontoon.tests.harness.TestSeed;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Executes every write row on large values, and compares a follower with the mirror. A round has at
 * most one call for each key, so that no key that is sent whole hides an earlier difference.
 */
final class RuleProof implements AutoCloseable {
  private static final CommandTable TABLE = CommandTable.standard();
  private static final String SCRIPT = "return redis.pcall(unpack(ARGV))";
  private static final Set<String> WHOLE_KEYS = Set.of("RESTORE", "SET", "DEL");
  private static final int LARGE_BYTES = 1 << 10;
  private static final int ROUNDS_OF_VALUES = 6;
  private static final int ROUNDS_MAX = 600;

  /** The calls for which the command reference says that any follower may get the whole key. */
  private static final Pattern WHOLE_CALLS =
      Pattern.compile(
          String.join(
              "|",
              "(xadd|xtrim) .*\\b(delref|acked) .*(maxlen|minid).*",
              "(xadd|xtrim) .*(maxlen|minid).* (delref|acked)\\b.*",
              "xadd .* (idmp|idmpauto|maxlen( [~=])? 0|minid) .*",
              "xgroup .* entriesread .*",
              "lrem .* -9223372036854775808 .*",
              "zremrangebylex .*",
              "zremrangebyscore .*(0x|e999).*",
              "(bf|cf)\\.(m?add|insert|addnx|insertnx|del) .*",
              "json\\.arrpop \\S+ format .*",
              "xreadgroup .* streams .*?(?<stream>\\{t}\\S+) (.* )?\\k<stream> .*",
              "ts\\.del .*",
              "(ts\\.|series_add).*(1e308|inf).*"),
          Pattern.DOTALL);

  /** A follower under test. */
  interface Replica {
    void execute(List<List<byte[]>> batch) throws IOException;

    /** All keys and fields, including overdue ones. */
    RdbInput dump() throws IOException;
  }

  private final Random random = new Random(TestSeed.VALUE);
  private final WrittenArchive archive = new WrittenArchive();
  private final LargeValueCalls calls = new LargeValueCalls(random, () -> archive.time);
  private final int group =
      archive.map.slots().of(PrefixRules.NONE.slot(WrittenArchive.bytes(LargeValueCalls.PREFIX)));

  /** Only parses the batches, because it never loads a dump. */
  private final PlainFollower parser = new PlainFollower();

  private final Map<String, Integer> forwarded = new HashMap<>();
  private final Set<String> keys = new TreeSet<>();
  private final FollowerProfile profile;
  private final Replica replica;
  private final Follower mirror;

  /** The calls after which a large key was sent whole, although the reference does not say so. */
  private final Set<String> needlesslyWhole = new TreeSet<>();

  private Set<String> neverForwarded = Set.of();

  /** Whether XNACK may have released entries since the keys were filled. */
  private boolean hasReleased;

  /** Whether a sketch may have a full counter since then, which any increment overflows. */
  private boolean hasFullCounter;

  /** Whether the replica is not the server that the profile names. */
  private boolean isStranger;

  /** The replica must be empty. */
  RuleProof(FollowerProfile profile, Replica replica) throws IOException {
    this.profile = profile;
    this.replica = replica;
    archive.base();
    mirror = new Follower(archive.timeline, profile, 1 << 30, 1 << 26, SimDisk::new, _ -> {});
    cut();
  }

  /**
   * Runs until each row with a rule was forwarded so often.
   *
   * @param lacking the groups of the command table whose types the follower lacks
   * @param whole the rows that this follower never gets as calls
   */
  void run(int times, Set<String> lacking, Set<String> whole) throws IOException {
    neverForwarded = whole;
    List<CommandSpec> rows =
        new ArrayList<>(
            TABLE.rows().stream()
                .filter(row -> row.isWrite() && row.hasKeys() && !lacking.contains(groupOf(row)))
                .filter(row -> !row.isInternal() || row.effects().mirror().forwards())
                .toList());
    Set<String> groups = new TreeSet<>(rows.stream().map(RuleProof::groupOf).toList());
    Predicate<CommandSpec> isMissing =
        row ->
            row.effects().mirror().forwards()
                && !whole.contains(row.name())
                && forwarded.getOrDefault(row.name(), 0) < times;
    for (int round = 0; round < ROUNDS_MAX && rows.stream().anyMatch(isMissing); round++) {
      if (round % ROUNDS_OF_VALUES == 0) {
        fill(groups);
      }
      Collections.shuffle(rows, random);
      if (round % ROUNDS_OF_VALUES < ROUNDS_OF_VALUES / 2) {
        rows.sort(Comparator.comparing(row -> !isMissing.test(row)));
      }
      round(rows, groups);
    }
    assertEquals(
        List.of(),
        rows.stream().filter(isMissing).map(CommandSpec::name).sorted().toList(),
        "these rules were hardly used; add calls to LargeValueCalls, or make the rows WHOLE");
    assertEquals(Set.of(), needlesslyWhole, "-Dtest.seed=" + TestSeed.VALUE);
    assertEquals(List.of(), whole.stream().filter(forwarded::containsKey).toList());
  }

  /**
   * Takes rows and calls each several times, until the mirror would refuse a server that it does
   * not write for. Returns the row that has caused that. The replica gets no later batch.
   */
  Optional<String> runUntilRefused(Deque<CommandSpec> rows, Set<String> groups, int times)
      throws IOException {
    isStranger = true;
    while (!rows.isEmpty()) {
      CommandSpec row = rows.remove();
      fill(groups);
      // A row that is newer than the follower gets more tries, so that some call succeeds.
      for (int i = 0; i < (row.since().compareTo("7.1") > 0 ? 20 * times : times); i++) {
        round(List.of(row), groups);
        if (isRefused()) {
          return Optional.of(row.name());
        }
      }
    }
    return Optional.empty();
  }

  private boolean isRefused() {
    return isStranger && mirror.status().isTargetSpecific();
  }

  private static String groupOf(CommandSpec row) {
    return row.name().startsWith("series_") ? "timeseries" : row.group();
  }

  void fill(Set<String> groups) throws IOException {
    hasReleased = false;
    hasFullCounter = false;
    for (int n = 0; n < 3; n++) {
      for (String each : groups) {
        calls.fill(each, n).forEach(words -> write(words, false));
      }
    }
    write(LargeValueCalls.link(), false);
    assertTrue(cut().size() > groups.size(), "the group has refused the values");
  }

  private void round(List<CommandSpec> rows, Set<String> groups) throws IOException {
    Map<String, List<String>> callOfKey = new HashMap<>();
    Map<String, String> rowOfKey = new HashMap<>();
    Set<String> large =
        keys.stream().filter(key -> bytesOf(key) > LARGE_BYTES).collect(Collectors.toSet());
    for (CommandSpec row : rows) {
      List<String> words = calls.next(row, groups);
      List<String> its = words.isEmpty() ? List.of() : keysOf(words);
      if (!its.isEmpty() && its.stream().noneMatch(callOfKey::containsKey)) {
        its.forEach(key -> callOfKey.put(key, words));
        its.forEach(key -> rowOfKey.put(key, row.name()));
        write(words, !row.isInternal() && random.nextInt(8) == 0);
      }
    }
    Set<String> sent = new HashSet<>();
    for (List<String> command : cut()) {
      if (!WHOLE_KEYS.contains(command.getFirst()) && !command.getFirst().equals("SELECT")) {
        sent.add(rowOfKey.get(command.get(command.getFirst().equals("XGROUP") ? 2 : 1)));
      } else if (large.contains(command.get(1)) && bytesOf(command.get(1)) > LARGE_BYTES) {
        List<String> call = callOfKey.get(command.get(1));
        if (call != null && !mayBeWhole(call) && encodedBytes(call) <= bytesOf(command.get(1))) {
          needlesslyWhole.add(String.join(" ", call).replaceAll("\\S{80,}", "…"));
        }
      }
    }
    sent.forEach(row -> forwarded.merge(row, 1, Integer::sum));
    sweep();
    compare(callOfKey);
  }

  /** The reference lets a key be sent whole if its call is longer, as an ARRING's can be. */
  private static int encodedBytes(List<String> call) {
    RespWriter out = new RespWriter(256);
    out.array(call.size());
    call.forEach(word -> out.bulk(WrittenArchive.bytes(word)));
    return out.length();
  }

  /** The size of a key in the mirror; 0 if it is absent. */
  private long bytesOf(String key) {
    Keyspace keyspace = mirror.replicas().get(group).keyspace();
    byte[] name = WrittenArchive.bytes(key);
    long entry = keyspace.find(name, 0, name.length, archive.time);
    return entry == Keyspace.ABSENT ? 0 : keyspace.memory().roughBytes(entry);
  }

  private boolean mayBeWhole(List<String> call) {
    CommandSpec row = rowOf(call);
    String text = String.join(" ", call).toLowerCase(Locale.ROOT);
    boolean isOlder = !profile.server().hasStreamExtensions();
    return !row.effects().mirror().forwards()
        || neverForwarded.contains(row.name())
        || WHOLE_CALLS.matcher(text).matches()
        || (hasFullCounter && row.name().equals("cms.incrby"))
        || (isOlder && row.effects().mirror() == MirrorRule.PENDING && hasReleased);
  }

  private static CommandSpec rowOf(List<String> words) {
    CommandSpec row = TABLE.find(words.getFirst());
    return row == null ? TABLE.internal(words.getFirst()) : row.refine(argsOf(words));
  }

  private static Args argsOf(List<String> words) {
    return Args.of(words.stream().skip(1).map(WrittenArchive::bytes).toList());
  }

  private static List<String> keysOf(List<String> words) {
    List<String> found = new ArrayList<>();
    KeyCursor cursor = new KeyCursor();
    for (cursor.reset(rowOf(words), argsOf(words)); cursor.next(); ) {
      found.add(words.get(1 + cursor.index()));
    }
    return found;
  }

  /** Logs a call in either protocol, by itself or inside a script. */
  void write(List<String> words, boolean isInScript) {
    List<String> its = keysOf(words);
    keys.addAll(its);
    hasReleased |= words.getFirst().equalsIgnoreCase("xnack");
    hasFullCounter |=
        words.getFirst().equalsIgnoreCase("cms.incrby") && words.contains("4294967295");
    if (!isInScript) {
      int flags = random.nextBoolean() ? CommandCodec.RESP3 : 0;
      archive.write(group, WrittenArchive.encode(rowOf(words), flags, argsOf(words)));
      return;
    }
    byte[] header =
        ScriptRequest.header(
            ScriptRequest.VERSION_7, Script.sha1(WrittenArchive.bytes(SCRIPT)), 0, "");
    List<byte[]> script = Words.of(header, "", SCRIPT, its.size());
    its.forEach(key -> script.add(WrittenArchive.bytes(key)));
    words.forEach(word -> script.add(WrittenArchive.bytes(word)));
    archive.write(group, WrittenArchive.internal("run_script", script));
  }

  /** Removes the expired keys and fields, as a leader does. */
  private void sweep() throws IOException {
    StringBuilder names = new StringBuilder();
    List<String> swept = keys.stream().filter(key -> key.length() < 128).toList();
    swept.forEach(key -> names.append((char) key.length()).append(key));
    byte[] bytes = WrittenArchive.bytes(names.toString());
    archive.log(group, entry -> entry.addSweep(swept.size(), bytes, bytes.length));
    cut();
  }

  /** Stores a cut, and returns the batch that the replica has executed. */
  List<List<String>> cut() throws IOException {
    archive.store(true);
    parser.commands = List.of();
    String lastReset = parser.reset;
    for (boolean hasWorked = true; hasWorked; ) {
      hasWorked = mirror.advance(parser);
    }
    assertTrue(keys.isEmpty() || lastReset.equals(parser.reset), parser.reset);
    if (!isRefused()) {
      replica.execute(parser.commands);
    }
    return parser.commands.stream()
        .map(words -> words.stream().map(w -> new String(w, StandardCharsets.ISO_8859_1)).toList())
        .toList();
  }

  void compare(Map<String, List<String>> callOfKey) throws IOException {
    ByteArrayOutputStream dump = new ByteArrayOutputStream();
    RdbWriter to = new RdbWriter(dump::write, profile.server());
    mirror.dump(to);
    to.end();
    if (isRefused()) {
      return;
    }
    Map<Key, PlainFollower.Value> own = PlainFollower.values(replica.dump(), 0);
    PlainFollower.values(new RdbInput(dump.toByteArray(), 0, dump.size(), Integer.MAX_VALUE), 0)
        .forEach((key, source) -> {
          PlainFollower.Value value = own.remove(key);
          assertTrue(
              value != null
                  && value.expireAt() == source.expireAt()
                  && value.summary().isAlike(source.summary()),
              () ->
                  "%s differs after %s with -Dtest.seed=%d"
                      .formatted(key, callOfKey.get(key.toString()), TestSeed.VALUE));
        });
    assertNull(own.keySet().stream().findAny().orElse(null), "only the follower has this key");
  }

  @Override
  public void close() {
    mirror.close();
    parser.close();
  }
}
