package io.pontoon.tests.together;

import io.pontoon.tests.together.Access.Verb;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Turns accesses into scripts of all the kinds that a router treats differently. */
@NullMarked
final class PipelineScripts {
  /** Executes triples of command, key and element; a number in place of a key indexes KEYS. */
  private static final String INTERPRETER =
      "local r = {} for i = 1, #ARGV - 1, 3 do"
          + " local c, k, e = ARGV[i], KEYS[tonumber(ARGV[i + 1]) or 0] or ARGV[i + 1], ARGV[i + 2]"
          + " if c == 'LRANGE' then r[#r + 1] = redis.call(c, k, 0, -1)"
          + " elseif c == 'GET' then r[#r + 1] = redis.call(c, k)"
          + " else r[#r + 1] = redis.call(c, k, e) end end";

  /** Loops over its keys, as Redlock's scripts do. */
  private static final String EACH_KEY =
      "local r = {} for i, key in ipairs(KEYS) do r[i] = redis.call('RPUSH', key, ARGV[i]) end";

  /**
   * Lua code that uses up a script's work budget. It follows the script's writes, so a group that
   * aborts the script has to undo them. Each table lookup with the long string is charged as 1,000
   * steps, but takes the time of only one.
   */
  private static final String SPIN =
      " local n = tonumber(ARGV[#ARGV]) if n > 0 then local s = string.rep('x', 32000)"
          + " local t = {[s] = 1} for i = 1, n, 1000 do n = t[s] end end";

  /** A number of Lua steps that exceeds a group's budget for one script. */
  private static final String OVER_BUDGET = "2200000";

  /** Padding that makes a script long enough for groups to store it. */
  private static final String PADDING = " ".repeat(4200);

  /**
   * Only every n-th script exceeds the work budget, because such a script is undone and repeated in
   * the router, which delays its connection.
   */
  private static final int OVER_BUDGET_EVERY = 150;

  /**
   * A script that uses only its declared key, and is charged more Lua steps than the work budget of
   * a log entry.
   */
  private static final String SLOW =
      "local s = string.rep('x', 64000) local t = {[s] = 1} local n for i = 1, 100 do"
          + " n = t[s]".repeat(11)
          + " end return {redis.call('APPEND', KEYS[1], ARGV[1])}";

  private int scripts;

  /**
   * Builds a slow script that executes this {@code APPEND}. A router can send it together with a
   * pipeline's commands for other groups.
   */
  static Call slow(Access append) {
    return new Call(
        List.of("EVAL", SLOW, "1", append.key(), append.element()),
        "EVAL (slow) <" + String.join(" ", append.words()) + ">",
        List.of(append),
        true);
  }

  /**
   * A script that makes these accesses and returns their replies.
   *
   * @param loaded the sources that the connection has sent, which it may call by SHA1; updated
   */
  Call script(Asker client, List<Access> accesses, Set<String> loaded) {
    List<String> keys = new ArrayList<>();
    List<String> argv = new ArrayList<>();
    String kind;
    String source;
    if (accesses.stream().allMatch(access -> access.verb() == Verb.RPUSH) && client.percent(50)) {
      kind = "ipairs";
      source = EACH_KEY;
      accesses.forEach(access -> keys.add(access.key()));
      accesses.forEach(access -> argv.add(access.element()));
    } else if (client.percent(50)) {
      kind = "literal";
      source = literal(accesses, keys, argv);
    } else {
      kind = "interpreter";
      source = INTERPRETER;
      interpreted(client, accesses, keys, argv);
    }
    boolean isOverBudget = ++scripts % OVER_BUDGET_EVERY == 0;
    kind += isOverBudget ? ", over budget" : "";
    argv.add(isOverBudget ? OVER_BUDGET : "0");
    // Often omit SPIN: its loop keeps a router from pipelining the script across groups.
    source += isOverBudget || client.percent(25) ? SPIN + " return r" : " return r";
    if (client.percent(4)) {
      kind += ", long";
      source += PADDING;
    }
    if (client.percent(5)) {
      kind += ", new";
      source += " -- " + scripts;
    }
    boolean bySha = !loaded.add(source) && client.percent(60);
    boolean readOnly = accesses.stream().noneMatch(Access::writes) && client.percent(50);
    String name = (bySha ? "EVALSHA" : "EVAL") + (readOnly ? "_RO" : "");
    List<String> words =
        new ArrayList<>(List.of(name, bySha ? sha1(source) : source, "" + keys.size()));
    words.addAll(keys);
    words.addAll(argv);
    String body =
        accesses.stream()
            .map(access -> String.join(" ", access.words()))
            .collect(Collectors.joining(", "));
    return new Call(
        words, name + " (" + kind + ") KEYS=" + keys + " <" + body + ">", accesses, true);
  }

  /** Builds a script whose source proves that it uses only declared keys. */
  private static String literal(List<Access> accesses, List<String> keys, List<String> argv) {
    StringBuilder source = new StringBuilder("local r = {}");
    for (Access access : accesses) {
      List<String> words = access.words();
      source.append(" r[#r + 1] = redis.call('").append(words.getFirst()).append("'");
      for (int i = 1; i < words.size(); i++) {
        boolean isKey = i == 1 && access.verb() != Verb.PUBLISH;
        (isKey ? keys : argv).add(words.get(i));
        source.append(isKey ? ", KEYS[" + keys.size() : ", ARGV[" + argv.size()).append(']');
      }
      source.append(')');
    }
    return source.toString();
  }

  /**
   * Fills the keys and arguments for {@link #INTERPRETER}. It usually declares the first key, and
   * few of the others.
   */
  private static void interpreted(
      Asker client, List<Access> accesses, List<String> keys, List<String> argv) {
    for (Access access : accesses) {
      boolean declared = access.verb() != Verb.PUBLISH && client.percent(keys.isEmpty() ? 85 : 20);
      if (declared) {
        keys.add(access.key());
      }
      String key = declared ? "" + keys.size() : access.key();
      argv.addAll(List.of(access.command(), key, access.element()));
    }
  }

  private static String sha1(String source) {
    try {
      byte[] bytes = source.getBytes(StandardCharsets.ISO_8859_1);
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(bytes));
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException(impossible);
    }
  }
}
