package io.pontoon.common.script;

import io.pontoon.common.command.RedisVersion;
import io.pontoon.common.lua.library.Library;
import io.pontoon.common.lua.syntax.Ascii;
import io.pontoon.common.lua.vm.Arguments;
import io.pontoon.common.lua.vm.Census;
import io.pontoon.common.lua.vm.Task;
import io.pontoon.common.lua.vm.Values;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;

/** The table {@code redis}. */
final class RedisLibrary {
  private static final int LOG_LINES_MAX = 100;
  private static final int LOG_LINE_LENGTH_MAX = 1024;
  private static final double LOG_NOTICE = 2;
  private static final double LOG_WARNING = 3;
  private static final double REPL_ALL = 3;

  private RedisLibrary() {}

  private static Library common(String name, RedisVersion version) {
    return new Library(name)
        .value("REDIS_VERSION", version.text())
        .value("REDIS_VERSION_NUM", (double) version.number())
        .value("LOG_DEBUG", 0.0)
        .value("LOG_VERBOSE", 1.0)
        .value("LOG_NOTICE", LOG_NOTICE)
        .value("LOG_WARNING", LOG_WARNING)
        .function("log", RedisLibrary::log);
  }

  static Library forLoading(RedisVersion version) {
    return common("redis while loading", version)
        .function("register_function", RedisLibrary::register);
  }

  static Library forFunctions(RedisVersion version) {
    return common("redis", version)
        .function("call", args -> RunContext.of(args).command.begin(args, true))
        .function("pcall", args -> RunContext.of(args).command.begin(args, false))
        .function("error_reply", args -> reply(args, true))
        .function("status_reply", args -> reply(args, false))
        .function("sha1hex", Digest::new)
        .function("setresp", RedisLibrary::setProtocol)
        .function("acl_check_cmd", RedisLibrary::isPermitted)
        .function("set_repl", RedisLibrary::setReplication)
        .value("REPL_NONE", 0.0)
        .value("REPL_AOF", 1.0)
        .value("REPL_SLAVE", 2.0)
        .value("REPL_REPLICA", 2.0)
        .value("REPL_ALL", REPL_ALL);
  }

  /** The additions do nothing, as in a Redis 7 outside of its debugger. */
  static Library forEval(RedisVersion version) {
    return forFunctions(version)
        .function("replicate_commands", _ -> true)
        .function("breakpoint", _ -> false)
        .function("debug", _ -> Values.NONE);
  }

  private static void require(Arguments args, boolean condition, String otherwise) {
    if (!condition) {
      throw ErrorTables.raise(args.meter(), otherwise);
    }
  }

  /** The first argument as an int; 0 when it is no number. */
  private static int option(Arguments args) {
    Double number = Values.toNumber(args.meter(), args.get(1));
    return number == null ? 0 : number.isNaN() ? Integer.MIN_VALUE : number.intValue();
  }

  private static Object register(Arguments args) {
    Registrations registrations = RunContext.of(args).registrations;
    require(
        args,
        registrations != null,
        "redis.register_function can only be called on FUNCTION LOAD command");
    return registrations.register(args);
  }

  private static Object reply(Arguments args, boolean isError) {
    if (args.count() != 1 || !(args.get(1) instanceof String text)) {
      return ErrorTables.of(args.meter(), "ERR wrong number or type of arguments");
    }
    return isError
        ? ErrorTables.of(args.meter(), text.startsWith("-") ? text.substring(1) : text)
        : ErrorTables.wrap(args.meter(), "ok", text);
  }

  private static Object setProtocol(Arguments args) {
    require(args, args.count() == 1, "redis.setresp() requires one argument.");
    int version = option(args);
    require(args, version == 2 || version == 3, "RESP version must be 2 or 3.");
    RunContext.of(args).resp3 = version == 3;
    return Values.NONE;
  }

  /** Checked and without effect: replicas never differ. */
  private static Object setReplication(Arguments args) {
    require(args, args.count() == 1, "redis.set_repl() requires one argument.");
    int flags = option(args);
    require(
        args,
        flags >= 0 && flags <= REPL_ALL,
        "Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or REPL_NONE.");
    return Values.NONE;
  }

  private static Object isPermitted(Arguments args) {
    PendingCommand command = RunContext.of(args).command;
    String malformed = command.read(args);
    require(args, malformed == null, malformed);
    require(args, command.spec != null, "Invalid command passed to redis.acl_check_cmd()");
    return RunContext.of(args).isPermitted();
  }

  private static Object log(Arguments args) {
    require(args, args.count() >= 2, "redis.log() requires two arguments or more.");
    require(
        args,
        Values.toNumber(args.meter(), args.get(1)) != null,
        "First argument must be a number (log level).");
    int level = option(args);
    require(args, level >= 0 && level <= LOG_WARNING, "Invalid debug level.");
    List<String> lines = RunContext.of(args).log;
    if (level >= LOG_NOTICE && lines.size() < LOG_LINES_MAX) {
      lines.add(logLine(args));
    }
    return Values.NONE;
  }

  /** Control characters become spaces, so that a script cannot forge lines of the log. */
  private static String logLine(Arguments args) {
    StringBuilder line = new StringBuilder();
    for (int i = 2; i <= args.count() && line.length() < LOG_LINE_LENGTH_MAX; i++) {
      if (Values.isText(args.get(i))) {
        line.append(i > 2 ? " " : "");
        args.string(i)
            .chars()
            .limit(LOG_LINE_LENGTH_MAX - line.length())
            .forEach(c -> line.append(Ascii.isControl(c) ? ' ' : (char) c));
      }
    }
    args.meter().charge(line.length());
    return line.toString();
  }

  /** {@code redis.sha1hex}; what is no text counts as empty. */
  private static final class Digest extends Task {
    private static final int BYTES_PER_PIECE = 4096;
    private static final int BLOCK = 64;
    private final MessageDigest sha1 = Script.newDigest();
    private final String text;
    private int at;

    Digest(Arguments args) {
      super(args.machine());
      require(args, args.count() == 1, "wrong number of arguments");
      text = Values.isText(args.get(1)) ? args.string(1) : "";
    }

    @Override
    protected Object resume() {
      int end = Math.min(text.length(), at + BYTES_PER_PIECE);
      meter.chargeScan(BLOCK + end - at);
      sha1.update(text.substring(at, end).getBytes(StandardCharsets.ISO_8859_1));
      at = end;
      if (at < text.length()) {
        return PENDING;
      }
      meter.allocateString(2L * sha1.getDigestLength());
      return HexFormat.of().formatHex(sha1.digest());
    }

    @Override
    protected void traceState(Census census) {
      census.add(text);
    }
  }
}
