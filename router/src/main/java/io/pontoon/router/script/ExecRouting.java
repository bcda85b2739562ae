package io.pontoon.router.script;

import static io.pontoon.router.script.ScriptRouting.ROUTER;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.command.KeyReach;
import io.pontoon.common.command.Publications;
import io.pontoon.common.command.ScriptRequest;
import io.pontoon.common.command.SortSyntax;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.UploadHeader;
import io.pontoon.common.link.LinkedCommands;
import io.pontoon.common.message.ChannelKind;
import io.pontoon.common.resp.Args;
import io.pontoon.common.script.Invocation;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.group.RouteTable;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Sends a transaction with scripts or PUBLISH to the one group that has its keys, as {@link
 * CompoundCommand#withScripts}. Owned by one loop.
 */
@NullMarked
public final class ExecRouting {
  private final CompoundCommand compound;
  private final CommandSpec time;
  private final ScriptRouting routing;
  private final KeyCursor cursor = new KeyCursor();

  public ExecRouting(CommandTable table, ScriptRouting routing) {
    this.compound = new CompoundCommand(table);
    this.time = table.find("time");
    this.routing = routing;
  }

  /**
   * The request for its group; null if no group can execute it.
   *
   * @param exec the arguments of an {@code exec}, which may hold EVAL, FCALL, PUBLISH and TIME as
   *     clients send them
   * @param scripts the scripts that its EVALs and FCALLs run, in their order
   */
  public @Nullable GroupRequest request(
      Args exec, List<Invocation> scripts, ScriptContext context) {
    if (context.version() < ClusterVersion.GROUP_SCRIPTS
        || !scripts.stream().allMatch(script -> routing.mayTravel(script, context))) {
      return null;
    }
    List<byte[]> keys = keys(exec);
    if (keys == null) {
      return null;
    }
    int group = group(keys, !scripts.isEmpty(), context);
    // A group publishes a script's SPUBLISH immediately. But it may return the MULTI block's own
    // SPUBLISH to the router, which publishes it later. The two messages could be reordered.
    boolean mayReorder = !scripts.isEmpty() && mayReturnQueuedMessages(group, context);
    if (group == ROUTER || (mayReorder && hasShardMessage(exec))) {
      return null;
    }
    return request(exec, scripts, keys, group, context);
  }

  /**
   * Whether the group may return a transaction's queued messages to the router instead of
   * publishing them. A group that does not own slot 0 always returns them.
   *
   * <p>At cluster versions 7 and 8 there is a second case: the group loses slot 0 while the
   * transaction is in flight, but keeps the channel's slot. A cluster with one group ignores this
   * race. There the race would need a simultaneous split of the group, and atomicity matters more.
   */
  private static boolean mayReturnQueuedMessages(int group, ScriptContext context) {
    int version = context.version();
    boolean returnsAfterMove =
        version >= ClusterVersion.SHARD_SLOTS && version < ClusterVersion.REDIS_8;
    return (returnsAfterMove && context.routes().groups().length > 1)
        || group != context.routes().groupOf(ChannelKind.SLOT);
  }

  /** Whether a group could execute the transaction if it had all the slots. */
  public boolean mayEverTravel(Args exec, List<Invocation> scripts, ScriptContext context) {
    return scripts.stream().allMatch(script -> ScriptRouting.mayEverTravel(script, context))
        && keys(exec) != null;
  }

  /** Whether a transaction has queued a script or a message. */
  public boolean mayPublish(Args exec) {
    return IntStream.range(compound.firstCommand(exec), exec.count())
        .anyMatch(i -> compound.command(exec, i).route() == CommandSpec.Route.ROUTER);
  }

  /** Whether a transaction has queued an SPUBLISH. */
  public boolean hasShardMessage(Args exec) {
    for (int i = compound.firstCommand(exec); i < exec.count(); i++) {
      CommandSpec spec = compound.command(exec, i);
      if (Publications.takes(spec) && spec.hasShardChannels()) {
        return true;
      }
    }
    return false;
  }

  /**
   * The keys of the transaction's commands and watch; null if a command needs more than one group.
   */
  private @Nullable List<byte[]> keys(Args exec) {
    List<byte[]> keys = new ArrayList<>();
    for (int i = compound.firstCommand(exec); i < exec.count(); i++) {
      CommandSpec spec = compound.command(exec, i);
      if (spec.id() == time.id() || Publications.takes(spec)) {
        continue;
      }
      Args args = CompoundCommand.held(exec, i);
      if (!spec.hasKeys()
          || !spec.hasWholeKeys(args.count())
          || LinkedCommands.alwaysReaches(spec)
          || SortSyntax.hasPatterns(spec, args)) {
        return null;
      }
      for (cursor.reset(spec, args); cursor.next(); ) {
        keys.add(args.bytes(cursor.index()));
      }
    }
    if (exec.length(0) > 0) {
      keys.addAll(compound.watched(exec));
    }
    return keys;
  }

  private static int group(List<byte[]> keys, boolean hasScripts, ScriptContext context) {
    RouteTable routes = context.routes();
    if (routes.groups().length == 1 || (keys.isEmpty() && !hasScripts)) {
      return routes.groupOf(ChannelKind.SLOT);
    }
    int group = keys.isEmpty() ? context.home() : routes.groupOf(keys.getFirst());
    return keys.stream().allMatch(key -> routes.groupOf(key) == group) ? group : ROUTER;
  }

  private @Nullable GroupRequest request(
      Args exec, List<Invocation> scripts, List<byte[]> keys, int group, ScriptContext context) {
    List<byte[]> words = new ArrayList<>();
    words.add(exec.bytes(0));
    words.add(Integer.toString(keys.size()).getBytes(StandardCharsets.US_ASCII));
    words.addAll(keys);
    long size = exec.length(0) + keys.stream().mapToLong(ExecRouting::sizeBound).sum();
    Map<ScriptHistory, GroupRequest.Use> uses = new LinkedHashMap<>();
    Iterator<Invocation> next = scripts.iterator();
    for (int i = compound.firstCommand(exec); i < exec.count(); i++) {
      CommandSpec spec = compound.command(exec, i);
      if (ScriptCatalog.isInvocation(spec)) {
        Invocation script = next.next();
        int flags =
            ScriptRequest.WHOLE_GROUP
                | sourceFlag(script, group, uses)
                | ScriptRouting.messageFlag(group, context);
        Args args = ScriptRouting.arguments(script, CompoundCommand.held(exec, i), flags, context);
        words.add(
            encode(routing.row(script), CommandCodec.flags(exec.array(), exec.offset(i)), args));
      } else if (spec.id() == time.id()) {
        byte[] micros = ByteBuffer.allocate(Long.BYTES).putLong(context.micros()).array();
        words.add(encode(time, 0, Args.of(List.of(micros))));
      } else if (Publications.takes(spec) && messageFlags(spec, group, context) != 0) {
        words.add(encode(spec, messageFlags(spec, group, context), CompoundCommand.held(exec, i)));
      } else {
        words.add(exec.bytes(i));
      }
      size += sizeBound(words.getLast());
      if (size > UploadHeader.COMMAND_MAX - Long.SIZE) {
        return null;
      }
    }
    return new GroupRequest(
        group, compound.withScripts(), Args.of(words), List.copyOf(uses.values()));
  }

  private static int messageFlags(CommandSpec spec, int group, ScriptContext context) {
    boolean bySlot = spec.hasShardChannels() && context.version() >= ClusterVersion.SHARD_SLOTS;
    boolean isReturned = ScriptRouting.returnsMessages(group, context);
    return (bySlot ? CommandCodec.SHARD_SLOT : 0) | (isReturned ? CommandCodec.RETURNED : 0);
  }

  /**
   * Returns the header flag that tells the group whether to store the script's source or use its
   * stored copy. Within a transaction, only the first call of a script asks to store the source.
   */
  private int sourceFlag(Invocation script, int group, Map<ScriptHistory, GroupRequest.Use> uses) {
    ScriptHistory history = routing.history(script);
    boolean isTiny = script.script().source().length <= ScriptRouting.TINY_MAX;
    boolean stores = !isTiny && !history.isStored(group) && !uses.containsKey(history);
    int flag = isTiny ? 0 : stores ? ScriptRequest.STORE : ScriptRequest.STORED;
    uses.putIfAbsent(history, new GroupRequest.Use(history, flag));
    return flag;
  }

  private static long sizeBound(byte[] argument) {
    return argument.length + 5L;
  }

  private static byte[] encode(CommandSpec spec, int flags, Args args) {
    byte[] to = new byte[CommandCodec.sizeBound(args)];
    return Arrays.copyOf(to, CommandCodec.write(to, 0, spec.id(), flags, args));
  }

  /** Whether the request touches only the keys that it names. */
  public boolean isExact(GroupRequest request) {
    return KeyReach.STANDARD.isExact(request.row(), request.args());
  }
}
