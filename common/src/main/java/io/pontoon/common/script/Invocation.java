package io.pontoon.common.script;

import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.Publications;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.Database;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * One EVAL or FCALL: the script with its keys and arguments, and the rules that hold wherever it
 * runs, in a group or in a router. Immutable.
 *
 * @param keys as the client knows them, without the prefix of a database
 * @param readOnly by the command (EVAL_RO) or by the flag {@code no-writes}
 */
public record Invocation(
    Script script,
    ScriptFunction function,
    List<byte[]> keys,
    List<byte[]> argv,
    boolean readOnly) {
  /** Heap for each argument beside its bytes, about. */
  private static final int ARGUMENT_OVERHEAD = 128;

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

  /**
   * Copies the keys and arguments behind argument {@code at}, which has no {@link #numkeysError}.
   */
  public static Invocation of(
      Script script, ScriptFunction function, Args args, int at, boolean readOnly) {
    int firstArgument = at + 1 + Integer.parseInt(args.text(at));
    List<byte[]> keys = new ArrayList<>(firstArgument - at - 1);
    List<byte[]> argv = new ArrayList<>(args.count() - firstArgument);
    for (int i = at + 1; i < firstArgument; i++) {
      int from = args.offset(i);
      int prefix = Database.prefixLength(args.array(), from, args.length(i));
      keys.add(Arrays.copyOfRange(args.array(), from + prefix, from + args.length(i)));
    }
    for (int i = firstArgument; i < args.count(); i++) {
      argv.add(args.bytes(i));
    }
    return new Invocation(script, function, keys, argv, readOnly || hasNoWrites(function));
  }

  /** Whether the function has promised to write nothing. */
  public static boolean hasNoWrites(ScriptFunction function) {
    return function.flags().contains("no-writes");
  }

  /**
   * Begins a run that may take so many bytes beside those of its arguments; {@code seed} is for
   * math.random.
   */
  public ScriptRun start(long memoryMax, long seed) {
    ScriptRun run =
        new ScriptRun(script, function.name(), keys, argv, memoryMax + bytes(keys) + bytes(argv));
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

  private static long bytes(List<byte[]> words) {
    long bytes = 0;
    for (byte[] word : words) {
      bytes += word.length + ARGUMENT_OVERHEAD;
    }
    return bytes;
  }

  /** Redis's error when the script may not call this command; else null. */
  public String refusal(CommandSpec spec, Args args) {
    if (readOnly && (spec.isWrite() || Publications.takes(spec) || spec.name().equals("pfcount"))) {
      return "ERR Write commands are not allowed from read-only scripts.";
    }
    if (spec.name().startsWith("xread") && hasBlock(args)) {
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
