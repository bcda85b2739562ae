package io.pontoon.node.command.internal;

import io.pontoon.common.acl.AclException;
import io.pontoon.common.acl.Permissions;
import io.pontoon.common.acl.User;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.ScriptRequest;
import io.pontoon.common.command.wire.ScriptRefusal;
import io.pontoon.common.resp.Args;
import io.pontoon.common.script.Invocation;
import io.pontoon.common.script.Script;
import io.pontoon.common.script.ScriptCache;
import io.pontoon.common.script.ScriptException;
import io.pontoon.common.script.ScriptFunction;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.CommandRunner;
import io.pontoon.node.command.DiskCheck;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.ScriptEffects;
import io.pontoon.node.command.ScriptSources;
import java.util.Arrays;

/**
 * Scripts whose keys are in one group, and the sources that a group keeps for them:
 * https://redis.io/docs/latest/develop/programmability/eval-intro/. One instance serves all lanes.
 */
public final class ScriptCommands {
  private static final long COMPILED_BYTES_MAX = 16 << 20;
  private static final String DAMAGED = "ERR a damaged script request";

  private final CommandRunner commands;
  private final ScriptCache compiled = new ScriptCache(COMPILED_BYTES_MAX);
  private final ScriptCache compiledAsInVersion5 = new ScriptCache(COMPILED_BYTES_MAX);

  private ScriptCommands(CommandRunner commands) {
    this.commands = commands;
  }

  public static ScriptCommands bind(Binder binder, CommandTable table, CommandRunner commands) {
    ScriptCommands functions = new ScriptCommands(commands);
    binder.bind(table.internal("run_script"), functions::run);
    binder.bind(table.internal("run_script_ro"), functions::run);
    binder.bind(
        table.internal("exec_scripts"), new ScriptedTransaction(table, commands, functions)::run);
    binder.bind(table.internal("store_script"), ScriptCommands::store);
    binder.bind(table.internal("script_source"), ScriptCommands::source);
    binder.bind(table.internal("flush_scripts"), ScriptCommands::flush);
    return functions;
  }

  private static void store(Execution x) {
    x.script.sources().add(x.args.bytes(0), x.args.is(1, "1"));
    x.reply.ok();
  }

  private static void source(Execution x) {
    byte[] source = x.script.sources().get(x.args.text(0));
    if (source == null) {
      x.reply.nil();
    } else {
      x.reply.bulk(source);
    }
  }

  private static void flush(Execution x) {
    x.script.sources().clear();
    x.reply.ok();
  }

  private void run(Execution x) {
    long stepsIfPlain =
        x.script.mayBeOvertaken() ? ScriptScope.STEPS_OVERTAKEN : ScriptScope.STEPS_LONG;
    ScriptScope scope =
        new ScriptScope(x, ScriptRequest.isPlain(x.args) ? stepsIfPlain : ScriptScope.STEPS);
    try {
      scope.end(run(x, scope));
    } finally {
      scope.close();
    }
  }

  /** Whether a plain script's request may add much more than its own size. */
  public boolean mayAddMuch(Args args) {
    if (args.count() <= ScriptRequest.NUMKEYS
        || !ScriptRequest.isPlain(args)
        || ScriptRequest.has(args, ScriptRequest.STORE | ScriptRequest.STORED)) {
      return false; // A reserved run brings its sources, and a trial must not store one.
    }
    String sha1 = ScriptRequest.sha1(args);
    Script script = compiled.get(sha1);
    script =
        script != null ? script : compile(sha1, args.bytes(ScriptRequest.SOURCE), false, false);
    if (script == null || script.plainCalls() == null) {
      return false;
    }
    long longest = 1;
    for (int i = ScriptRequest.NUMKEYS; i < args.count(); i++) {
      longest = Math.max(longest, args.length(i));
    }
    for (CommandSpec call : script.plainCalls()) {
      if (DiskCheck.expands(call)) {
        return true;
      }
    }
    return longest * script.copies() > DiskCheck.SMALL_BYTES;
  }

  /** Runs a plain script on this replica alone, and undoes it. */
  public void tryOut(Execution x) {
    x.changes.beginTrial();
    ScriptScope scope = new ScriptScope(x, ScriptScope.STEPS_LONG);
    try {
      run(x, scope);
    } finally {
      scope.end(ScriptRefusal.OVER_BUDGET);
      scope.close();
    }
  }

  /** Writes the reply to the request in {@code x} and returns null, or returns a refusal. */
  ScriptRefusal run(Execution x, ScriptScope scope) {
    Args args = x.args;
    if (!ScriptRequest.hasHeader(args)
        || Invocation.numkeysError(args, ScriptRequest.NUMKEYS, false) != null) {
      x.reply.error(DAMAGED);
      return null;
    }
    String sha1 = ScriptRequest.sha1(args);
    ScriptSources sources = scope.group().sources();
    byte[] source =
        ScriptRequest.has(args, ScriptRequest.STORED)
            ? sources.get(sha1)
            : args.bytes(ScriptRequest.SOURCE);
    if (source == null) {
      return ScriptRefusal.NO_SOURCE;
    }
    boolean isVersion5 = !ScriptRequest.has(args, ScriptRequest.TIMED);
    Script script =
        compile(sha1, source, ScriptRequest.has(args, ScriptRequest.LIBRARY), isVersion5);
    ScriptFunction function =
        script == null ? null : script.function(args.text(ScriptRequest.FUNCTION));
    Permissions permissions = permissions(ScriptRequest.permissions(args));
    if (function == null || permissions == null) {
      x.reply.error(DAMAGED);
      return null;
    }
    if (ScriptRequest.has(args, ScriptRequest.STORED) && source != script.source()) {
      sources.share(sha1, script.source());
    }
    if (scope.isReplicated()
        && ScriptRequest.has(args, ScriptRequest.STORE)
        && !(ScriptRequest.has(args, ScriptRequest.WHOLE_GROUP)
            && Arrays.equals(sources.get(sha1), source))) {
      sources.add(source, false);
    }
    ScriptEffects effects = scope.group().effects();
    ScriptEffects.Script known =
        scope.isReplicated() && scope.sliced() == null ? effects.begin(x.seed) : null;
    if (known != null) {
      ReplayedScript.apply(x, scope, commands, known);
      return null;
    }
    Invocation invocation =
        Invocation.of(script, function, args, ScriptRequest.NUMKEYS, !x.spec().isWrite());
    ScriptEffects.Totals before = effects.isRecorded() ? scope.totals(x) : null;
    int replyAt = x.reply.length();
    ScriptRefusal refusal = new AppliedScript(x, scope, commands, invocation, permissions).run();
    if (refusal == null && before != null && effects.isRecorded()) {
      effects.end(scope.countedSince(x, before), x.reply, replyAt);
    }
    effects.abandon();
    return refusal;
  }

  /** Null when they are damaged. */
  private static Permissions permissions(String encoded) {
    try {
      return encoded.isEmpty() ? User.OPEN_DEFAULT.permissions() : Permissions.decode(encoded);
    } catch (AclException damaged) {
      return null;
    }
  }

  /**
   * Null when the source does not compile, though a router has compiled it before. The source
   * decides and the SHA1 only finds it, so that replicas agree whatever each has cached.
   */
  private Script compile(String sha1, byte[] source, boolean isLibrary, boolean isVersion5) {
    ScriptCache cache = isVersion5 ? compiledAsInVersion5 : compiled;
    Script script = cache.get(sha1);
    if (script != null
        && script.isLibrary() == isLibrary
        && Arrays.equals(script.source(), source)) {
      return script;
    }
    try {
      if (isVersion5) {
        return cache.add(Script.ofVersion5(source, isLibrary));
      }
      return cache.add(isLibrary ? Script.library(source) : Script.compile(source));
    } catch (ScriptException damaged) {
      return null;
    }
  }
}
