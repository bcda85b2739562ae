package io.pontoon.router.scatter;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.command.Across;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandSpec.Combine;
import io.pontoon.common.command.CommandSpec.Route;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.command.SortSyntax;
import io.pontoon.common.command.Trait;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.message.EventOrder;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.ring.Database;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplyScan;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A transaction's commands as the groups of their keys are to carry them out, by one cluster map,
 * and how the whole reply is made of theirs. A command whose keys are in several groups is split by
 * key.
 */
public final class TransactionParts {
  /** What one group does. */
  public static final class Part {
    public final int group;
    public final CommandList commands = new CommandList();

    /** All keys of the commands in this group. */
    private final TreeSet<ByteBuffer> keys = new TreeSet<>();

    /** Keys that the client watches in this group. */
    public final List<byte[]> watched = new ArrayList<>();

    /** The replies to its commands, in an array. */
    public byte[] replies;

    /** Where the reply begins that was not taken yet. */
    private int at;

    /** Whether the last command is that for the session of a client that numbers its writes. */
    private boolean remembers;

    Part(int group) {
      this.group = group;
    }

    private void clear() {
      commands.clear();
      remembers = false;
    }

    /** Whether it has the session of a client that numbers its writes. */
    public boolean hasSession() {
      return remembers;
    }

    /** The error when the client's session cannot keep the reply; else null. */
    public Failure sessionError() {
      if (!remembers) {
        return null;
      }
      int last = ReplyScan.afterLine(replies, 0);
      for (long left = ReplyScan.number(replies, 0); left > 1; left--) {
        last = ReplyScan.after(replies, last);
      }
      return Failure.in(replies, last);
    }

    /** The reply to the next of its commands. */
    public byte[] next() {
      int from = at;
      at = ReplyScan.after(replies, from);
      return Arrays.copyOfRange(replies, from, at);
    }
  }

  /**
   * One command of the client.
   *
   * @param of the parts that have something of it
   * @param partOfKey see {@link CombinedReply}; null when one group has all of its keys
   * @param streams those that a command reads, which answers of some of them only; else empty
   * @param ofAllKeys null when it names its keys
   */
  private record Shared(
      CommandSpec spec,
      List<Part> of,
      int[] partOfKey,
      List<byte[]> streams,
      AllKeysCommand ofAllKeys) {
    private Shared(CommandSpec spec, List<Part> of, int[] partOfKey, List<byte[]> streams) {
      this(spec, of, partOfKey, streams, null);
    }
  }

  /** The first byte of a {@link #recipe}. */
  private static final int ALONE = 0;

  private static final int IN_ARRAY = 1;
  private static final int KNOWN = 2;

  private static final int RECIPE_MAX = 300;

  private final RouteTable table;

  /** All that there are, ascending: for commands that concern all keys. */
  private final int[] groups;

  /** By group: in that order they are asked for locks when many want the same keys. */
  private final TreeMap<Integer, Part> parts = new TreeMap<>();

  private final List<Shared> commands = new ArrayList<>();

  /** Where in {@code commands} those of each transaction begin. */
  private final List<Integer> transactions = new ArrayList<>();

  /** Of all transactions, with whether they may change it. */
  private final Map<ByteBuffer, Boolean> allKeys = new LinkedHashMap<>();

  private int written;

  /** Those that concern all keys. */
  private final List<AllKeysCommand> ofAllKeys = new ArrayList<>();

  /** Null while keyspace events are off. */
  private final EventOrder eventOrder;

  private int added;
  private final KeyCursor keys = new KeyCursor();
  private boolean fits = true;
  private boolean carriesData;
  private boolean needsAllKeys;
  private boolean changes;
  private boolean needsMemory;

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

  /** The parts of one command, or of a transaction that holds several; none concerns all keys. */
  public static TransactionParts of(
      CommandSpec spec, Args args, CompoundCommand compound, RouteTable table) {
    TransactionParts made = none(table, table.groups());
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
    transactions.add(commands.size());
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
      part(table.groupOf(slot)).watched.add(args.bytes(i));
      allKeys.putIfAbsent(ByteBuffer.wrap(args.bytes(i)), false);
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
    if (eventOrder != null) {
      eventOrder.add(spec, args, table.rules());
    }
    if (spec.isOfAllKeys()) {
      AllKeysCommand command = AllKeysCommand.of(place, spec, flags, args, table, groups);
      ofAllKeys.add(command);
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
      Part part = of.get(order[count]);
      ByteBuffer key = ByteBuffer.wrap(args.bytes(keys.index()));
      part.keys.add(key);
      allKeys.merge(key, spec.isWrite() && keys.spec().isWritten(), Boolean::logicalOr);

      if (spec.has(Trait.TO_OTHER_DATABASE)) {
        part.keys.add(ByteBuffer.wrap(moved(args)));
      }
    }
    if (count == 0) { // its arguments do not tell any: whichever group answers the error
      of.add(parts.isEmpty() ? part(table.groupOf(0)) : parts.firstEntry().getValue());
    }
    if (spec.across() == Across.PATTERNS && SortSyntax.leavesSlot(args)) {
      carriesData = true;
    } else if (of.size() == 1) {
      fits &= of.getFirst().commands.addOwn(spec, 0, args);
      commands.add(new Shared(spec, of, null, List.of()));
    } else if (spec.across() == Across.STREAMS) {
      commands.add(new Shared(spec, of, order, splitStreams(spec, args, of, order)));
    } else if (spec.across() == Across.PAIRS_WITH_OPTIONS && split.hasIndependentPairs()) {
      for (int i = 0; i < of.size(); i++) {
        fits &= of.get(i).commands.addOwn(spec, 0, split.pairsOf(i));
      }
      commands.add(new Shared(spec, of, null, List.of()));
    } else if (spec.route() == Route.SPLIT_KEYS && spec.combine() != Combine.GATHER
        || alone && isOfNewKeys(spec)) {
      for (int i = 0; i < of.size(); i++) {
        fits &= of.get(i).commands.addOwn(spec, 0, split.argsOf(i));
      }
      commands.add(new Shared(spec, of, order, List.of()));
    } else {
      carriesData = true;
    }
    return count;
  }

  /** Behind the names of all streams stands what is wanted of each. Returns the names. */
  private List<byte[]> splitStreams(CommandSpec spec, Args args, List<Part> of, int[] order) {
    List<byte[]> streams = new ArrayList<>();
    for (keys.reset(spec, args); keys.next(); ) {
      streams.add(args.bytes(keys.index()));
    }
    for (int i = 0; i < of.size(); i++) {
      fits &= of.get(i).commands.add(spec, StreamParts.only(args, order, i));
    }
    return streams;
  }

  /** Whether the command does nothing when any of its keys is there, in whatever group. */
  public static boolean isOfNewKeys(CommandSpec spec) {
    return spec.across() == Across.IF_ALL_NEW;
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
    return table.map().version();
  }

  private void addOfAllKeys(AllKeysCommand command) {
    needAllKeys();
    List<Part> of = new ArrayList<>();
    for (ScanCall.Request request : command.requests()) {
      Part part = part(request.group());
      fits &= part.commands.add(command.spec(), command.flags(), request.args());
      of.add(part);
    }
    commands.add(new Shared(command.spec(), of, null, List.of(), command));
  }

  /** Whether no part is larger than a command may be. */
  public boolean fits() {
    return fits;
  }

  /** Whether a command needs in one group what another one holds; then there are no parts yet. */
  public boolean carriesData() {
    return carriesData;
  }

  /** A command needs this key too, which its arguments do not name. */
  public void needs(byte[] key) {
    partOf(key).keys.add(ByteBuffer.wrap(key));
  }

  /** What each group is to hold, and to return the values of, before anything can be done. */
  public void fetch(CommandSpec fetch) {
    boolean swaps = ofAllKeys.stream().anyMatch(each -> each.spec().across() == Across.SWAP);
    for (Part part : parts.values()) {
      part.clear();
      for (ByteBuffer key : swaps ? List.copyOf(part.keys) : List.<ByteBuffer>of()) {
        for (int each = 0; each < Database.COUNT; each++) {
          byte[] name = key.array();
          part.keys.add(ByteBuffer.wrap(Database.renamed(each, name, 0, name.length)));
        }
      }
      if (!part.keys.isEmpty()) {
        fits &= part.commands.add(fetch, args(part.keys));
      }
    }
  }

  private static Args args(Collection<ByteBuffer> words) {
    int length = 0;
    for (ByteBuffer word : words) {
      length += word.remaining();
    }
    ByteBuffer all = ByteBuffer.allocate(length);
    Args args = new Args();
    args.reset(all.array());
    for (ByteBuffer word : words) {
      args.add(all.position(), word.remaining());
      all.put(word.duplicate());
    }
    return args;
  }

  /** What the keys hold, as all groups have returned it; nothing for one that is not there. */
  private SortedMap<ByteBuffer, ByteBuffer> values() {
    TreeMap<ByteBuffer, ByteBuffer> values = new TreeMap<>();
    for (Part part : parts.values()) {
      int at = part.keys.isEmpty() ? 0 : ReplyScan.afterLine(part.replies, 0);
      at = part.keys.isEmpty() ? 0 : ReplyScan.afterLine(part.replies, at);
      for (ByteBuffer key : part.keys) {
        int length = (int) ReplyScan.number(part.replies, at);
        int from = ReplyScan.afterLine(part.replies, at);
        values.put(key, ByteBuffer.wrap(part.replies, from, length));
        at = ReplyScan.after(part.replies, at);
      }
    }
    return values;
  }

  /** The command with all keys and their values. */
  public Args withValues(byte[] command) {
    List<ByteBuffer> words = new ArrayList<>();
    words.add(ByteBuffer.wrap(command));
    values()
        .forEach(
            (key, value) -> {
              words.add(key);
              words.add(value);
            });
    if (table.map().version() >= ClusterVersion.MESSAGES) {
      words.add(ByteBuffer.allocate(0)); // asks for the keyspace events
    }
    return args(words);
  }

  /**
   * Reads what the command has done to the values, so that the parts are that now. Returns the
   * reply to the command.
   */
  public byte[] take(byte[] evaluated, CommandSpec assign, CommandSpec notify) {
    int reply = ReplyScan.afterLine(evaluated, 0);
    int end = ReplyScan.after(evaluated, reply);
    SortedMap<ByteBuffer, ByteBuffer> changed = new TreeMap<>();
    if (!ofAllKeys.isEmpty()) {
      changed = values();
    }
    List<ByteBuffer> words = strings(evaluated, end);
    for (int i = 0; i < words.size(); i += 2) {
      changed.put(words.get(i), words.get(i + 1));
    }
    clearCommands();
    if (!ofAllKeys.isEmpty()) {
      changed.values().removeIf(value -> !value.hasRemaining());
      addOfOtherKeys(assign);
    }
    for (Map.Entry<ByteBuffer, ByteBuffer> each : changed.entrySet()) {
      Args args = args(List.of(each.getKey(), each.getValue()));
      int slot = table.rules().slot(args.array(), args.offset(0), args.length(0));
      add(assign, args, part(table.groupOf(slot)));
    }
    if (ReplyScan.number(evaluated, 0) > 2) {
      addEvents(strings(evaluated, ReplyScan.after(evaluated, end)), notify);
    }
    return Arrays.copyOfRange(evaluated, reply, end);
  }

  /** Each keyspace event, of three words, is emitted by the group of its key. */
  private void addEvents(List<ByteBuffer> words, CommandSpec notify) {
    if (eventOrder != null) {
      eventOrder.clear();
    }
    for (int i = 0; i < words.size(); i += 3) {
      Args event = args(words.subList(i, i + 3));
      add(notify, event, partOf(event.bytes(0)));
      if (eventOrder != null) {
        eventOrder.add(notify, event, table.rules());
      }
    }
  }

  /** Null while keyspace events are off. */
  public EventOrder eventOrder() {
    return eventOrder;
  }

  /** The strings of the array that begins at {@code at}. */
  public static List<ByteBuffer> strings(byte[] from, int at) {
    List<ByteBuffer> strings = new ArrayList<>();
    int next = ReplyScan.afterLine(from, at);
    for (long left = ReplyScan.number(from, at); left > 0; left--) {
      int content = ReplyScan.afterLine(from, next);
      strings.add(ByteBuffer.wrap(from, content, (int) ReplyScan.number(from, next)));
      next = ReplyScan.after(from, next);
    }
    return strings;
  }

  /**
   * What concerns all keys was carried out on those values. Now the groups do so on all others, so
   * that the replies can be put together. Only SCAN comes before the values are taken away: what is
   * there all the time must be found.
   */
  private void addOfOtherKeys(CommandSpec assign) {
    changes = true;
    ofAllKeys.stream().filter(AllKeysCommand::isScan).forEach(this::addOfAllKeys);
    for (Part part : parts.values()) {
      part.keys.forEach(key -> only(assign, args(List.of(key, ByteBuffer.allocate(0))), part));
    }
    ofAllKeys.stream().filter(each -> !each.isScan()).forEach(this::addOfAllKeys);
  }

  /** The part that has this key. */
  public Part partOf(byte[] key) {
    return part(table.groupOf(key));
  }

  /** Before the first {@link Part#next}. */
  public void beginReplies() {
    for (Part part : parts.values()) {
      part.at = part.replies == null ? 0 : ReplyScan.afterLine(part.replies, 0);
    }
  }

  public void clearCommands() {
    parts.values().forEach(Part::clear);
    commands.clear();
  }

  /** Adds something that a part is to do. */
  public void add(CommandSpec spec, Args args, Part part) {
    fits &= part.commands.add(spec, args);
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
    commands.add(new Shared(spec, List.of(part), null, List.of()));
  }

  /** Several parts carry out a command each; the reply of the first is that to the whole. */
  public void addShares(CommandSpec spec, SequencedMap<Part, Args> shares) {
    shares.forEach((part, args) -> add(spec, args, part));
    commands.add(new Shared(spec, List.copyOf(shares.keySet()), null, List.of()));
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

  /** Whether there is anything to be done. */
  public boolean changes() {
    return changes;
  }

  /** All keys, and whether they may be changed. */
  public Map<ByteBuffer, Boolean> keys() {
    return allKeys;
  }

  /** Ascending by group. */
  public Collection<Part> parts() {
    return parts.values();
  }

  /** Whether the groups have to be heard before there is a reply. */
  public boolean areAnswered() {
    return !commands.isEmpty();
  }

  /**
   * Writes the replies to the commands of the next transaction, now that all parts have theirs. The
   * first time for the first one.
   */
  public void write(boolean inArray, Randomness randomness, RespWriter to) {
    if (written == 0) {
      beginReplies();
    }
    int begin = transactions.get(written++);
    int end = written < transactions.size() ? transactions.get(written) : commands.size();
    write(commands.subList(begin, end), inArray, randomness, to);
  }

  private static void write(
      List<Shared> commands, boolean inArray, Randomness randomness, RespWriter to) {
    if (inArray) {
      to.array(commands.size());
    }
    for (Shared each : commands) {
      List<byte[]> replies = next(each);
      byte[] error = firstError(replies);
      if (error != null) {
        to.raw(error);
      } else if (each.ofAllKeys() != null) {
        each.ofAllKeys().write(replies, randomness, to);
      } else if (each.partOfKey() == null) {
        to.raw(replies.getFirst());
      } else if (!each.streams().isEmpty()) {
        StreamParts.write(each.streams(), each.partOfKey(), replies.toArray(byte[][]::new), to);
      } else {
        CombinedReply.write(each.spec(), replies.toArray(byte[][]::new), each.partOfKey(), to);
      }
    }
  }

  private static List<byte[]> next(Shared command) {
    List<byte[]> replies = new ArrayList<>();
    command.of().forEach(part -> replies.add(part.next()));
    return replies;
  }

  /**
   * Writes the replies of a transaction that was carried out on values: to what concerns all keys
   * the groups have answered for all others.
   */
  public void write(byte[] onValues, Randomness randomness, RespWriter to) {
    beginReplies();
    Map<Integer, List<byte[]>> ofOthers = new TreeMap<>();
    for (Shared each : commands) {
      List<byte[]> replies = next(each);
      if (each.ofAllKeys() != null) {
        ofOthers.put(each.ofAllKeys().place(), replies);
      }
    }
    int at = ReplyScan.afterLine(onValues, 0);
    to.raw(onValues, 0, at);
    int next = 0;
    for (int place = 0; at < onValues.length; place++) {
      int end = ReplyScan.after(onValues, at);
      List<byte[]> replies = ofOthers.getOrDefault(place, new ArrayList<>());
      AllKeysCommand command = replies.isEmpty() ? null : ofAllKeys.get(next++);
      if (command == null || !command.isScan()) {
        replies.add(Arrays.copyOfRange(onValues, at, end));
      }
      byte[] error = firstError(replies);
      if (command == null || error != null) {
        to.raw(command == null ? replies.getFirst() : error);
      } else {
        command.write(replies, randomness, to);
      }
      at = end;
    }
  }

  /**
   * How the reply to one of the transactions is made of those of the parts, for somebody who asks
   * for it later; empty when that cannot be told briefly.
   *
   * @param transaction which one, from 0
   * @param reply when it is known already; else null
   */
  public byte[] recipe(int transaction, boolean inArray, byte[] reply) {
    ByteWriter to = new ByteWriter(64);
    to.putByte(reply != null ? KNOWN : inArray ? IN_ARRAY : ALONE);
    if (!ofAllKeys.isEmpty() || reply != null && reply.length > RECIPE_MAX) {
      return new byte[0];
    }
    if (reply != null) {
      to.putSized(reply, 0, reply.length);
      return to.toBytes();
    }
    List<Part> all = List.copyOf(parts.values());
    int begin = transactions.get(transaction);
    int end =
        transaction + 1 < transactions.size() ? transactions.get(transaction + 1) : commands.size();
    int[] before = new int[all.size()];
    for (Shared each : commands.subList(0, begin)) {
      each.of().forEach(part -> before[all.indexOf(part)]++);
    }
    for (int replies : before) {
      to.putVarint(replies);
    }
    to.putVarint(end - begin);
    for (Shared each : commands.subList(begin, end)) {
      if (!each.streams().isEmpty() || to.length() > RECIPE_MAX) {
        return new byte[0];
      }
      to.putVarint(each.spec().id());
      to.putVarint(each.of().size());
      each.of().forEach(part -> to.putVarint(all.indexOf(part)));
      int[] order = each.partOfKey() == null ? new int[0] : each.partOfKey();
      to.putVarint(order.length);
      for (int part : order) {
        to.putVarint(part);
      }
    }
    return to.length() > RECIPE_MAX ? new byte[0] : to.toBytes();
  }

  /** Writes the reply that {@link #recipe} tells of; false when it tells none. */
  public static boolean compose(
      byte[] recipe, List<byte[]> replies, CommandTable table, RespWriter to) {
    if (recipe.length == 0) {
      return false;
    }
    ByteReader from = new ByteReader(recipe, 0, recipe.length);
    int kind = from.nextByte();
    if (kind == KNOWN) {
      int length = from.nextLength();
      to.raw(recipe, from.skip(length), length);
      return true;
    }
    TransactionParts made = none(null, new int[0]);
    List<Part> all = new ArrayList<>();
    for (int i = 0; i < replies.size(); i++) {
      all.add(made.part(i));
      all.getLast().replies = replies.get(i);
    }
    made.beginReplies();
    for (Part part : all) {
      for (long before = from.nextVarint(); before > 0; before--) {
        part.next();
      }
    }
    for (long left = from.nextVarint(); left > 0; left--) {
      CommandSpec spec = table.byId((int) from.nextVarint());
      List<Part> of = new ArrayList<>();
      for (long i = from.nextVarint(); i > 0; i--) {
        of.add(all.get((int) from.nextVarint()));
      }
      int[] order = new int[(int) from.nextVarint()];
      for (int i = 0; i < order.length; i++) {
        order[i] = (int) from.nextVarint();
      }
      made.commands.add(new Shared(spec, of, order.length == 0 ? null : order, List.of()));
    }
    write(made.commands, kind == IN_ARRAY, null, to);
    return true;
  }

  private static byte[] firstError(List<byte[]> replies) {
    for (byte[] reply : replies) {
      if (ReplyScan.isError(reply, 0)) {
        return reply;
      }
    }
    return null;
  }
}
