package io.pontoon.tests.sim.large;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.ops.client.Reply;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Runs the cases of {@code several-groups.txt} on one cluster, and describes their outcomes so that
 * they can be compared. {@code -Drows} selects the cases that contain a regular expression.
 */
@NullMarked
public final class SeveralKeyCases {
  /** The keys in the cases. */
  public static final List<String> KEYS = List.of("$a", "$b", "$c", "$x", "$y", "$word");

  private static final int ELEMENTS = 8;

  private static final Map<String, String> READS =
      Map.of(
          "string", "GET %s",
          "list", "LRANGE %s 0 -1",
          "set", "SMEMBERS %s",
          "zset", "ZRANGE %s 0 -1 WITHSCORES",
          "hash", "HGETALL %1$s; HPERSIST %1$s FIELDS 2 e4 e5",
          "stream", "XRANGE %1$s - +; XINFO GROUPS %1$s",
          "ReJSON-RL", "JSON.GET %s",
          "TSDB-TYPE", "TS.RANGE %1$s - +; TS.INFO %1$s");

  /** The ways to send a command. A write before it forces the router to plan the command. */
  public enum Form {
    ALONE("%s"),
    RELAXED("CONSISTENCY QUORUM; %s"),
    NUMBERED("CLIENT SESSION $session FROM 1; %s"),
    MULTI("WATCH $a $b $c $x; MULTI; %s; EXEC"),
    MULTI_AFTER_WRITES("MULTI; EXPIRE $a 900; EXPIRE $b 900; %s; DBSIZE; EXEC"),
    MULTI_AFTER_FLUSH(
        "MULTI; SELECT 2; FLUSHDB; SELECT 0; EXPIRE $a 900; %s; SELECT 2; FLUSHDB; EXEC"),
    SCRIPT_AFTER_SWAP(
        "EVAL redis.call('SWAPDB',0,2)redis.call('SWAPDB',0,2)"
            + "return{redis.pcall(unpack(ARGV)),redis.call('DBSIZE')} 2 $a $x %s"),
    SCRIPT(
        "EVAL redis.call('EXPIRE',KEYS[1],900)return{redis.pcall(unpack(ARGV)),"
            + "redis.call('EXISTS',KEYS[1],KEYS[2])} 2 $a $x %s");

    private final String pattern;

    Form(String pattern) {
      this.pattern = pattern;
    }

    boolean suits(CommandSpec row) {
      return row.isWrite() ? this != RELAXED : this != NUMBERED;
    }
  }

  public record Case(String type, String command) {
    CommandSpec row() {
      String name = command.substring(0, command.indexOf(' '));
      return CommandTable.standard().find(name.toLowerCase(Locale.ROOT));
    }
  }

  private final List<String> names;
  private final int bytes;
  private final Function<List<String[]>, List<Reply>> connection;
  private int sessions;

  /**
   * @param names of the {@link #KEYS}
   * @param bytes the size of a value
   * @param connection sends a pipeline on a new connection, and returns its replies
   */
  public SeveralKeyCases(
      List<String> names, int bytes, Function<List<String[]>, List<Reply>> connection) {
    this.names = names;
    this.bytes = bytes;
    this.connection = connection;
  }

  static List<Case> all() {
    try (InputStream in = SeveralKeyCases.class.getResourceAsStream("/several-groups.txt")) {
      return new String(Objects.requireNonNull(in).readAllBytes(), ISO_8859_1)
          .lines()
          .filter(line -> !line.isEmpty() && !line.startsWith("#"))
          .map(line -> line.split(" ", 2))
          .map(words -> new Case(words[0], words[1]))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The selected cases that can be sent in this form. */
  public static List<Case> of(Form form) {
    String selection = ".*(" + System.getProperty("rows", "") + ").*";
    return all().stream()
        .filter(each -> form.suits(each.row()))
        .filter(each -> (each.type + " " + each.command).matches(selection))
        .toList();
  }

  /** The names of the keys that the command uses. */
  List<String> keysOf(Case tested) {
    return KEYS.stream().filter(tested.command::contains).map(this::resolved).toList();
  }

  /** Creates the values that the command finds. */
  public void fill(Case tested) {
    prepare("DEL " + String.join(" ", KEYS) + "; SET $word word");
    boolean isSeries = tested.type.equals("series");
    Stream.of("$a", "$b", "$c")
        .filter(key -> isSeries || tested.type.equals("names") || tested.command.contains(key))
        .forEach(key -> prepare(filling(tested.type, key)));
    if (isSeries) {
      prepare("TS.CREATERULE $a $b AGGREGATION sum 10");
    }
  }

  /** Executes the command, and describes its reply. */
  public String reply(Form form, Case tested) {
    boolean isUnordered = tested.row().tips().contains("nondeterministic_output_order");
    return shown(run(form.pattern.formatted(tested.command)).getLast(), isUnordered);
  }

  /** Describes all values. */
  public String contents() {
    StringBuilder contents = new StringBuilder();
    List<Reply> types = run("TYPE " + String.join("; TYPE ", KEYS));
    for (int i = 0; i < KEYS.size(); i++) {
      String key = KEYS.get(i);
      String type = types.get(i).text();
      if (!type.equals("none")) {
        String reads = READS.getOrDefault(type, "DUMP %s").formatted(key) + "; PERSIST " + key;
        boolean isUnordered = type.equals("set") || type.equals("hash");
        contents.append(' ').append(key).append('=');
        run(reads).forEach(reply -> contents.append(shown(reply, isUnordered)));
      }
    }
    return contents + " " + shown(run("SELECT 1; GETDEL $x").getLast(), false);
  }

  /** The commands that create a value. The values of the three keys overlap in part. */
  private String filling(String type, String key) {
    if (type.equals("names")) {
      return switch (key) {
        case "$a" -> filling("string", key);
        case "$b" -> filling("hash", key) + "; HSET $b number -5";
        default -> "RPUSH $c $b $word $a $y $b";
      };
    }
    int first = 2 * KEYS.indexOf(key);
    String commands =
        switch (type) {
          case "string" -> "SETRANGE @ " + bytes + " end; SETRANGE @ 0 @";
          case "biglist" -> "RPUSH @ $big";
          case "bigset" -> "SADD @ $big";
          case "hll" -> "PFADD @ " + numbers(first, "#");
          case "tdigest" -> "TDIGEST.CREATE @; TDIGEST.ADD @ " + numbers(first, "#");
          case "series" -> "TS.CREATE @; TS.MADD " + numbers(first, "@ # #.#7");
          case "cms" -> "CMS.INITBYDIM @ " + bytes / 8 + " 2; " + each(first, "CMS.INCRBY @ # 1#");
          case "json" -> "JSON.SET @ $ {}; " + each(first, "JSON.SET @ $.e# \"~\"");
          case "stream" -> each(first, "XADD @ #-1 field ~") + "; XGROUP CREATE @ g 0";
          case "hash" -> each(first, "HSET @ e# ~") + "; HEXPIRE @ 900 FIELDS 1 e4";
          case "list" -> each(first, "RPUSH @ #~");
          case "set" -> each(first, "SADD @ #~");
          case "zset" -> each(first, "ZADD @ # #~");
          case "geo" -> each(first, "GEOADD @ 10.# 10 #~");
          default -> throw new IllegalArgumentException("no type " + type);
        };
    return commands.replace("@", key);
  }

  private String each(int first, String command) {
    String filled = command.replace("~", "f".repeat(bytes / ELEMENTS));
    return IntStream.range(first, first + ELEMENTS)
        .mapToObj(i -> filled.replace("#", Integer.toString(i)))
        .collect(Collectors.joining("; "));
  }

  private String numbers(int first, String pattern) {
    return IntStream.range(first, first + Math.min(bytes / 8, 3_000))
        .mapToObj(i -> pattern.replace("#", Integer.toString(i)))
        .collect(Collectors.joining(" "));
  }

  private void prepare(String pipeline) {
    for (Reply reply : run(pipeline)) {
      assertFalse(reply.isError(), () -> shortened(pipeline) + ": " + reply);
    }
  }

  private List<Reply> run(String pipeline) {
    return connection.apply(
        Stream.of(pipeline.split("; ", -1))
            .map(line -> Stream.of(line.split(" ", -1)).map(this::resolved).toArray(String[]::new))
            .toList());
  }

  private String resolved(String word) {
    if (word.equals("$session")) {
      return "session" + ++sessions;
    }
    return word.contains("$big")
        ? word.replace("$big", "b".repeat(bytes))
        : KEYS.contains(word) ? names.get(KEYS.indexOf(word)) : word;
  }

  private static String shown(Reply reply, boolean isUnordered) {
    if (reply.parts() == null) {
      String text = reply.type() + String.valueOf(reply.text());
      return reply.isError() ? text : shortened(text);
    }
    Stream<String> parts = reply.parts().stream().map(each -> shown(each, isUnordered));
    String all = (isUnordered ? parts.sorted() : parts).toList().toString();
    return all.contains("-ERR") ? all : shortened(all);
  }

  private static String shortened(String text) {
    return text.length() <= 60
        ? text
        : text.substring(0, 30) + "..." + text.length() + "/" + text.hashCode();
  }
}
