package io.pontoon.common.script;

import io.pontoon.common.acl.Permissions;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.RedisVersion;
import io.pontoon.common.lua.library.Library;
import io.pontoon.common.lua.library.Rand48;
import io.pontoon.common.lua.vm.LuaError;
import io.pontoon.common.lua.vm.LuaFunction;
import io.pontoon.common.lua.vm.LuaTable;
import io.pontoon.common.lua.vm.Machine;
import io.pontoon.common.lua.vm.MemoryExceeded;
import io.pontoon.common.lua.vm.Meter;
import io.pontoon.common.lua.vm.Position;
import io.pontoon.common.lua.vm.Values;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import java.util.List;
import java.util.function.Function;

/**
 * One execution of a script. Its owner calls {@link #run} until it is done, and answers each
 * command on the way with {@link #reply}. Owned by one thread; it may be dropped at any time.
 *
 * <p>The commands, the result and the count of steps depend only on the constructor's arguments,
 * the seed and the replies, and not on how the run is sliced.
 */
public final class ScriptRun {
  /** Why {@link #run} has returned. */
  public enum State {
    /** The script waits for the reply to {@link #command}. */
    CALL,
    /** It has a result, which may be an error. */
    DONE,
    /** The steps are used up; it may be run again. */
    PAUSED,
    /** It has gone over its memory limit, and has no result. */
    OUT_OF_MEMORY
  }

  private final Script script;
  private final ScriptFunction function;
  private final RunContext context = new RunContext();
  private final Sandbox sandbox;
  private final Meter meter;
  private final Machine machine;
  private State state = State.PAUSED;
  private LuaTable keyTable;
  private LuaTable argumentTable;

  /** Set once the script has returned a table. */
  private ResultEncoder encoder;

  private String error;

  /**
   * Prepares a run; keys and arguments are copied.
   *
   * @param function empty for an EVAL script
   * @param memoryMax the bytes that it may hold, its arguments and its reply included; see {@link
   *     Meter}
   * @throws IllegalArgumentException when the script has no such function
   */
  public ScriptRun(
      Script script, String function, List<byte[]> keys, List<byte[]> argv, long memoryMax) {
    this(
        script,
        function,
        meter -> list(meter, keys),
        meter -> list(meter, argv),
        memoryMax,
        true,
        RedisVersion.V8_8);
  }

  /** The same with functions that build KEYS and ARGV. */
  ScriptRun(
      Script script,
      String function,
      Function<Meter, LuaTable> keys,
      Function<Meter, LuaTable> argv,
      long memoryMax,
      boolean followsRedis8,
      RedisVersion version) {
    sandbox = Sandbox.of(followsRedis8, version);
    context.command.followsRedis8 = followsRedis8;
    this.script = script;
    this.function = script.function(function);
    if (this.function == null) {
      throw new IllegalArgumentException("the script has no function '" + function + "'");
    }
    meter = new Meter(memoryMax);
    machine = new Machine(meter, Library.stringMetatable(), script.dialect(), context);
    try {
      keyTable = keys.apply(meter);
      argumentTable = argv.apply(meter);
      start(version);
    } catch (MemoryExceeded e) {
      state = State.OUT_OF_MEMORY;
    }
  }

  static LuaTable list(Meter meter, List<byte[]> items) {
    LuaTable table = LuaTable.forList(meter, items.size());
    int key = 0;
    for (byte[] item : items) {
      table.set(++key, meter.string(item, 0, item.length));
    }
    return table;
  }

  private void start(RedisVersion version) {
    if (!script.isLibrary()) {
      machine.start(sandbox.forEval(keyTable, argumentTable), script.chunk().instantiate(meter));
    } else if (script.sharedCallback(function, version) instanceof LuaFunction callback) {
      startFunction(callback);
    } else {
      context.registrations = new Registrations();
      machine.start(sandbox.loading, script.chunk().instantiate(meter));
    }
  }

  private void startFunction(LuaFunction callback) {
    context.registrations = null;
    context.log.clear();
    machine.start(sandbox.functions, callback, keyTable, argumentTable);
    keyTable = null;
    argumentTable = null;
  }

  /**
   * Chooses the numbers of {@code math.random}; to be called before the first {@link #run}. Without
   * it every run draws the same ones, while in Redis 7 each goes on where the last has stopped.
   */
  public void seed(long seed) {
    Rand48.of(machine).setState(seed * 0x9e3779b97f4a7c15L >>> 16);
  }

  /** Sets what its user may do; without this, anything. Its owner enforces it. */
  public void permit(Permissions permissions) {
    context.permissions = permissions;
  }

  /** Sets whether the global {@code server} exists, as it does from cluster version 7. */
  public void knowsServer(boolean known) {
    context.knowsServer = known;
  }

  /** Makes the commands of later cluster versions unknown, as they are to older builds. */
  public void clusterVersion(int version) {
    context.command.clusterVersion = version;
  }

  /** False for a run with the library and the rules of cluster version 8. */
  boolean followsRedis8() {
    return context.command.followsRedis8;
  }

  /** Whether its user may run {@link #command}. */
  public boolean isPermitted() {
    return context.isPermitted();
  }

  /**
   * Runs for about so many more steps; one operation on a long string or table may go beyond them.
   * Does nothing while a reply is owed, or after the end.
   */
  public State run(long steps) {
    long until = meter.steps() + Math.min(steps, Long.MAX_VALUE - meter.steps());
    try {
      while (state == State.PAUSED && meter.steps() < until) {
        state =
            switch (machine.run(until)) {
              case READY -> State.PAUSED;
              case SUSPENDED -> State.CALL;
              case RETURNED -> returned();
              case FAILED -> failed();
            };
      }
    } catch (MemoryExceeded e) {
      state = State.OUT_OF_MEMORY;
    }
    return state;
  }

  private State returned() {
    if (context.registrations != null) {
      LuaFunction callback = context.registrations.callbacks.get(function.name());
      if (callback == null) {
        error = "ERR Function not found: its library does not register it under this redis-version";
        return State.DONE;
      }
      startFunction(callback);
      return State.PAUSED;
    }
    if (Values.first(machine.outcome()) instanceof LuaTable table) {
      encoder = new ResultEncoder(machine, table, context.resp3);
      machine.start(encoder);
      return State.PAUSED;
    }
    return State.DONE;
  }

  private State failed() {
    Position at = machine.failedAt();
    String name = script.isLibrary() ? function.name() : script.sha1();
    String where =
        at == null ? "" : " script: " + name + ", on " + at.source() + ":" + at.line() + ".";
    error = ErrorTables.describe(meter, machine.outcome()) + where;
    return State.DONE;
  }

  /** The steps used so far. */
  public long steps() {
    return meter.steps();
  }

  /**
   * At {@link State#CALL}: the command or subcommand. Its arity is right, and scripts may call it.
   */
  public CommandSpec command() {
    return context.command.spec;
  }

  /** At {@link State#CALL}: its arguments without the name, valid until the next {@link #run}. */
  public Args args() {
    return context.command.args;
  }

  /** Whether the script wants replies in RESP3. */
  public boolean resp3() {
    return context.resp3;
  }

  /**
   * At {@link State#CALL}: false when the script discards the result, so that all replies but
   * errors are alike to it.
   */
  public boolean isResultUsed() {
    return machine.areResultsUsed();
  }

  /** At {@link State#CALL}: takes one whole reply in RESP2 or RESP3. The bytes are not kept. */
  public void reply(byte[] resp, int offset, int length) {
    expect(State.CALL);
    state = State.PAUSED;
    boolean raised = context.command.raises && (resp[offset] == '-' || resp[offset] == '!');
    if (!raised && !isResultUsed()) {
      machine.answer(Values.NONE);
      return;
    }
    try {
      ReplyDecoder decoder = new ReplyDecoder(meter, resp, offset);
      Object value = decoder.value();
      assert decoder.position() == offset + length : "not exactly one reply";
      if (raised) {
        machine.raise(LuaError.ofValue(value));
      } else {
        machine.answer(value);
      }
    } catch (MemoryExceeded e) {
      state = State.OUT_OF_MEMORY;
    }
  }

  /** At {@link State#DONE}: writes the reply for the client, in the writer's protocol. */
  public void writeResult(RespWriter to) {
    expect(State.DONE);
    if (error != null) {
      to.error(error);
    } else if (encoder != null) {
      encoder.write(to);
    } else {
      ResultEncoder.writePlain(Values.first(machine.outcome()), context.resp3, to);
    }
  }

  /** The first 100 notices and warnings of {@code redis.log}, each cut to 1,024 characters. */
  public List<String> logLines() {
    return List.copyOf(context.log);
  }

  private void expect(State wanted) {
    if (state != wanted) {
      throw new IllegalStateException("the run is at " + state + ", not at " + wanted);
    }
  }
}
