package io.pontoon.common.script;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.RedisVersion;
import io.pontoon.common.lua.code.Dialect;
import io.pontoon.common.lua.code.FunctionCompiler;
import io.pontoon.common.lua.library.Library;
import io.pontoon.common.lua.syntax.Expression;
import io.pontoon.common.lua.syntax.Parser;
import io.pontoon.common.lua.syntax.SyntaxException;
import io.pontoon.common.lua.vm.Chunk;
import io.pontoon.common.lua.vm.Closure;
import io.pontoon.common.lua.vm.LuaFunction;
import io.pontoon.common.lua.vm.Machine;
import io.pontoon.common.lua.vm.MemoryExceeded;
import io.pontoon.common.lua.vm.Meter;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A compiled EVAL script or function library. Immutable: any thread may begin {@link ScriptRun}s of
 * it.
 */
public final class Script {
  /** In place of the half second that Redis allows for loading a library. */
  private static final long LOAD_STEPS_MAX = 1_000_000;

  private static final long LOAD_MEMORY_MAX = 16 << 20;

  /**
   * The functions of a stored library must not change with a setting, so this version lists them.
   */
  private static final RedisVersion LISTING = RedisVersion.V7_4;

  private final byte[] source;
  private final String sha1;
  private final Chunk chunk;
  private final Dialect dialect;
  private final String libraryName;
  private final List<ScriptFunction> functions;
  private final Map<String, ScriptFunction> byName;
  private final Map<String, LuaFunction> sharedCallbacks;
  private final KeyAnalysis.Proof proof;
  private final long heapBytes;
  private final boolean needsServer;
  private final boolean namesVersion;

  private Script(
      byte[] source, Chunk chunk, Dialect dialect, ScriptFunction body, KeyAnalysis.Proof proof) {
    this.dialect = dialect;
    this.source = source.clone();
    this.chunk = chunk;
    this.proof = proof;
    sha1 = sha1(source);
    libraryName = null;
    needsServer = false;
    namesVersion = false;
    functions = List.of(body);
    byName = Map.of("", body);
    sharedCallbacks = Map.of();
    heapBytes = source.length + chunk.bytes();
  }

  private Script(byte[] source, Chunk chunk, Dialect dialect, String libraryName) {
    this.dialect = dialect;
    this.source = source.clone();
    this.chunk = chunk;
    this.libraryName = libraryName;
    sha1 = sha1(source);
    proof = KeyAnalysis.Proof.NONE;
    Meter meter = new Meter(LOAD_MEMORY_MAX);
    RunContext loading = load(chunk, dialect, meter);
    Registrations loaded = loading.registrations;
    needsServer = loading.usedServer;
    namesVersion = new String(source, StandardCharsets.ISO_8859_1).contains("REDIS_VERSION");
    functions = List.copyOf(loaded.functions);
    byName = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    functions.forEach(function -> byName.putIfAbsent(function.name(), function));
    sharedCallbacks = Closure.shareAll(loaded.callbacks.values()) ? loaded.callbacks : Map.of();
    heapBytes = source.length + chunk.bytes() + meter.bytes();
  }

  /**
   * Compiles the body of an EVAL, in time proportional to its length.
   *
   * @throws ScriptException for a wrong shebang or a syntax error
   */
  public static Script compile(byte[] source) {
    return compile(source, Dialect.STANDARD);
  }

  /** Compiles a script or a library for a log entry of cluster version 5 or earlier. */
  public static Script ofVersion5(byte[] source, boolean isLibrary) {
    return isLibrary ? library(source, Dialect.VERSION_5) : compile(source, Dialect.VERSION_5);
  }

  private static Script compile(byte[] source, Dialect dialect) {
    String text = new String(source, StandardCharsets.ISO_8859_1);
    ScriptFunction body = Shebang.ofScript(text);
    String name = "@user_script";
    try {
      Expression.Lambda tree = Parser.parse(Shebang.body(text));
      Chunk chunk = new Chunk(name, FunctionCompiler.compile(tree, dialect), source.length);
      return new Script(source, chunk, dialect, body, KeyAnalysis.of(tree));
    } catch (SyntaxException e) {
      throw new ScriptException(
          "Error compiling script (new function): " + Chunk.describe(name, e));
    }
  }

  /**
   * Compiles a library and has it register its functions, within a million steps and 16 MiB.
   *
   * @throws ScriptException for whatever FUNCTION LOAD refuses without looking at other libraries
   */
  public static Script library(byte[] source) {
    return library(source, Dialect.STANDARD);
  }

  private static Script library(byte[] source, Dialect dialect) {
    String text = new String(source, StandardCharsets.ISO_8859_1);
    String libraryName = Shebang.libraryName(text);
    String name = "@user_function";
    try {
      Chunk chunk =
          new Chunk(
              name,
              FunctionCompiler.compile(Parser.parse(Shebang.body(text)), dialect),
              source.length);
      return new Script(source, chunk, dialect, libraryName);
    } catch (SyntaxException e) {
      throw new ScriptException("Error compiling function: " + Chunk.describe(name, e));
    } catch (MemoryExceeded e) {
      throw new ScriptException("Error registering functions: ERR not enough memory");
    }
  }

  private static RunContext load(Chunk chunk, Dialect dialect, Meter meter) {
    RunContext context = new RunContext();
    context.registrations = new Registrations();
    Machine machine = new Machine(meter, Library.stringMetatable(), dialect, context);
    machine.start(Sandbox.of(true, LISTING).loading, chunk.instantiate(meter));
    Machine.State state = machine.run(LOAD_STEPS_MAX);
    if (state != Machine.State.RETURNED) {
      String reason =
          state == Machine.State.FAILED
              ? ErrorTables.describe(meter, machine.outcome())
              : "ERR FUNCTION LOAD timeout";
      throw new ScriptException("Error registering functions: " + reason);
    }
    if (context.registrations.functions.isEmpty()) {
      throw new ScriptException("No functions registered");
    }
    return context;
  }

  /** Forty hexadecimal digits in lower case. */
  public static String sha1(byte[] source) {
    return HexFormat.of().formatHex(newDigest().digest(source));
  }

  /** Of {@link #source}. */
  public String sha1() {
    return sha1;
  }

  static MessageDigest newDigest() {
    try {
      return MessageDigest.getInstance("SHA-1");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-1", e);
    }
  }

  /** With its shebang. Not a copy, and not to be changed. */
  public byte[] source() {
    return source;
  }

  /** About how many bytes of the heap it takes; the same on every replica. */
  public long heapBytes() {
    return heapBytes;
  }

  public boolean isLibrary() {
    return libraryName != null;
  }

  /** Whether it is a library that uses the global {@code server} while it is loaded. */
  public boolean needsServer() {
    return needsServer;
  }

  /** Null for an EVAL script. */
  public String libraryName() {
    return libraryName;
  }

  /** In the order of their registration; an EVAL script has one, whose name is empty. */
  public List<ScriptFunction> functions() {
    return functions;
  }

  /** The function of this name, letters compared without case; null when there is none. */
  public ScriptFunction function(String name) {
    return byName.get(name);
  }

  /**
   * Whether it is proved that every command of every run is TIME or has only elements of KEYS as
   * its keys. A group refuses such a script only for its budget, its source or its user's
   * permissions. Never true of a library.
   */
  public boolean declaresAllKeys() {
    return proof.declaresAllKeys();
  }

  /**
   * The commands that the script calls, if it is <i>plain</i>: it {@link #declaresAllKeys}, and its
   * text and the number of its arguments bound its steps. Null otherwise.
   */
  public List<CommandSpec> plainCalls() {
    return proof.plainCalls();
  }

  /**
   * About how often a plain script may pass one of its arguments to a write; {@code
   * Integer.MAX_VALUE} if it may also pass other large values.
   */
  public int copies() {
    return proof.copies();
  }

  Dialect dialect() {
    return dialect;
  }

  Chunk chunk() {
    return chunk;
  }

  /**
   * Null when the library has tables or variables that a run could change, or may have kept another
   * version; each run loads it anew then.
   */
  LuaFunction sharedCallback(ScriptFunction function, RedisVersion version) {
    return namesVersion && version != LISTING ? null : sharedCallbacks.get(function.name());
  }
}
