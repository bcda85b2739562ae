package io.pontoon.router.script;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.Glob;
import io.pontoon.common.rdb.FunctionPayload;
import io.pontoon.common.rdb.RdbException;
import io.pontoon.common.rdb.ValueWriter;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.script.Invocation;
import io.pontoon.common.script.Script;
import io.pontoon.common.script.ScriptException;
import io.pontoon.common.script.ScriptFunction;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.Submitter;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.scatter.Countdown;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * One subcommand of SCRIPT or FUNCTION, from its arguments to its reply:
 * https://redis.io/docs/latest/develop/programmability/functions-intro/. Owned by one loop.
 */
public final class CatalogCommand {
  private final ScriptCatalog catalog;
  private final RunningScripts running;
  private final ScriptOwner owner;
  private final Submitter session;
  private final Args args;
  private final ReplySink sink;
  private final RespWriter to = new RespWriter(64);
  private boolean isRepeatable;

  /** {@code args} are kept, and begin with the subcommand's name. */
  public CatalogCommand(
      ScriptCatalog catalog,
      RunningScripts running,
      ScriptOwner owner,
      Submitter session,
      Args args,
      ReplySink sink) {
    this.catalog = catalog;
    this.running = running;
    this.owner = owner;
    this.session = session;
    this.args = args;
    this.sink = sink;
    to.protocol(session.resp3());
  }

  /**
   * Accepts a change that is in force already. Cluster clients send each to every master, and all
   * masters here share one set of libraries.
   */
  public CatalogCommand repeatable(boolean accepted) {
    isRepeatable = accepted;
    return this;
  }

  /** {@code now}: monotonic nanoseconds. */
  public void run(CommandSpec spec, long now) {
    try {
      switch (spec.name()) {
        case "script|load" ->
            catalog.add(owner, args.bytes(1), true, script -> bulk(script.sha1()), this::fail);
        case "script|exists" -> exists();
        case "script|flush" -> {
          requireFlushMode("SCRIPT FLUSH only support SYNC|ASYNC option");
          catalog.flush(owner, session, this::ok, this::fail);
        }
        case "script|debug" -> debug();
        case "script|kill" -> kill(false);
        case "function|kill" -> kill(true);
        case "function|load" -> load();
        case "function|delete" -> change(this::without, this::ok);
        case "function|flush" -> {
          requireAtMost(2);
          requireFlushMode("FUNCTION FLUSH only supports SYNC|ASYNC option");
          change(all -> all.next(name -> true, List.of()), this::ok);
        }
        case "function|restore" -> restore();
        case "function|dump" -> describe(all -> to.bulk(FunctionPayload.dump(all.sources())));
        case "function|list" -> list();
        case "function|stats" -> describe(all -> stats(all, now));
        default -> throw new IllegalArgumentException("nothing runs '" + spec.name() + "'");
      }
    } catch (ScriptException refused) {
      fail(refused.getMessage());
    }
  }

  private static void require(boolean condition, String error) {
    if (!condition) {
      throw new ScriptException(error);
    }
  }

  private void requireAtMost(int words) {
    require(
        args.count() <= words,
        "unknown subcommand or wrong number of arguments for '"
            + args.text(0)
            + "'. Try FUNCTION HELP.");
  }

  private void requireFlushMode(String error) {
    require(
        args.count() == 1 || args.count() == 2 && (args.is(1, "SYNC") || args.is(1, "ASYNC")),
        error);
  }

  private void exists() {
    int[] found = new int[args.count() - 1];
    Runnable looked =
        new Countdown(
            found.length,
            () -> {
              to.array(found.length);
              Arrays.stream(found).forEach(to::integer);
              reply();
            });
    for (int i = 0; i < found.length; i++) {
      int place = i;
      catalog.find(
          owner,
          args.text(i + 1),
          script -> {
            found[place] = script == null ? 0 : 1;
            looked.run();
          });
    }
  }

  private void debug() {
    require(
        !args.is(1, "YES") && !args.is(1, "SYNC"),
        "the Lua debugger is not supported; debug the script on a redis-server");
    require(args.is(1, "NO"), "Use SCRIPT DEBUG YES/SYNC/NO");
    ok();
  }

  private void kill(boolean functions) {
    if (running.kill(functions, owner)) {
      ok();
    } else {
      fail("NOTBUSY No scripts in execution right now.");
    }
  }

  private void load() {
    int code = args.count() - 1;
    for (int i = 1; i < code; i++) {
      require(args.is(i, "REPLACE"), "Unknown option given: " + args.text(i));
    }
    Script library = library(args.bytes(code));
    // Applications replace their library whenever they start, mostly by the same.
    catalog.libraries(
        all -> {
          if (code > 1 && catalog.isSettled(library)) {
            bulk(library.libraryName());
          } else {
            load(library, code > 1);
          }
        },
        this::fail);
  }

  private Script library(byte[] source) {
    Script library = Script.library(source);
    require(
        !library.needsServer()
            || session.clusterClient().table().map().version() >= ClusterVersion.LUA_SERVER,
        "the global 'server' needs cluster version 7; use 'redis', or run UPGRADE FINISH");
    return library;
  }

  private void load(Script library, boolean replaces) {
    String name = library.libraryName();
    change(
        all -> {
          require(
              replaces || !all.has(name) || isRepeated(all, library),
              "Library '" + name + "' already exists");
          return all.next(name::equals, List.of(library));
        },
        () -> bulk(name));
  }

  private boolean isRepeated(Libraries all, Script library) {
    return isRepeatable && all.all().stream().anyMatch(each -> each.sha1().equals(library.sha1()));
  }

  private Libraries without(Libraries all) {
    require(isRepeatable || all.has(args.text(1)), "Library not found");
    return all.next(args.text(1)::equals, List.of());
  }

  private void restore() {
    requireAtMost(3);
    boolean flushes = args.count() == 3 && args.is(2, "FLUSH");
    boolean replaces = args.count() == 3 && args.is(2, "REPLACE");
    require(
        args.count() == 2 || flushes || replaces || args.is(2, "APPEND"),
        "Wrong restore policy given, value should be either FLUSH, APPEND or REPLACE.");
    byte[] payload = args.bytes(1);
    require(
        ValueWriter.isSound(payload, 0, payload.length),
        "DUMP payload version or checksum are wrong");
    List<Script> restored;
    try {
      restored =
          FunctionPayload.sources(
                  payload, 0, payload.length - ValueWriter.FOOTER, Libraries.BYTES_MAX)
              .stream()
              .map(this::library)
              .toList();
    } catch (RdbException damaged) {
      fail("ERR " + damaged.getMessage());
      return;
    }
    Set<String> names = restored.stream().map(Script::libraryName).collect(Collectors.toSet());
    change(
        all -> {
          boolean overwrites =
              replaces || restored.stream().allMatch(each -> isRepeated(all, each));
          return all.next(name -> flushes || overwrites && names.contains(name), restored);
        },
        this::ok);
  }

  private void list() {
    boolean withCode = false;
    byte[] pattern = null;
    for (int i = 1; i < args.count(); i++) {
      if (!withCode && args.is(i, "WITHCODE")) {
        withCode = true;
      } else {
        require(pattern == null && args.is(i, "LIBRARYNAME"), "Unknown argument " + args.text(i));
        require(++i < args.count(), "library name argument was not given");
        pattern = args.bytes(i);
      }
    }
    list(pattern == null ? new byte[] {'*'} : pattern, withCode);
  }

  private void list(byte[] pattern, boolean withCode) {
    describe(all -> {
      List<Script> found =
          all.all().stream().filter(library -> matches(pattern, library.libraryName())).toList();
      to.array(found.size());
      found.forEach(library -> write(library, withCode));
    });
  }

  private static boolean matches(byte[] pattern, String name) {
    return Glob.matchesIgnoringCase(
        pattern, 0, pattern.length, name.getBytes(StandardCharsets.ISO_8859_1), 0, name.length());
  }

  private void write(Script library, boolean withCode) {
    to.map(withCode ? 4 : 3);
    List.of("library_name", library.libraryName(), "engine", "LUA", "functions").forEach(to::bulk);
    to.array(library.functions().size());
    for (ScriptFunction function : library.functions()) {
      to.map(3);
      List.of("name", function.name(), "description").forEach(to::bulk);
      if (function.description() == null) {
        to.nil();
      } else {
        to.bulk(function.description());
      }
      to.bulk("flags");
      to.set(function.flags().size());
      function.flags().forEach(to::simple);
    }
    if (withCode) {
      to.bulk("library_code");
      to.bulk(library.source());
    }
  }

  private void stats(Libraries all, long now) {
    to.map(2);
    to.bulk("running_script");
    running.anyFunction(owner).ifPresentOrElse(run -> write(run, now), to::nil);
    to.bulk("engines");
    to.map(1);
    to.bulk("LUA");
    to.map(2);
    to.bulk("libraries_count");
    to.integer(all.all().size());
    to.bulk("functions_count");
    to.integer(all.functions());
  }

  private void write(RunningScripts.Run run, long now) {
    Invocation invocation = run.invocation();
    String name = invocation.function().name();
    to.map(3);
    List.of("name", name, "command").forEach(to::bulk);
    to.array(3 + invocation.keys().size() + invocation.argv().size());
    List.of("fcall", name, Integer.toString(invocation.keys().size())).forEach(to::bulk);
    invocation.keys().forEach(to::bulk);
    invocation.argv().forEach(to::bulk);
    to.bulk("duration_ms");
    to.integer(TimeUnit.NANOSECONDS.toMillis(now - run.since()));
  }

  private void change(UnaryOperator<Libraries> change, Runnable then) {
    catalog.change(session, change, then, this::fail);
  }

  private void describe(Consumer<Libraries> writer) {
    catalog.libraries(
        all -> {
          writer.accept(all);
          reply();
        },
        this::fail);
  }

  private void ok() {
    to.ok();
    reply();
  }

  private void bulk(String text) {
    to.bulk(text);
    reply();
  }

  private void fail(String error) {
    to.error(error);
    reply();
  }

  private void reply() {
    sink.onReply(to.array(), 0, to.length());
  }
}
