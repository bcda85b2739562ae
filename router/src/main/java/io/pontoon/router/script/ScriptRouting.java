package io.pontoon.router.script;

import io.pontoon.common.acl.Permissions;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.ScriptRequest;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.Slots;
import io.pontoon.common.script.Invocation;
import io.pontoon.common.script.Script;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.RouteTable;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.ToIntFunction;

/**
 * Chooses where a script runs, and learns from what groups refuse. Owned by one loop.
 *
 * <p>A script whose declared keys are in one group is sent there. As the group may refuse it, the
 * client's next commands must wait, or they would overtake its second run. They need not when its
 * source shows that it uses declared keys only, and no group has ever refused it.
 */
public final class ScriptRouting {
  /** In place of a group: the router runs the script. */
  public static final int ROUTER = -1;

  /** Up to this length a source travels with every call; a longer one is kept by the groups. */
  private static final int INLINE_MAX = 4 << 10;

  /** A longer source is not compiled on a lane. */
  private static final int SOURCE_MAX = 256 << 10;

  /** For so long after a refusal the same script is not sent to a group. */
  private static final long REFUSED_NANOS = 1_000_000_000;

  private static final int REMEMBERED_MAX = 4096;

  private final CommandSpec write;
  private final CommandSpec read;

  /** By SHA1 and function, the least recently used first. */
  private final LinkedHashMap<Name, History> histories = new LinkedHashMap<>(16, 0.75f, true);

  private record Name(String sha1, String function) {}

  private static final class History {
    private boolean finished;
    private boolean refused;
    private long refusedAt;
  }

  public ScriptRouting(CommandTable table) {
    this.write = table.internal("run_script");
    this.read = table.internal("run_script_ro");
  }

  private History history(Invocation invocation) {
    if (histories.size() > REMEMBERED_MAX) {
      histories.pollFirstEntry();
    }
    return histories.computeIfAbsent(
        new Name(invocation.script().sha1(), invocation.function().name()), none -> new History());
  }

  /** The group that is to run it, or {@link #ROUTER}. {@code now}: monotonic nanoseconds. */
  public int group(Invocation invocation, RouteTable routes, long now) {
    History history = history(invocation);
    if (history.refused && now - history.refusedAt < REFUSED_NANOS
        || invocation.script().source().length > SOURCE_MAX) {
      return ROUTER;
    }
    return common(invocation, routes::groupOf);
  }

  /** Whether the client's next commands may follow at once. Keys of one hash tag never part. */
  public boolean mayPipeline(Invocation invocation) {
    Script script = invocation.script();
    History history = history(invocation);
    List<byte[]> keys = invocation.keys();
    return history.finished
        && !history.refused
        && script.declaresAllKeys()
        && script.source().length <= INLINE_MAX
        && !keys.isEmpty()
        && keys.stream().allMatch(key -> Slots.hashAlike(key, keys.getFirst()));
  }

  /** What all declared keys map to; {@link #ROUTER} when that differs or there is none. */
  private static int common(Invocation invocation, ToIntFunction<byte[]> ofKey) {
    int common = ROUTER;
    for (byte[] key : invocation.keys()) {
      int its = ofKey.applyAsInt(key);
      if (common != ROUTER && its != common) {
        return ROUTER;
      }
      common = its;
    }
    return common;
  }

  /** A group has run it to its end. */
  public void finished(Invocation invocation) {
    history(invocation).finished = true;
  }

  /** A group could not run it, and would most likely fail again. */
  public void refused(Invocation invocation, long now) {
    History history = history(invocation);
    history.refused = true;
    history.refusedAt = now;
  }

  /** Whether groups can run the scripts of a user: its permissions travel with each call. */
  public static boolean mayTravel(Permissions permissions) {
    return permissions.isUnrestricted()
        || permissions.keyspace().isEmpty() && permissions.encoded().length() <= INLINE_MAX;
  }

  /** The row by which it travels to a group. */
  public CommandSpec row(Invocation invocation) {
    return invocation.readOnly() ? read : write;
  }

  /**
   * The arguments of that row.
   *
   * @param command those of the client's EVAL or FCALL
   * @param flags {@link ScriptRequest#STORE}, {@link ScriptRequest#PIPELINED} or 0
   * @param version the cluster version
   * @param micros the router's Unix time
   */
  public static Args request(
      Invocation invocation,
      Args command,
      int flags,
      Permissions permissions,
      int version,
      long micros) {
    Script script = invocation.script();
    boolean isStored = flags == 0 && !invocation.readOnly() && script.source().length > INLINE_MAX;
    int all =
        flags
            | (isStored ? ScriptRequest.STORED : 0)
            | (script.isLibrary() ? ScriptRequest.LIBRARY : 0);
    List<byte[]> words = new ArrayList<>(command.count() + 2);
    String restrictions = permissions.isUnrestricted() ? "" : permissions.encoded();
    words.add(
        version >= ClusterVersion.TIMED_SCRIPTS
            ? ScriptRequest.header(all, script.sha1(), micros, restrictions)
            : ScriptRequest.header(all, script.sha1(), restrictions));
    words.add(invocation.function().name().getBytes(StandardCharsets.ISO_8859_1));
    words.add(isStored ? new byte[0] : script.source());
    for (int i = 1; i < command.count(); i++) {
      words.add(command.bytes(i));
    }
    return Args.of(words);
  }
}
