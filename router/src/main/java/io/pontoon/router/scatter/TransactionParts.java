package io.pontoon.router.scatter;

import io.pontoon.common.command.Across;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandSpec.Combine;
import io.pontoon.common.command.CommandSpec.Route;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.command.LongMerge;
import io.pontoon.common.command.SortSyntax;
import io.pontoon.common.command.Trait;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.message.EventOrder;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.Database;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.cluster.reply.KeyAllowance;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;

/**
 * A transaction's commands as the groups of their keys are to carry them out, by one cluster map. A
 * command whose keys are in several groups is split by key.
 */
public final class TransactionParts {
  /**
   * Each fetched key that changes is assigned by itself, so a transaction that may write keys of a
   * greater {@link #keyWeight} is planned instead.
   */
  public static final int ASSIGNED_KEYS_MAX = 8192;

  private static final int FEW_KEYS = 1024;

  /** A further use of a key takes about as much heap as so many bytes of a name. */
  private static final int REPEAT_BYTES = 40;

  final RouteTable table;

  /** All that there are, ascending: for commands that concern all keys. */
  private final int[] groups;

  /** By group: in that order they are asked for locks when many want the same keys. */
  private final TreeMap<Integer, Part> parts = new TreeMap<>();

  private final PartReplies replies = new PartReplies(parts.values());

  /** Of all transactions, with whether they may change it. */
  private final Map<ByteBuffer, Boolean> allKeys = new LinkedHashMap<>();

  /** Those that concern all keys. */
  final List<AllKeysCommand> ofAllKeys = new ArrayList<>();

  /** Null while keyspace events are off. */
  private final EventOrder eventOrder;

  private int added;
  private final KeyCursor keys = new KeyCursor();
  boolean fits = true;
  private boolean carriesData;
  private boolean needsAllKeys;
  boolean changes;
  private boolean needsMemory;
  private boolean writes;
  private boolean writesStreams;

  /** A bit for each database that a command empties. */
  private int flushedDatabases;

  /** Whether a command on all keys is not a flush. */
  private boolean usesAllKeys;

  /** Keys beyond this number are only counted; see {@link #withFewKeys}. */
  private int keysKeptMax = Integer.MAX_VALUE;

  private boolean hasEveryKey = true;

  /** See {@link #keyCount}. */
  private int keyCount;

  /** The bytes of the names of those keys. */
  private long keyBytes;

  /** The same for their further uses, each with {@link #REPEAT_BYTES} more. */
  private long repeatedBytes;

  /** Whether a MULTI block has an XREADGROUP over several groups. */
  private boolean mayFailInPart;

  private TransactionParts(RouteTable table, int[] groups) {
    this.table = table;
    this.groups = groups;
    this.eventOrder = table != null && table.hasKeyspaceEvents() ? new EventOrder() : null;
  }

  /**
   * Without anything yet.
   *
   * @param groups all that there are, ascending
   */
  public static TransactionParts none(RouteTable table, int[] groups) {
    return new TransactionParts(table, groups);
  }

  /**
   * As {@link #none}, but only the first keys are kept, because a kept key takes some hundred
   * bytes. Such parts can be executed, but no values can be fetched for them unless {@link
   * #hasEveryKey}.
   */
  public static TransactionParts withFewKeys(RouteTable table, int[] groups) {
    TransactionParts made = none(table, groups);
    made.keysKeptMax = FEW_KEYS;
    return made;
  }

  /** The parts of one command, or of a transaction that holds several; none concerns all keys. */
  public static TransactionParts of(
      CommandSpec spec, Args args, CompoundCommand compound, RouteTable table) {
    TransactionParts made = withFewKeys(table, table.owners());
    made.join(spec, 0, args, compound);
    return made;
  }

  /**
   * Adds a command, or a transaction that holds several, which is to be carried out right behind
   * what is here already.
   *
   * @param flags of {@link CommandCodec}, for one command
   */
  public void join(CommandSpec spec, int flags, Args args, CompoundCommand compound) {
    replies.beginTransaction();
    if (!compound.isTransaction(spec)) {
      add(spec, flags, args, true);
      return;
    }
    Args held = new Args();
    int first = compound.firstCommand(args);
    int keysOfCommands = 0;
    for (int i = first; i < args.count(); i++) {
      int end = args.offset(i) + args.length(i);
      CommandCodec.readArgs(args.array(), args.offset(i), end, held);
      int its = CommandCodec.flags(args.array(), args.offset(i));
      keysOfCommands += add(compound.command(args, i), its, held, false);
    }
    for (int i = 2 + keysOfCommands; i < first; i++) {
      int slot = table.rules().slot(args.array(), args.offset(i), args.length(i));
      Part part = part(table.groupOf(slot));
      part.watched.add(args.bytes(i));
      part.watches.add(ByteBuffer.wrap(args.array()).getLong(args.offset(0)));
      ByteBuffer key = ByteBuffer.wrap(part.watched.getLast());
      count(key);
      allKeys.putIfAbsent(key, false);
    }
  }

  /** The part of this group, which is added if there is none. */
  public Part part(int group) {
    return parts.computeIfAbsent(group, Part::new);
  }

  /** Returns how many keys it has. */
  private int add(CommandSpec spec, int flags, Args args, boolean alone) {
    needsMemory |= spec.denyOom() && (flags & CommandCodec.ALLOW_OOM) == 0;
    if (spec.hasWholeKeys(args.count())) {
      return addWhole(spec, flags, args, alone);
    }
    // Split over groups, an MSET without its last value would succeed. One group gets a command
    // with the same mistake instead, and returns the error.
    addWhole(spec, flags, Args.of(Collections.nCopies(spec.keyStep() + 1, args.bytes(0))), alone);
    int count = 0;
    for (keys.reset(spec, args); keys.next(); ) {
      count++;
    }
    return count;
  }

  private int addWhole(CommandSpec spec, int flags, Args args, boolean alone) {
    int place = added++;
    writes |= spec.isWrite();
    writesStreams |= spec.isWrite() && spec.group().equals("stream");
    if (eventOrder != null) {
      eventOrder.add(spec, args, table.rules());
    }
    if (spec.isOfAllKeys()) {
      AllKeysCommand command = AllKeysCommand.of(place, spec, flags, args, table, groups);
      ofAllKeys.add(command);
      flushedDatabases |= command.flushedDatabases();
      usesAllKeys |= !command.isFlush();
      addOfAllKeys(command);
      return 0;
    }
    KeySplit split = new KeySplit(spec, args, table);
    List<Part> of = new ArrayList<>();
    for (int i = 0; i < split.parts(); i++) {
      of.add(part(split.group(i)));
    }
    int[] order = split.partOfKey();
    int count = 0;
    for (keys.reset(spec, args); keys.next(); count++) {
      addKey(spec, args, of.get(order[count]));
    }
    if (count == 0) { // its arguments do not tell any: whichever group answers the error
      of.add(parts.isEmpty() ? part(table.groupOf(0)) : parts.firstEntry().getValue());
    }
    if (SortSyntax.hasPatterns(spec, args)
        || (alone && LongMerge.of(spec, args, clusterVersion()) != null)
        || (spec.across() == Across.PATTERNS && SortSyntax.leavesSlot(args))) {
      carriesData = true;
    } else if (of.size() == 1) {
      fits &= of.getFirst().commands.addOwn(spec, 0, args);
      replies.add(spec, List.copyOf(of), null);
    } else if (spec.across() == Across.STREAMS) {
      mayFailInPart |= !alone && spec.changesReadKeys();
      replies.commands.add(new Shared(spec, of, order, splitStreams(spec, args, of, order), null));
    } else if (spec.across() == Across.PAIRS_WITH_OPTIONS && split.hasIndependentPairs()) {
      addPairs(spec, split);
    } else if (isSplitByKey(spec) || alone && canBeVetoed(spec)) {
      for (int i = 0; i < of.size(); i++) {
        fits &= of.get(i).commands.addOwn(spec, 0, split.argsOf(i));
      }
      replies.add(spec, of, spec.across() == Across.ALL_OR_NONE ? null : order);
    } else {
      carriesData = true;
    }
    return count;
  }

  /** Whether it writes all its keys or none, depending on their values. */
  public static boolean writesEachKey(CommandSpec spec) {
    return spec.across() == Across.ALL_OR_NONE || spec.across() == Across.PAIRS_WITH_OPTIONS;
  }

  /** Counts a use of a key, and returns whether the key is not among those kept. */
  private boolean count(ByteBuffer key) {
    if (allKeys.containsKey(key)) {
      repeatedBytes += key.remaining() + REPEAT_BYTES;
      return false;
    }
    keyCount++;
    keyBytes += key.remaining();
    return true;
  }

  /** Keeps or counts the key at which the cursor stands. */
  private void addKey(CommandSpec spec, Args args, Part part) {
    ByteBuffer key = ByteBuffer.wrap(args.bytes(keys.index()));
    if (count(key) && allKeys.size() >= keysKeptMax) {
      hasEveryKey = false;
      return;
    }
    part.keys.add(key);
    allKeys.merge(key, spec.isWrite() && keys.spec().isWritten(), Boolean::logicalOr);
    if (spec.has(Trait.TO_OTHER_DATABASE)) {
      part.keys.add(ByteBuffer.wrap(moved(args)));
    }
  }

  /**
   * Gives each group its pairs of an MSETEX with NX or XX. The caller must execute all shares or
   * none. Returns false, and does nothing, for any other command.
   */
  public boolean splitPairs(CommandSpec spec, Args args) {
    KeySplit split = new KeySplit(spec, args, table);
    boolean splits = spec.across() == Across.PAIRS_WITH_OPTIONS && split.hasWholePairs();
    if (splits) {
      addPairs(spec, split);
    }
    return splits;
  }

  private void addPairs(CommandSpec spec, KeySplit split) {
    List<Part> of = new ArrayList<>();
    for (int i = 0; i < split.parts(); i++) {
      of.add(part(split.group(i)));
      fits &= of.getLast().commands.addOwn(spec, 0, split.pairsOf(i));
    }
    replies.add(spec, of, null);
  }

  /** Behind the names of all streams stands what is wanted of each. Returns the names. */
  private List<byte[]> splitStreams(CommandSpec spec, Args args, List<Part> of, int[] order) {
    List<byte[]> streams = new ArrayList<>();
    for (keys.reset(spec, args); keys.next(); ) {
      streams.add(args.bytes(keys.index()));
    }
    for (int i = 0; i < of.size(); i++) {
      fits &= of.get(i).commands.addOwn(spec, 0, StreamParts.only(args, order, i));
    }
    return streams;
  }

  /** Whether each group can execute the command for its own keys, independently of the others. */
  public static boolean isSplitByKey(CommandSpec spec) {
    return spec.route() == Route.SPLIT_KEYS && spec.combine() != Combine.GATHER;
  }

  /** Whether the command does nothing when any of its keys is there, in whatever group. */
  public static boolean isOfNewKeys(CommandSpec spec) {
    return spec.across() == Across.IF_ALL_NEW;
  }

  /** Whether each group executes its own keys, and one group's refusal must stop the others. */
  public static boolean canBeVetoed(CommandSpec spec) {
    return isOfNewKeys(spec) || spec.across() == Across.ALL_OR_NONE;
  }

  /** The name that MOVE gives its key, which is of the same slot. */
  private static byte[] moved(Args args) {
    String database = args.text(1);
    boolean there = Database.isNumber(database);
    return there
        ? Database.renamed(Integer.parseInt(database), args.array(), args.offset(0), args.length(0))
        : args.bytes(0);
  }

  /** Every group takes part, with all of its keys. */
  public void needAllKeys() {
    needsAllKeys = true;
    for (int group : groups) {
      part(group);
    }
  }

  /** Whether all groups take part, each with all of its keys. */
  public boolean needsAllKeys() {
    return needsAllKeys;
  }

  /** Of the map by which it was split. */
  public int clusterVersion() {
    return table.map().effectiveVersion();
  }

  void addOfAllKeys(AllKeysCommand command) {
    needAllKeys();
    List<Part> of = new ArrayList<>();
    for (ScanCall.Request request : command.requests()) {
      Part part = part(request.group());
      fits &= part.commands.add(command.specOf(of.size()), command.flags(), request.args());
      of.add(part);
    }
    replies.commands.add(new Shared(command.spec(), of, null, List.of(), command));
  }

  /** Whether no part is larger than a command may be. */
  public boolean fits() {
    return fits;
  }

  /** Whether a command needs in one group what another one holds; then there are no parts yet. */
  public boolean carriesData() {
    return carriesData;
  }

  /**
   * Whether only a plan gives the results of one group. An XREADGROUP in a block may fail in just
   * one of its groups. Fetched values are assigned again, which fails the watches of keys that only
   * a command on all keys or a consumer group has used.
   */
  public boolean needsPlan() {
    return (mayFailInPart || carriesData && (writesStreams || !ofAllKeys.isEmpty()))
        && clusterVersion() >= ClusterVersion.LOCKED_TRIALS
        && (mayFailInPart || !flushesWithoutPlan());
  }

  /**
   * Whether the block has a flush, and fetching its values gives the results of one group. A plan
   * is then avoided, since it must copy the flushed keys so that it can be undone.
   */
  private boolean flushesWithoutPlan() {
    if (ofAllKeys.stream().noneMatch(AllKeysCommand::isFlush)) {
      return false;
    }
    if (!usesAllKeys && !writesStreams) {
      return true;
    }
    // A flush fails the watches of its keys anyway.
    return ofAllKeys.stream()
            .map(each -> each.spec().across())
            .noneMatch(across -> across == Across.RANDOM_KEY || across == Across.SWAP)
        && parts.values().stream().flatMap(part -> part.keys.stream()).allMatch(this::isFlushed);
  }

  private boolean isFlushed(ByteBuffer key) {
    return (flushedDatabases & (1 << Database.of(key.array(), key.arrayOffset(), key.limit())))
        != 0;
  }

  /** Whether a command on all keys may see or change this key. */
  boolean isReachedByAllKeys(ByteBuffer key) {
    return usesAllKeys || isFlushed(key);
  }

  /** Null while keyspace events are off. */
  public EventOrder eventOrder() {
    return eventOrder;
  }

  /** The part that has this key. */
  public Part partOf(byte[] key) {
    return part(table.groupOf(key));
  }

  public void clearCommands() {
    parts.values().forEach(Part::clear);
    replies.commands.clear();
  }

  /** Adds something that a part is to do. */
  public void add(CommandSpec spec, Args args, Part part) {
    fits &=
        clusterVersion() >= ClusterVersion.LOCKED_TRIALS
            ? part.commands.addOwn(spec, 0, args)
            : part.commands.add(spec, args);
    changes = true;
  }

  /**
   * Has the client's session keep the reply to a numbered write, which is the last thing to do in
   * its group. Returns that part.
   */
  public Part remember(CommandSpec remember, Args args) {
    Part part = partOf(args.bytes(0));
    if (part.remembers) {
      part.commands.removeLast();
    }
    fits &= part.commands.add(remember, args);
    part.remembers = true;
    return part;
  }

  /** One part does all there is to do, and its reply is that to the whole. */
  public void only(CommandSpec spec, Args args, Part part) {
    add(spec, args, part);
    replies.add(spec, List.of(part), null);
  }

  /** Several parts carry out a command each; the reply of the first is that to the whole. */
  public void addShares(CommandSpec spec, SequencedMap<Part, Args> shares) {
    shares.forEach((part, args) -> add(spec, args, part));
    replies.add(spec, List.copyOf(shares.keySet()), null);
  }

  /** Adds a command of a transaction that carries no data to the parts of its keys. */
  public void addByKeys(CommandSpec spec, Args args) {
    add(spec, 0, args, false);
  }

  /** Whether this command of a transaction needs in one group what another one holds. */
  public boolean wouldCarryData(CommandSpec spec, Args args) {
    TransactionParts alone = none(table, groups);
    alone.addByKeys(spec, args);
    return alone.carriesData;
  }

  /** Whether Redis refuses any of the clients' commands at {@code maxmemory}. */
  public boolean needsMemory() {
    return needsMemory;
  }

  /** Whether any of the clients' commands is a write. */
  public boolean writes() {
    return writes;
  }

  /** Whether a command is a SCAN, whose replies are copied while they are combined. */
  public boolean hasScan() {
    return !ofAllKeys.isEmpty() && ofAllKeys.stream().anyMatch(AllKeysCommand::isScan);
  }

  /** Whether there is anything to be done. */
  public boolean changes() {
    return changes;
  }

  /** Whether no key was left out of {@link #keys} and of the parts' keys. */
  public boolean hasEveryKey() {
    return hasEveryKey;
  }

  /** The number of keys. A key that was left out counts each time that it is used. */
  public int keyCount() {
    return keyCount;
  }

  /** The {@link KeyAllowance#weight} of the keys. */
  public int keyWeight() {
    return KeyAllowance.weight(keyCount, keyBytes);
  }

  /** As {@link #keyWeight}, with all uses of the keys. */
  public int weightOfUses() {
    return KeyAllowance.weight(keyCount, keyBytes + repeatedBytes);
  }

  /** The kept keys, and whether they may be changed. */
  public Map<ByteBuffer, Boolean> keys() {
    return allKeys;
  }

  /** Ascending by group. */
  public Collection<Part> parts() {
    return parts.values();
  }

  /** Makes the client's replies of those of the parts. */
  public PartReplies replies() {
    return replies;
  }
}
