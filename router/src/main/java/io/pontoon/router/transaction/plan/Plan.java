package io.pontoon.router.transaction.plan;

import io.pontoon.common.command.CommandCodec;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.Conditions;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.message.EventOrder;
import io.pontoon.common.protocol.ClientBatch;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.Database;
import io.pontoon.router.scatter.CommandList;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The commands that procedures have called so far, by group, with the replies that trial runs gave.
 * Nothing of it is done yet. A value without any way to the groups; owned by one loop.
 */
final class Plan {
  /** Heap for a call and its key beside their bytes, about. */
  private static final int CALL_HEAP = 512;

  /** Bytes in a part for a call beside its arguments, about. */
  private static final int CALL_OVERHEAD = 48;

  private static final int CACHED_REPLY_MAX = 4096;

  /** One command, all of whose keys are in one group. */
  static final class Call {
    final int group;
    final CommandSpec spec;
    final int flags;
    final Args args;
    final long seed;

    /** Its keys without their database, as groups lock them: MOVE reaches another one. */
    final List<ByteBuffer> keys = new ArrayList<>(1);

    /** A digest of its reply, or a constant of {@link Conditions}. */
    long expected = Conditions.ANY_REPLY;

    private int position;

    /** {@code flags}: of {@link CommandCodec}; {@code args} are kept. */
    Call(int group, CommandSpec spec, int flags, Args args, long seed) {
      this.group = group;
      this.spec = spec;
      this.flags = flags;
      this.args = args;
      this.seed = seed;
      KeyCursor cursor = new KeyCursor();
      for (cursor.reset(spec, args); cursor.next(); ) {
        int key = cursor.index();
        keys.add(
            ByteBuffer.wrap(Database.renamed(0, args.array(), args.offset(key), args.length(key))));
      }
    }

    private ByteBuffer encoded() {
      byte[] to = new byte[CommandCodec.sizeBound(args)];
      return ByteBuffer.wrap(to, 0, CommandCodec.write(to, 0, spec.id(), flags, args));
    }

    /** Whether the same data gives the same reply, whatever the seed. */
    private boolean isRepeatableRead() {
      return !spec.isWrite()
          && keys.size() == 1
          && !spec.tips().contains("nondeterministic_output");
    }
  }

  /** What is planned in one group. */
  private static final class Group {
    private final List<Call> calls = new ArrayList<>();
    private long time = Conditions.NOW;
    private long unixAhead;
  }

  /** What is planned for one key. */
  private static final class Key {
    /** The writes on which its value depends, in their order. */
    private List<Call> writes = new ArrayList<>(2);

    /** The replies to reads since the last of them, by command. */
    private final Map<ByteBuffer, byte[]> reads = new HashMap<>(0);
  }

  private final TreeMap<Integer, Group> groups = new TreeMap<>();
  private final Map<ByteBuffer, Key> keys = new LinkedHashMap<>();
  private final EventOrder eventOrder = new EventOrder();
  private int calls;
  private long bytes;
  private boolean writes;
  private boolean needsAllKeys;

  /** Whether a write concerns all keys, so that every value depends on it. */
  private boolean writesAllKeys;

  private Group group(int id) {
    return groups.computeIfAbsent(id, none -> new Group());
  }

  private Key key(ByteBuffer name) {
    return keys.computeIfAbsent(name, none -> new Key());
  }

  /** The planned writes that a trial of this call must run first, in their order. */
  List<Call> writesBefore(Call call) {
    if (writesAllKeys || call.spec.isOfAllKeys()) {
      return group(call.group).calls.stream()
          .filter(each -> each.spec.isWrite())
          .collect(Collectors.toCollection(ArrayList::new));
    }
    if (call.keys.size() == 1) {
      return new ArrayList<>(key(call.keys.getFirst()).writes);
    }
    TreeSet<Call> all = new TreeSet<>(Comparator.comparingInt(each -> each.position));
    call.keys.forEach(name -> all.addAll(key(name).writes));
    return new ArrayList<>(all);
  }

  /** Adds a call; its reply may still be on its way. */
  void add(Call call) {
    call.position = calls++;
    bytes += CALL_OVERHEAD + CommandCodec.sizeBound(call.args);
    boolean isWrite = call.spec.isWrite();
    // MSET and DEL treat each key by itself; RENAME makes one depend on the other.
    boolean joins =
        isWrite && call.keys.size() > 1 && call.spec.route() != CommandSpec.Route.SPLIT_KEYS;
    List<Call> joint = joins ? writesBefore(call) : List.of();
    for (ByteBuffer name : new LinkedHashSet<>(call.keys)) {
      Key key = key(name);
      bytes += name.remaining();
      if (isWrite) {
        bytes += joins ? (long) Integer.BYTES * (joint.size() - key.writes.size()) : 0;
        key.writes = joins && !isTooLarge() ? new ArrayList<>(joint) : key.writes;
        key.writes.add(call);
        key.reads.clear();
      }
    }
    group(call.group).calls.add(call);
    writes |= isWrite;
    needsAllKeys |= call.spec.isOfAllKeys();
    writesAllKeys |= call.spec.isOfAllKeys() && isWrite;
  }

  /** Notes the time of a trial. The first one in a group counts for all that follow. */
  void tried(int id, long time, long unixAhead) {
    Group group = group(id);
    if (group.time == Conditions.NOW) {
      group.time = time;
      group.unixAhead = unixAhead;
    }
  }

  /** Notes a call's reply, which it must have again when it is prepared. */
  void replied(Call call, byte[] reply) {
    if (!call.spec.isOfAllKeys()) { // those are planned under locks, and answered in any order
      call.expected = Conditions.digest(reply, 0, reply.length);
    }
    if (call.isRepeatableRead()
        && reply.length <= CACHED_REPLY_MAX
        && bytes < ClientBatch.COMMAND_MAX / 16) {
      key(call.keys.getFirst()).reads.put(call.encoded(), reply);
      bytes += reply.length;
    }
  }

  /** The reply to the same read, if nothing was written to its key since; else null. */
  byte[] cachedReply(Call call) {
    return call.isRepeatableRead() && !writesAllKeys
        ? key(call.keys.getFirst()).reads.get(call.encoded())
        : null;
  }

  /** In trials from now on, this write of a key's whole value stands for all writes before it. */
  void checkpoint(Call assign) {
    assign.position = calls++;
    key(assign.keys.getFirst()).writes = new ArrayList<>(List.of(assign));
  }

  /**
   * Calls of one group as they travel, behind their {@link Conditions}.
   *
   * @param checked whether they must have the replies that they had
   */
  CommandList encode(int id, List<Call> some, boolean checked, CompoundCommand compound) {
    Group group = group(id);
    Conditions conditions = new Conditions(group.time, group.unixAhead, some.size());
    some.forEach(call -> conditions.add(call.seed, checked ? call.expected : Conditions.ANY_REPLY));
    CommandList list = new CommandList();
    list.add(compound.conditions(), Args.of(List.of(conditions.encode())));
    some.forEach(call -> list.add(call.spec, call.flags, call.args));
    return list;
  }

  /** The order of its keyspace events. */
  EventOrder eventOrder() {
    return eventOrder;
  }

  /** Ascending. */
  Set<Integer> groups() {
    return groups.keySet();
  }

  List<Call> calls(int id) {
    return group(id).calls;
  }

  Set<ByteBuffer> keys() {
    return keys.keySet();
  }

  /** Whether it may not fit one command of the log. */
  boolean isTooLarge() {
    return bytes > ClientBatch.COMMAND_MAX - (64 << 10);
  }

  long heapBytes() {
    return bytes + (long) calls * CALL_HEAP;
  }

  boolean needsAllKeys() {
    return needsAllKeys;
  }

  /** Whether its trial is all there is to do: one read is of one moment by itself. */
  boolean isSingleRead() {
    return calls == 0
        || calls == 1 && !writes && groups.firstEntry().getValue().time != Conditions.NOW;
  }

  /** Whether one of its commands is a write. */
  boolean writes() {
    return writes;
  }
}
