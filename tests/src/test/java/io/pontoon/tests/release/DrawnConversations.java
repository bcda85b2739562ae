package io.pontoon.tests.release;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandSpec.Argument;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.sample.CommandSampler;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Draws short conversations for every data command of a release: values of its type, well-formed
 * and malformed commands, and reads of the result. Each has its own keys, and depends on no clock.
 */
final class DrawnConversations {
  private static final int CONVERSATIONS_OF_ROW = 2;
  private static final int WELL_FORMED = 5;
  private static final int MALFORMED = 2;
  private static final List<String> JUNK = List.of("x", "", "-1", "nan", "99999999999999999999");

  /**
   * For each type's command group: the commands that fill the key K, followed by one that reads it.
   */
  private static final Map<String, List<String>> TYPES =
      table(
          "string: SET K 7;GET K",
          "bitmap: SET K abc;GET K",
          "hyperloglog: PFADD K a b K;PFCOUNT K",
          "hash: HSET K a 1 b K;HGETALL K",
          "list: RPUSH K a 7 b a;LRANGE K 0 -1",
          "set: SADD K a 1 K;SMEMBERS K",
          "sorted-set: ZADD K 1 a 2 b 2.5 c;ZRANGE K 0 -1 WITHSCORES",
          "geo: GEOADD K 13.36 38.11 a 15.08 37.5 b 13.5 38 c;ZRANGE K 0 -1 WITHSCORES",
          "stream: XADD K 1-1 a 1;XADD K 2-1 b 2;XGROUP CREATE K g 0;"
              + "XREADGROUP GROUP g a COUNT 1 STREAMS K >;XINFO GROUPS K",
          "json: JSON.SET K $"
              + " {\"a\":[1,2,3],\"n\":1,\"s\":\"x\",\"b\":true,\"o\":{\"n\":2}};JSON.GET K",
          "bf: BF.INSERT K CAPACITY 2 ITEMS a b;BF.INFO K",
          "cf: CF.INSERT K CAPACITY 4 ITEMS a a b;CF.MEXISTS K a b c",
          "cms: CMS.INITBYDIM K 300 2;CMS.INCRBY K a 1 b 2;CMS.QUERY K a b c",
          "topk: TOPK.RESERVE K 2 8 2 1;TOPK.ADD K a b;TOPK.LIST K WITHCOUNT",
          "tdigest: TDIGEST.CREATE K;TDIGEST.ADD K 1 2 3 4 5 9;TDIGEST.QUANTILE K 0 0.5 1",
          "timeseries: TS.ADD K 5 1.5 DUPLICATE_POLICY SUM LABELS a b;TS.ADD K 12 2;TS.RANGE K - +",
          "array: ARINSERT K a 7 b;ARSET K 9 1.5;ARSCAN K 0 99",
          "vector-set: VADD K VALUES 2 1 2 a SETATTR {\"n\":2};VADD K VALUES 2 2 -1 b;VRANGE K - +",
          "suggestion: FT.SUGADD K able 1;FT.SUGADD K b 2 PAYLOAD p;FT.SUGGET K a WITHSCORES");

  private final SplittableRandom random = new SplittableRandom(1);
  private final CommandSampler sampler = new CommandSampler(random, "", () -> 0);
  private final List<String> rows;
  private final List<String> types;
  private final Map<String, String> payloads = new TreeMap<>();
  private String prefix = "";
  private int serial;

  /**
   * Asks the release at this port for the arguments that only a server can produce, such as dumps.
   */
  DrawnConversations(List<String> rows, int port) {
    this.rows = rows;
    types =
        TYPES.keySet().stream().filter(type -> has(words(TYPES.get(type).getFirst(), ""))).toList();
    sampler.prefer(this::choose);
    try (RespConnection client = RespConnection.open(port)) {
      client.call("RPUSH", "list", "a", "7");
      client.call("BF.RESERVE", "bf", "0.1", "2");
      client.call("CF.INSERT", "cf", "CAPACITY", "4", "ITEMS", "a");
      payloads.put("generic", client.call("DUMP", "list").text());
      for (String type : List.of("bf", "cf")) {
        Reply chunk = client.call(type + ".SCANDUMP", type, "0");
        payloads.put(type, chunk.isError() ? "" : chunk.texts().getLast());
      }
    }
  }

  private static Map<String, List<String>> table(String... lines) {
    Map<String, List<String>> table = new TreeMap<>();
    for (String line : lines) {
      String[] sides = line.split(": ", 2);
      table.put(sides[0], List.of(sides[1].split(";", -1)));
    }
    return table;
  }

  private static List<String> words(String template, String key) {
    return Arrays.stream(template.split(" ", -1))
        .map(word -> word.equals("K") ? key : word)
        .toList();
  }

  private boolean has(List<String> command) {
    return rows.contains(Conversation.rowOf(command));
  }

  List<Conversation> all() {
    List<Conversation> all = new ArrayList<>();
    for (CommandSpec row : CommandSampler.dataRows(CommandTable.standard())) {
      if (rows.contains(row.name()) && !row.group().matches("cluster|scripting|pubsub|search")) {
        for (int i = 0; i < CONVERSATIONS_OF_ROW; i++) {
          all.add(draw(row));
          all.add(draw(row).inResp3());
        }
      }
    }
    List<List<String>> tooShort =
        rows.stream()
            .filter(name -> !Conversation.row(name).accepts(name.contains("|") ? 1 : 0))
            .map(name -> List.of(name.split("\\|", -1)))
            .toList();
    all.add(new Conversation("every command without its arguments", tooShort));
    return all;
  }

  /**
   * Generates a conversation for one command. Keys 0 and 1 have the row's type, key 2 is missing,
   * and key 3 has another type.
   */
  private Conversation draw(CommandSpec row) {
    // Give these commands keys of one slot. With keys in several groups, the reply could be the
    // error of any of those groups.
    prefix = row.name().matches("xread.*|json.mset") ? "{" + ++serial + "}:" : ++serial + ":";
    String type = TYPES.containsKey(row.group()) ? row.group() : pick(types);
    if (row.name().startsWith("sort") && types.contains("list")) {
      type = pick(List.of("list", "sorted-set"));
    }
    List<String> templates = TYPES.get(type);
    List<List<String>> commands = new ArrayList<>();
    if (!row.hasKeys() && !TYPES.containsKey(row.group())) {
      commands.add(List.of("FLUSHALL"));
    }
    for (int key = 0; key < 2; key++) {
      for (String template : templates.subList(0, templates.size() - 1)) {
        commands.add(words(template, prefix + key));
      }
    }
    boolean isString = type.matches("string|bitmap|hyperloglog");
    commands.add(words(isString ? "RPUSH K a" : "SET K a", prefix + 3));
    for (int i = 0; i < WELL_FORMED + MALFORMED; i++) {
      commands.add(predictable(row, i >= WELL_FORMED));
      if (row.name().equals("spop")) { // SPOP leaves a random set of members.
        commands.add(List.of("DEL", prefix + 0, prefix + 1));
        commands.add(words("SADD K a b c", prefix + 0));
      }
    }
    for (int key = 0; key < 3 && row.isWrite(); key++) {
      commands.add(words(templates.getLast(), prefix + key));
    }
    commands.removeIf(command -> !has(command));
    return new Conversation(Conversation.DRAWN + prefix + " " + row.name(), commands);
  }

  private List<String> predictable(CommandSpec row, boolean isMalformed) {
    while (true) {
      List<String> words = new ArrayList<>(sampler.next(row));
      // Long texts would make collections large, and so the order of their members random.
      words.replaceAll(word -> word.matches("x{50,}") ? "xx" : word);
      if (isMalformed) {
        damage(words, row.name().contains("|") ? 2 : 1);
      }
      if (!isUnpredictable(row, words)) {
        return words;
      }
    }
  }

  private void damage(List<String> words, int first) {
    int at = first + random.nextInt(words.size() - first + 1);
    if (at == words.size()) {
      words.add(pick(JUNK));
    } else if (words.get(at).startsWith(prefix)) {
      words.set(at, prefix + 3);
    } else if (random.nextInt(4) == 0) {
      words.removeLast();
    } else {
      words.set(at, pick(JUNK));
    }
  }

  private static boolean isUnpredictable(CommandSpec row, List<String> words) {
    return (row.group().matches("stream|timeseries") && words.contains("*"))
        || (row.name().matches("ts\\...crby") && !words.contains("TIMESTAMP"))
        || (row.name().equals("topk.reserve") && words.size() == 3);
  }

  private String choose(CommandSpec row, Argument argument) {
    if (argument.type().equals("key")) {
      return prefix + pick(List.of(0, 0, 0, 0, 1, 1, 1, 2, 2, 2, 3));
    } else if (argument.type().equals("unix-time")) {
      long millis = random.nextInt(6) == 0 ? 1_000_000 : FixtureWorkload.EPOCH_MILLIS;
      return Long.toString(argument.name().endsWith("milliseconds") ? millis : millis / 1_000);
    }
    // Any two TTLs differ by at least an hour, so the options GT and LT compare them the same way
    // whatever the clock says.
    long seconds = 3_600L * (1 + ++serial * 7_919L % 100_003);
    return switch (argument.name()) {
      case "seconds" -> Long.toString(seconds);
      case "milliseconds", "ttl" ->
          row.group().equals("stream") ? "1" : Long.toString(seconds * 1_000);
      case "timeout" -> "0.001";
      case "min-idle-time" -> row.name().equals("xreadgroup") ? "1000000000000000" : "0";
      case "idmp-duration" -> "86400";
      case "decay" -> "1";
      case "serialized-value", "data" -> payloads.get(row.group());
      case "member", "member1", "member2", "field", "element" ->
          random.nextBoolean() ? pick(List.of("a", "b", "c")) : null;
      default -> null;
    };
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
