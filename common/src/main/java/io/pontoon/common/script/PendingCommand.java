package io.pontoon.common.script;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.Trait;
import io.pontoon.common.lua.vm.Arguments;
import io.pontoon.common.lua.vm.LuaError;
import io.pontoon.common.lua.vm.LuaTable;
import io.pontoon.common.lua.vm.Machine;
import io.pontoon.common.lua.vm.Meter;
import io.pontoon.common.lua.vm.NumberText;
import io.pontoon.common.lua.vm.Values;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.DoubleText;
import io.pontoon.common.topology.ClusterVersion;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** The command of the latest {@code redis.call} or {@code redis.pcall}. */
final class PendingCommand {
  private static final int STEPS_PER_COMMAND = 20;
  private static final int INITIAL_BYTES = 256;
  private static final int INITIAL_WORDS = 16;

  /** The rows by their usual spellings. A script's constant keeps its hash code between calls. */
  private static final Map<String, CommandSpec> BY_NAME = byName();

  final Args args = new Args();
  private String[] texts = new String[INITIAL_WORDS];

  /** Null when the command is unknown. */
  CommandSpec spec;

  /** Whether an error is raised, as by {@code redis.call}, and not returned. */
  boolean raises;

  /** Commands that need a later cluster version are unknown. */
  int clusterVersion = ClusterVersion.CURRENT;

  boolean followsRedis8 = true;

  /** The commands that the run has called so far. */
  long calls;

  /** Suspends the run, unless Redis would refuse the command without trying it. */
  Object begin(Arguments words, boolean raising) {
    raises = raising;
    calls++;
    String malformed = read(words);
    String refusal = malformed == null ? refusal() : malformed;
    if (refusal == null) {
      return Machine.SUSPEND;
    }
    LuaTable error =
        malformed == null
            ? ErrorTables.ofCommand(words.meter(), "ERR " + refusal)
            : ErrorTables.of(words.meter(), "ERR " + refusal);
    if (raises) {
      throw LuaError.ofValue(error);
    }
    return error;
  }

  private String refusal() {
    if (spec == null) {
      return "Unknown Redis command called from script";
    }
    if (!spec.accepts(args.count())) {
      return "Wrong number of args calling Redis command from script";
    }
    // Since Redis 7.2 a script may call BLPOP and its like; as within MULTI, they do not wait.
    boolean pops = spec.has(CommandSpec.Flag.BLOCKING) && spec.hasKeys();
    boolean isForRouter = followsRedis8 && (spec.has(Trait.WAITS) || spec.has(Trait.DEBUGS));
    return spec.has(CommandSpec.Flag.NOSCRIPT) && !pops && !isForRouter
        ? "This Redis command is not allowed from script"
        : null;
  }

  /**
   * Fills {@link #spec} and {@link #args}; returns why the words are no command at all, or null.
   */
  String read(Arguments words) {
    if (words.count() == 0) {
      return "Please specify at least one argument for this redis lib call";
    }
    Meter meter = words.meter();
    meter.charge(STEPS_PER_COMMAND + words.count());
    int count = words.count();
    texts = count > texts.length ? new String[2 * count] : texts;
    long size = 0;
    for (int i = 0; i < count; i++) {
      Object word = words.get(i + 1);
      if (!Values.isText(word)) {
        return "Lua redis lib command arguments must be strings or integers";
      }
      texts[i] = word instanceof Double number ? text(meter, number) : (String) word;
      size += texts[i].length();
    }
    meter.allocate(size);
    fill(count, (int) size);
    return null;
  }

  /** All digits, unlike Lua's own conversion. */
  private static String text(Meter meter, double number) {
    if (number == 0) {
      return "0";
    }
    meter.charge((double) (long) number == number ? 1 : NumberText.STEPS);
    return Double.isNaN(number) ? "-nan" : DoubleText.of(number);
  }

  @SuppressWarnings("deprecation") // This getBytes takes each character as one byte, which it is.
  private void fill(int count, int size) {
    byte[] bytes =
        args.array().length > size ? args.array() : new byte[Math.max(size, INITIAL_BYTES)];
    args.reset(bytes);
    for (int i = 0, at = 0; i < count; at += texts[i++].length()) {
      texts[i].getBytes(0, texts[i].length(), bytes, at);
      if (i > 0) {
        args.add(at, texts[i].length());
      }
    }
    CommandSpec named = BY_NAME.get(texts[0]);
    named = named != null ? named : CommandTable.standard().find(bytes, 0, texts[0].length());
    Arrays.fill(texts, 0, count, null); // The meter no longer counts these strings.
    spec = named == null || named.clusterVersion() > clusterVersion ? null : named.refine(args);
  }

  private static Map<String, CommandSpec> byName() {
    Map<String, CommandSpec> rows = new LinkedHashMap<>();
    for (CommandSpec row : CommandTable.standard().all()) {
      rows.put(row.name(), row);
      rows.put(row.name().toUpperCase(Locale.ROOT), row);
    }
    return Collections.unmodifiableMap(rows);
  }
}
