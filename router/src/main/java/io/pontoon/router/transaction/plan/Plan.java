package io.pontoon.router.transaction.plan;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.Conditions;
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
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * The commands that procedures have called so far, by group, with the replies that trial runs gave.
 * None of them is executed yet: a long plan hands its calls to the groups in chunks, and forgets
 * them. A value without any way to the groups; owned by one loop.
 */
final class Plan {
  /** Heap for a call and its key beside their bytes, about. */
  private static final int CALL_HEAP = 512;

  /** Bytes in a part for a call beside its arguments, about. */
  private static final int CALL_OVERHEAD = 48;

  private static final int BYTES_MAX = ClientBatch.COMMAND_MAX - (64 << 10);

  private static final int CACHED_REPLY_MAX = 4096;

  private static final int CACHED_BYTES_MAX = 1 << 20;

  /** A chunk is full with so many calls or bytes. */
  private static final int CHUNK_CALLS = 8192;

  private static final int CHUNK_BYTES = 2 << 20;

  /**
   * It is full too when trials have repeated so many writes, and the last one more than a round
   * trip is worth.
   */
  private static final int CHUNK_REPEATS = 32_768;

  private static final int TRIAL_REPEATS = 128;

  /** So many calls are sent as a chunk before a trial that would repeat them all. */
  private static final int CALLS_BEFORE_ALL_KEYS = 1024;

  /** The most keys that are remembered of earlier chunks. */
  private static final int EARLIER_KEYS_MAX = 1024;

  /** One command, all of whose keys are in one group. */
  static final class Call {
    final int group;
    final CommandSpec spec;
    final int flags;
    final Args args;
    long seed;

    /** Its keys without their database, as groups lock them: MOVE reaches another one. */
    final List<ByteBuffer> keys = new ArrayList<>(1);

    /** A digest of its reply, or a constant of {@link Conditions}. */
    long expected = Conditions.ANY_REPLY;

    /** For {@link Predictions} and {@link RecentValues}; null if it is not known. */
    byte[] reply;

    /** Whether its reply is from {@link ListedKeys}, and the groups have yet to confirm it. */
    boolean isInferred;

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

    boolean isSameAs(Call other) {
      // These flags decide only whether a call is admitted, and a prediction lacks them.
      int admission = CommandCodec.ALLOW_OOM | CommandCodec.ALLOW_FULL_DISK;
      return spec == other.spec
          && (flags | admission) == (other.flags | admission)
          && args.isSameAs(other.args);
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

  /** The Unix time of the first trial, ms. */
  private long instant = Conditions.NOW;

  /** Null while each group keeps its own time. */
  private LongSupplier instantAgeMax;

  private final Map<ByteBuffer, Key> keys = new LinkedHashMap<>();
  private final EventOrder eventOrder = new EventOrder();
  private final Set<ByteBuffer> earlierKeys = new LinkedHashSet<>();
  private final OwnWrites ownWrites;
  private final ListedKeys listed;

  /** Whether groups take the {@link Conditions#literal} of a reply. */
  private final boolean hasLiterals;

  /** Whether all keys were locked before it began, so that no reply can change. */
  private final boolean isLocked;

  private Predictions predictions = new Predictions();
  private long predictedHeap;

  /** Since the last chunk, as the next three. */
  private int calls;

  private long bytes;
  private long repeats;
  private int lastRepeats;
  private boolean endsChunk;
  private boolean writes;

  /** Whether a write of this chunk concerns all keys, so that every value depends on it. */
  private boolean writesAllKeys;

  /** Whether an earlier chunk had such a write. */
  private boolean wroteAllKeys;

  Plan(OwnWrites ownWrites, ListedKeys listed, boolean hasLiterals, boolean isLocked) {
    this.listed = listed;
    this.ownWrites = ownWrites;
    this.hasLiterals = hasLiterals;
    this.isLocked = isLocked;
  }

  private Group group(int id) {
    return groups.computeIfAbsent(id, none -> new Group());
  }

  private Key key(ByteBuffer name) {
    return keys.computeIfAbsent(name, none -> new Key());
  }

  /** The planned writes that a trial of this call must run first, in their order. */
  List<Call> writesBefore(Call call) {
    if (writesAllKeys || call.spec.isOfAllKeys()) {
      return writes(call.group);
    }
    if (call.keys.size() == 1) {
      return new ArrayList<>(key(call.keys.getFirst()).writes);
    }
    TreeSet<Call> all = new TreeSet<>(Comparator.comparingInt(each -> each.position));
    call.keys.forEach(name -> all.addAll(key(name).writes));
    return new ArrayList<>(all);
  }

  /** All planned writes of a group, in their order. */
  List<Call> writes(int id) {
    return group(id).calls.stream()
        .filter(each -> each.spec.isWrite())
        .collect(Collectors.toCollection(ArrayList::new));
  }

  /** A trial runs so many writes again. */
  void repeated(int writes) {
    repeats += writes;
    lastRepeats = writes;
  }

  /** Replaces the calls that are expected: so many, with these bytes. */
  void expect(Predictions next, int count, long size) {
    predictions = next;
    predictedHeap = size + (long) count * CALL_HEAP;
  }

  /**
   * Must be told each call once, before it is added. Returns the same call if it was expected, and
   * then gives this one the seed of its trial; else null.
   */
  Call predict(Call call) {
    Call expected = predictions.take(call);
    call.seed = expected == null ? call.seed : expected.seed;
    return expected;
  }

  /** Adds a call; its reply may still be on its way. */
  void add(Call call) {
    if (!keeps(call.spec)) {
      return;
    }
    call.position = calls++;
    bytes += CALL_OVERHEAD + CommandCodec.sizeBound(call.args);
    boolean isWrite = call.spec.isWrite();
    if (isWrite) {
      listed.written(call);
    }
    // MSET and DEL treat each key by itself; RENAME makes one depend on the other.
    boolean joins =
        isWrite && call.keys.size() > 1 && call.spec.route() != CommandSpec.Route.SPLIT_KEYS;
    List<Call> joint = joins ? writesBefore(call) : List.of();
    for (ByteBuffer name : call.keys.size() == 1 ? call.keys : new LinkedHashSet<>(call.keys)) {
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
    writesAllKeys |= call.spec.isOfAllKeys() && isWrite;
  }

  /** Notes the keys of a call that is not added, so that a later attempt locks them. */
  void use(Call call) {
    call.keys.forEach(this::key);
  }

  /** Whether a trial has fixed the time of the group's calls. */
  boolean hasTime(int id) {
    return group(id).time != Conditions.NOW;
  }

  /** Whether such a call is executed again when the plan is prepared, which shows its errors. */
  boolean keeps(CommandSpec spec) {
    return !isLocked || spec.isWrite() || spec.changesReadKeys();
  }

  /**
   * Whether the groups should execute its calls now. A flush or swap waits for the commit unless
   * its chunk is ended, because the groups must keep all that it removes.
   */
  boolean isChunkFull() {
    return endsChunk
        || !writesAllKeys
            && (calls >= CHUNK_CALLS
                || bytes >= CHUNK_BYTES
                || repeats >= CHUNK_REPEATS && lastRepeats >= TRIAL_REPEATS);
  }

  /** The groups have executed its calls, and later trials see what they did. */
  void chunkExecuted() {
    keys.keySet().stream()
        .limit(EARLIER_KEYS_MAX + 1)
        .takeWhile(key -> earlierKeys.size() <= EARLIER_KEYS_MAX)
        .forEach(earlierKeys::add);
    keys.clear();
    groups.values().forEach(group -> group.calls.clear());
    eventOrder.clear();
    endsChunk = false;
    wroteAllKeys |= writesAllKeys;
    writesAllKeys = false;
    calls = 0;
    bytes = 0;
    repeats = 0;
  }

  /** The keys of all chunks; null when they are too many to lock one by one. */
  Set<ByteBuffer> keysOfAllChunks() {
    Set<ByteBuffer> all = new LinkedHashSet<>(earlierKeys);
    all.addAll(keys.keySet());
    return all.size() > EARLIER_KEYS_MAX ? null : all;
  }

  long instant() {
    return instant;
  }

  /** Makes the time of the first trial count in all groups; see {@link Conditions#atInstant}. */
  void shareInstant(LongSupplier ageMax) {
    instantAgeMax = ageMax;
  }

  /** Notes the time of a trial. The first one in a group counts for all that follow. */
  void tried(int id, long time, long unixAhead) {
    instant = instant == Conditions.NOW ? time + unixAhead : instant;
    Group group = group(id);
    if (group.time == Conditions.NOW) {
      group.time = time;
      group.unixAhead = unixAhead;
    }
  }

  /** Notes a call's reply, which it must have again when it is prepared. */
  void replied(Call call, byte[] reply) {
    if (!isLocked) {
      long literal = hasLiterals ? Conditions.literal(reply, 0, reply.length) : 0;
      call.expected = literal != 0 ? literal : Conditions.digest(reply, 0, reply.length);
    }
    if (call.isRepeatableRead() && reply.length <= CACHED_REPLY_MAX && bytes < CACHED_BYTES_MAX) {
      key(call.keys.getFirst()).reads.put(call.encoded(), reply);
      bytes += CALL_OVERHEAD + reply.length;
    }
  }

  /** Takes the reply to a command on all keys. */
  void repliedForAllKeys(CommandSpec spec, int flags, byte[] reply) {
    if (hasLiterals) {
      listed.replied(spec, flags, reply);
    }
  }

  /** Adds a call and returns its reply, if that follows from a SCAN; else returns null. */
  byte[] addInferred(Call call) {
    byte[] reply = listed.reply(call);
    if (reply != null) {
      predict(call);
      call.isInferred = true;
      call.expected = Conditions.literal(reply, 0, reply.length);
      add(call);
    }
    return reply;
  }

  /** Ends the chunk if it has a write; returns whether it has. */
  boolean endChunkOfWrites() {
    endsChunk = groups.keySet().stream().anyMatch(id -> !writes(id).isEmpty());
    return endsChunk;
  }

  boolean writesAllKeys() {
    return writesAllKeys || wroteAllKeys;
  }

  /** A trial of a command on all keys follows, which would repeat all writes of this chunk. */
  void beforeTrialOfAllKeys() {
    endsChunk = !writesAllKeys && calls >= CALLS_BEFORE_ALL_KEYS;
  }

  /** The reply to a read, if the same read or the last write to its key tells it; else null. */
  byte[] cachedReply(Call call) {
    Key key = call.isRepeatableRead() && !writesAllKeys ? keys.get(call.keys.getFirst()) : null;
    if (key == null) {
      return null;
    }
    byte[] reply = key.reads.isEmpty() ? null : key.reads.get(call.encoded());
    return reply != null || key.writes.isEmpty()
        ? reply
        : ownWrites.reply(call, key.writes.getLast());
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
    Conditions conditions =
        group.time == Conditions.NOW && instant != Conditions.NOW && instantAgeMax != null
            ? Conditions.atInstant(instant, instantAgeMax.getAsLong(), some.size())
            : new Conditions(group.time, group.unixAhead, some.size());
    for (Call call : some) {
      long unchecked = call.expected == Conditions.RETURNED ? call.expected : Conditions.ANY_REPLY;
      conditions.add(call.seed, checked ? call.expected : unchecked);
    }
    CommandList list = new CommandList();
    list.add(compound.conditions(), Args.of(List.of(conditions.encode())));
    some.forEach(call -> list.addOwn(call.spec, call.flags, call.args));
    return list;
  }

  /** The order of its keyspace events. */
  EventOrder eventOrder() {
    return eventOrder;
  }

  /** The groups that have calls in this chunk, ascending. A prefetch may have asked others too. */
  List<Integer> groupsWithCalls() {
    return groups.keySet().stream().filter(id -> !calls(id).isEmpty()).toList();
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
    return bytes > BYTES_MAX;
  }

  /** Whether it surely fits with further calls of this size, whose keys count twice. */
  boolean hasRoom(long more) {
    return bytes + 2 * more <= BYTES_MAX;
  }

  long heapBytes() {
    return bytes + (long) calls * CALL_HEAP + predictedHeap;
  }

  /** Whether its trial is all there is to do: one read is of one moment by itself. */
  boolean isSingleRead() {
    return calls == 0
        || calls == 1 && !writes && group(groupsWithCalls().getFirst()).time != Conditions.NOW;
  }

  /** Whether one of its commands is a write. */
  boolean writes() {
    return writes;
  }
}
