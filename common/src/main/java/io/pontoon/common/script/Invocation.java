package io.pontoon.common.script;

import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.Publications;
import io.pontoon.common.command.RedisVersion;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.lua.vm.LuaTable;
import io.pontoon.common.lua.vm.Meter;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.Database;
import java.util.Arrays;
import java.util.List;

/**
 * One EVAL or FCALL: the script with its keys and arguments, and the rules that hold wherever it
 * runs, in a group or in a router. It points into the command's arguments, which must not change
 * while it is used. Any thread may read it.
 */
public final class Invocation {
  /** The error of a write command in a script that may only read. */
  public static final String WRITE_REFUSED =
      "ERR Write commands are not allowed from read-only scripts.";

  /** The Lua memory of a script that its group runs in slices. */
  public static final long SLICED_MEMORY = 64 << 20;

  private static final long ENTRY_MEMORY = 32 << 20;

  /** Heap for each argument beside its bytes, about. */
  private static final int ARGUMENT_OVERHEAD = 128;

  private final Script script;
  private final ScriptFunction function;
  private final Args args;
  private final int firstKey;
  private final int firstArgument;
  private final boolean readOnly;

  /** Null until {@link #keys} is called. Immutable, so threads may race for it. */
  private List<byte[]> keys;

  private Invocation(Script script, ScriptFunction function, Args args, int at, boolean readOnly) {
    this.script = script;
    this.function = function;
    this.args = args;
    this.firstKey = at + 1;
    this.firstArgument = firstKey + Integer.parseInt(args.text(at));
    this.readOnly = readOnly || hasNoWrites(function);
  }

  /** The Lua memory of a script in one log entry, if so many of its bytes were uploaded. */
  public static long entryMemory(long uploaded) {
    return ENTRY_MEMORY + 2 * uploaded;
  }

  /** The most Lua memory that it could get if one group had all its keys. */
  public long memoryInGroup() {
    return Math.max(SLICED_MEMORY, entryMemory(CommandCodec.sizeBound(args)));
  }

  /** The size of the client's command, in bytes. */
  public int bytes() {
    return CommandCodec.sizeBound(args);
  }

  /** The number of its keys and arguments. */
  public int words() {
    return args.count() - firstKey;
  }

  /** Redis's error when argument {@code at} is no number of keys that follow it; else null. */
  public static String numkeysError(Args args, int at, boolean isFunction) {
    String text = args.text(at);
    long count;
    try {
      count = Long.parseLong(text);
    } catch (NumberFormatException notOne) {
      count = 0;
    }
    if (!Long.toString(count).equals(text)) {
      return isFunction
          ? "ERR Bad number of keys provided"
          : "ERR value is not an integer or out of range";
    }
    if (count >= args.count() - at) {
      return "ERR Number of keys can't be greater than number of args";
    }
    return count < 0 ? "ERR Number of keys can't be negative" : null;
  }

  /** With the keys and arguments behind argument {@code at}, which has no {@link #numkeysError}. */
  public static Invocation of(
      Script script, ScriptFunction function, Args args, int at, boolean readOnly) {
    return new Invocation(script, function, args, at, readOnly);
  }

  public Script script() {
    return script;
  }

  public ScriptFunction function() {
    return function;
  }

  /** By the command (EVAL_RO) or by the flag {@code no-writes}. */
  public boolean readOnly() {
    return readOnly;
  }

  /** As the client knows them, without the prefix of a database. */
  public List<byte[]> keys() {
    List<byte[]> known = keys;
    if (known == null) {
      known = words(firstKey, firstArgument);
      keys = known;
    }
    return known;
  }

  public List<byte[]> argv() {
    return words(firstArgument, args.count());
  }

  private List<byte[]> words(int from, int to) {
    byte[][] words = new byte[to - from][];
    for (int i = from; i < to; i++) {
      words[i - from] = Arrays.copyOfRange(args.array(), start(i), args.offset(i) + args.length(i));
    }
    return List.of(words);
  }

  /** Where argument {@code i} begins for the script. */
  private int start(int i) {
    int from = args.offset(i);
    return i < firstArgument
        ? from + Database.prefixLength(args.array(), from, args.length(i))
        : from;
  }

  private int length(int i) {
    return args.offset(i) + args.length(i) - start(i);
  }

  private LuaTable table(Meter meter, int from, int to) {
    LuaTable table = LuaTable.forList(meter, to - from);
    for (int i = from; i < to; i++) {
      table.set(i - from + 1, meter.string(args.array(), start(i), length(i)));
    }
    return table;
  }

  /** Whether the function has promised to write nothing. */
  public static boolean hasNoWrites(ScriptFunction function) {
    return function.flags().contains("no-writes");
  }

  /**
   * Begins a run that may take so many bytes beside those of its arguments; {@code seed} is for
   * math.random.
   */
  public ScriptRun start(long memoryMax, long seed, boolean followsRedis8, RedisVersion version) {
    long bytes = 0;
    for (int i = firstKey; i < args.count(); i++) {
      bytes += length(i) + ARGUMENT_OVERHEAD;
    }
    ScriptRun run =
        new ScriptRun(
            script,
            function.name(),
            meter -> table(meter, firstKey, firstArgument),
            meter -> table(meter, firstArgument, args.count()),
            memoryMax + bytes,
            followsRedis8,
            version);
    run.seed(seed);
    return run;
  }

  /** Whether it may grow the data while memory is short. Any script may once it has written. */
  public boolean allowsOom() {
    return function.flags().contains("allow-oom");
  }

  /** Whether it does not even begin while memory is short. */
  public boolean needsMemory() {
    return function.hasFlags() && !readOnly && !allowsOom();
  }

  /** Redis's error when the script may not call this command; else null. */
  public String refusal(ScriptRun run, CommandSpec spec, Args args) {
    if (readOnly && (spec.isWrite() || Publications.takes(spec) || spec.name().equals("pfcount"))) {
      return WRITE_REFUSED;
    }
    if (!run.followsRedis8() && spec.name().startsWith("xread") && hasBlock(args)) {
      return "ERR " + spec.name() + " command is not allowed with BLOCK option from scripts";
    }
    return spec.hasWholeKeys(args.count()) ? null : CommandErrors.wrongArity(spec);
  }

  private static boolean hasBlock(Args args) {
    for (int i = 0; i < args.count() && !args.is(i, "STREAMS"); i += args.is(i, "GROUP") ? 3 : 1) {
      if (args.is(i, "BLOCK")) {
        return true;
      }
    }
    return false;
  }
}
