package io.pontoon.router.script;

import io.pontoon.common.acl.Permissions;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.Publications;
import io.pontoon.common.command.ScriptRequest;
import io.pontoon.common.command.Trait;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.message.ChannelKind;
import io.pontoon.common.protocol.ClientBatch;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.Slots;
import io.pontoon.common.script.Invocation;
import io.pontoon.common.script.Script;
import io.pontoon.common.topology.ClusterVersion;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;

/**
 * Chooses where a script runs, and learns from what groups refuse. Owned by one loop.
 *
 * <p>A script whose declared keys are in one group is sent there. As the group may refuse it, the
 * client's next commands must not overtake it: they would run before its second attempt. They may
 * when it is plain, see {@link Script#plainCalls}, because a group then finishes it in any case.
 */
public final class ScriptRouting {
  /** In place of a group: the router runs the script. */
  public static final int ROUTER = -1;

  /** Up to this length a source travels with every call, and no group keeps it. */
  static final int TINY_MAX = 128;

  /** The longest source, and permissions, that may travel with every call. */
  private static final int INLINE_MAX = 4 << 10;

  /** A longer source is not compiled on a lane. */
  private static final int SOURCE_MAX = 256 << 10;

  /** The first slice brings the arguments, their keys twice, and must fit one command. */
  private static final int SLICED_BYTES_MAX = ClientBatch.COMMAND_MAX / 2 - 2 * SOURCE_MAX;

  /** The loops of a plain script run over its arguments, so these must be few. */
  private static final int PLAIN_ARGUMENTS_MAX = 1024;

  private static final int REMEMBERED_MAX = 4096;
  private static final byte[] NONE = {};

  private final CommandSpec write;
  private final CommandSpec read;

  /** By SHA1 and function, the least recently used first. */
  private final LinkedHashMap<Name, ScriptHistory> histories = new LinkedHashMap<>(16, 0.75f, true);

  private record Name(String sha1, String function) {}

  public ScriptRouting(CommandTable table) {
    this.write = table.internal("run_script");
    this.read = table.internal("run_script_ro");
  }

  ScriptHistory history(Invocation invocation) {
    if (histories.size() > REMEMBERED_MAX) {
      histories.pollFirstEntry();
    }
    return histories.computeIfAbsent(
        new Name(invocation.script().sha1(), invocation.function().name()),
        none -> new ScriptHistory());
  }

  /** The group that is to run it, or {@link #ROUTER}. */
  public int group(Invocation invocation, ScriptContext context) {
    return mayTravel(invocation, context)
            && (context.isGathered() || !history(invocation).isAlwaysLong())
        ? groupOfKeys(invocation, context)
        : ROUTER;
  }

  /**
   * The request for its group if that has found it too long for one log entry; else null.
   *
   * @param command the arguments of the client's EVAL or FCALL
   */
  public GroupRequest sliced(Invocation invocation, Args command, ScriptContext context) {
    int group =
        history(invocation).isLong() || context.isGathered()
            ? groupOfKeys(invocation, context)
            : ROUTER;
    return group == ROUTER
            || CommandCodec.sizeBound(command) > SLICED_BYTES_MAX
            || !mayEverTravel(invocation, context)
        ? null
        : new GroupRequest(
            group,
            row(invocation),
            arguments(
                invocation,
                command,
                ScriptRequest.WHOLE_GROUP | messageFlag(group, context),
                context),
            List.of(new GroupRequest.Use(history(invocation), 0)));
  }

  private static int groupOfKeys(Invocation invocation, ScriptContext context) {
    List<byte[]> keys = invocation.keys();
    if (context.routes().groups().length == 1) {
      boolean mayRun = !keys.isEmpty() || hasWholeGroup(invocation.readOnly(), context);
      return mayRun ? context.routes().groups()[0] : ROUTER;
    }
    int common = context.home();
    for (byte[] key : keys) {
      int its = context.routes().groupOf(key);
      if (common != ROUTER && its != common) {
        return ROUTER;
      }
      common = its;
    }
    return common;
  }

  /** Whether a group may run it, wherever its keys are. */
  boolean mayTravel(Invocation invocation, ScriptContext context) {
    return mayEverTravel(invocation, context)
        && (context.isGathered() || !history(invocation).isAvoided(context.now()));
  }

  /** Whether a group may run it, wherever its keys are and whatever groups have refused. */
  public static boolean mayEverTravel(Invocation invocation, ScriptContext context) {
    // Only the router can track the undeclared keys that a script reads.
    return (!context.tracksKeys() || invocation.script().declaresAllKeys())
        && mayTravel(context.permissions())
        && invocation.script().source().length <= SOURCE_MAX;
  }

  /** Whether a group that has all slots can execute this call of a script. */
  public static boolean mayCallInGroup(CommandSpec spec) {
    return (spec.hasKeys() && spec.route() != CommandSpec.Route.ROUTER)
        || Publications.takes(spec)
        || spec.has(Trait.KEYLESS_IN_GROUP);
  }

  /** A user's permissions travel with each call. */
  private static boolean mayTravel(Permissions permissions) {
    return permissions.isUnrestricted()
        || permissions.keyspace().isEmpty() && permissions.encoded().length() <= INLINE_MAX;
  }

  /**
   * Whether the client's next commands may overtake it. Then it has a {@link #group}, which refuses
   * it only for lack of memory. Keys of one hash tag never part.
   */
  public boolean mayPipeline(Invocation invocation, ScriptContext context) {
    List<byte[]> keys = invocation.keys();
    ScriptHistory history = history(invocation);
    if (!isPlain(invocation, history)
        || invocation.script().source().length > INLINE_MAX
        || keys.isEmpty()) {
      return false;
    }
    for (int i = 1; i < keys.size(); i++) {
      if (!Slots.hashAlike(keys.get(i), keys.getFirst())) {
        return false;
      }
    }
    return history.hasFinished()
        && !context.isGathered()
        && !history.isAvoided(context.now())
        && mayEverTravel(invocation, context)
        && context.permissions().allowsEach(invocation.script().plainCalls(), keys);
  }

  private static boolean isPlain(Invocation invocation, ScriptHistory history) {
    return invocation.script().plainCalls() != null
        && invocation.words() <= PLAIN_ARGUMENTS_MAX
        && !history.hasExceededBudget();
  }

  /**
   * What is sent to its {@link #group}.
   *
   * @param command the arguments of the client's EVAL or FCALL
   * @param mayBeOvertaken only if {@link #mayPipeline}. The request then carries its source, since
   *     it cannot be sent again
   */
  public GroupRequest request(
      Invocation invocation,
      Args command,
      int group,
      ScriptContext context,
      boolean mayBeOvertaken) {
    ScriptHistory history = history(invocation);
    int length = invocation.script().source().length;
    // A script that runs only once is not worth keeping, and a read cannot store its source.
    boolean isInline =
        mayBeOvertaken
            || invocation.readOnly()
            || length <= (history.hasFinished() ? TINY_MAX : INLINE_MAX);
    int source =
        isInline ? 0 : history.isStored(group) ? ScriptRequest.STORED : ScriptRequest.STORE;
    int flags =
        source
            | (mayBeOvertaken || isPlain(invocation, history) ? ScriptRequest.PIPELINED : 0)
            | (hasWholeGroup(invocation.readOnly(), context) ? ScriptRequest.WHOLE_GROUP : 0)
            | messageFlag(group, context);
    return new GroupRequest(
        group,
        row(invocation),
        arguments(invocation, command, flags, context),
        List.of(new GroupRequest.Use(history, source)));
  }

  /**
   * A pipeline relies on getting the messages back from any group but that of the channels: an
   * earlier message of the connection may still wait for the end of the run.
   */
  static boolean returnsMessages(int group, ScriptContext context) {
    return context.version() >= ClusterVersion.RETURNED_MESSAGES
        && group != context.routes().groupOf(ChannelKind.SLOT);
  }

  static int messageFlag(int group, ScriptContext context) {
    return returnsMessages(group, context) ? ScriptRequest.RETURNS_MESSAGES : 0;
  }

  private static boolean hasWholeGroup(boolean readOnly, ScriptContext context) {
    return context.version() >= ClusterVersion.GROUP_SCRIPTS
        && !(readOnly && context.readsReplicas());
  }

  CommandSpec row(Invocation invocation) {
    return invocation.readOnly() ? read : write;
  }

  /** The arguments of its {@link #row}; {@code flags}: of {@link ScriptRequest}. */
  static Args arguments(Invocation invocation, Args command, int flags, ScriptContext context) {
    Script script = invocation.script();
    int all =
        flags
            | (script.isLibrary() ? ScriptRequest.LIBRARY : 0)
            | (context.version() >= ClusterVersion.SHARD_SLOTS ? ScriptRequest.VERSION_7 : 0);
    String restrictions =
        context.permissions().isUnrestricted() ? "" : context.permissions().encoded();
    byte[] header =
        context.version() >= ClusterVersion.TIMED_SCRIPTS
            ? ScriptRequest.header(all, script.sha1(), context.micros(), restrictions)
            : ScriptRequest.header(all, script.sha1(), restrictions);
    byte[] function = invocation.function().name().getBytes(StandardCharsets.ISO_8859_1);
    byte[] source = (flags & ScriptRequest.STORED) != 0 ? NONE : script.source();
    int size = header.length + function.length + source.length;
    for (int i = 1; i < command.count(); i++) {
      size += command.length(i);
    }
    Args args = new Args();
    args.reset(new byte[size]);
    int at = append(args, 0, header, 0, header.length);
    at = append(args, at, function, 0, function.length);
    at = append(args, at, source, 0, source.length);
    for (int i = 1; i < command.count(); i++) {
      at = append(args, at, command.array(), command.offset(i), command.length(i));
    }
    return args;
  }

  private static int append(Args to, int at, byte[] from, int offset, int length) {
    System.arraycopy(from, offset, to.array(), at, length);
    to.add(at, length);
    return at + length;
  }
}
