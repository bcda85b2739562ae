package io.pontoon.common.command;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.CommandTrace;
import io.pontoon.common.command.wire.Conditions;
import io.pontoon.common.command.wire.PartHeader;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.command.wire.UploadHeader;
import io.pontoon.common.command.wire.WriteNumber;
import io.pontoon.common.resp.Args;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A command that holds others, so that they are routed, refused and carried out as one: a
 * transaction (the internal rows {@code exec} and {@code exec_ro}), one group's part of a larger
 * one ({@code prepare}), a command that may wait ({@code block}), or a numbered write ({@code
 * once}), which may hold a transaction. Argument 0 is an id, of a length that its row tells;
 * argument 1 the number of keys; then come the keys, and then the commands, each as {@link
 * CommandCodec} writes it.
 *
 * <p>Immutable, so any thread may use it.
 */
public final class CompoundCommand {
  /** Bytes of a watch's id. */
  public static final int WATCH_ID = 8;

  /** Bytes that name a command that may wait: its own id, and that of the router loop. */
  public static final int BLOCK_ID = 16;

  /**
   * The same with a ticket behind them, see {@link Signal.Resend}; 0 for a command that has none
   * yet.
   */
  public static final int BLOCK_ID_WITH_TICKET = BLOCK_ID + Long.BYTES;

  /**
   * The same with one reserved byte behind them. Routers send this form from cluster version 6 on;
   * it selects that version's rules for the wait.
   */
  public static final int BLOCK_ID_REVISED = BLOCK_ID_WITH_TICKET + 1;

  private final CommandTable table;
  private final CommandSpec transaction;
  private final CommandSpec ofReads;
  private final CommandSpec withScripts;
  private final CommandSpec block;
  private final CommandSpec time;
  private final CommandSpec gather;
  private final CommandSpec compute;
  private final CommandSpec prepare;
  private final CommandSpec commit;
  private final CommandSpec abort;
  private final CommandSpec resolve;
  private final CommandSpec release;
  private final CommandSpec fetch;
  private final CommandSpec evaluate;
  private final CommandSpec assign;
  private final CommandSpec notify;
  private final CommandSpec fetchSmall;
  private final CommandSpec readPiece;
  private final CommandSpec stage;
  private final CommandSpec stageMoved;
  private final CommandSpec withStaged;
  private final CommandSpec await;
  private final CommandSpec awaitGroup;
  private final CommandSpec snapshotRead;
  private final CommandSpec trial;
  private final CommandSpec conditions;
  private final CommandSpec once;
  private final CommandSpec remember;
  private final CommandSpec openSession;
  private final CommandSpec outcome;
  private final CommandSpec keepReplies;
  private final CommandSpec followCommand;
  private final CommandSpec privateSizes;
  private final CommandSpec outcomeOfPart;
  private final CommandSpec upload;
  private final CommandSpec searchDefine;
  private final CommandSpec searchPatch;
  private final CommandSpec searchPatchCopy;
  private final CommandSpec searchAppendCopy;

  public CompoundCommand(CommandTable table) {
    this.table = table;
    this.transaction = table.internal("exec");
    this.ofReads = table.internal("exec_ro");
    this.withScripts = table.internal("exec_scripts");
    this.block = table.internal("block");
    this.time = table.find("time");
    this.gather = table.internal("gather");
    this.compute = table.internal("compute");
    this.prepare = table.internal("prepare");
    this.commit = table.internal("commit");
    this.abort = table.internal("abort");
    this.resolve = table.internal("resolve");
    this.release = table.internal("release");
    this.fetch = table.internal("fetch");
    this.evaluate = table.internal("evaluate");
    this.assign = table.internal("assign");
    this.notify = table.internal("notify");
    this.fetchSmall = table.internal("fetch_small");
    this.readPiece = table.internal("read_piece");
    this.stage = table.internal("stage");
    this.stageMoved = table.internal("stage_moved");
    this.withStaged = table.internal("with_staged");
    this.await = table.internal("await");
    this.awaitGroup = table.internal("await_group");
    this.snapshotRead = table.internal("snapshot_read");
    this.trial = table.internal("trial");
    this.conditions = table.internal("conditions");
    this.once = table.internal("once");
    this.remember = table.internal("remember");
    this.openSession = table.internal("open_session");
    this.outcome = table.internal("outcome");
    this.keepReplies = table.internal("keep_replies");
    this.followCommand = table.internal("follow_command");
    this.privateSizes = table.internal("private_sizes");
    this.outcomeOfPart = table.internal("outcome_of_part");
    this.upload = table.internal("upload");
    this.searchDefine = table.internal("search_define");
    this.searchPatch = table.internal("search_patch");
    this.searchPatchCopy = table.internal("search_patch_copy");
    this.searchAppendCopy = table.internal("search_append_copy");
  }

  /** The row for a group's part of a transaction over several. */
  public CommandSpec part() {
    return prepare;
  }

  /** Whether commands of this row are such parts. */
  public boolean isPart(CommandSpec spec) {
    return spec == prepare;
  }

  /** Whether a command is such a part, and needs all keys of its group. */
  public boolean isOfAllKeys(CommandSpec spec, Args args) {
    return spec == prepare && PartHeader.has(args, PartHeader.ALL_KEYS);
  }

  /** Whether a command is such a part, and is {@link PartHeader#IN_PLACE}. */
  public boolean isInPlace(CommandSpec spec, Args args) {
    return spec == prepare
        && args.length(0) > 0
        && PartHeader.has(args, PartHeader.IN_PLACE)
        && PartHeader.has(args, PartHeader.HOLDS);
  }

  /** The row for a transaction that changes something, or nothing. */
  public CommandSpec transaction(boolean write) {
    return write ? transaction : ofReads;
  }

  /**
   * The row for a transaction that holds {@link ScriptRequest}s or PUBLISH, and may be refused like
   * a script. A TIME in it has the router's Unix time in microseconds as an argument of 8 bytes.
   */
  public CommandSpec withScripts() {
    return withScripts;
  }

  /** The row for a command that may wait. */
  public CommandSpec block() {
    return block;
  }

  /** The row for a trial run of planned commands. */
  public CommandSpec trial() {
    return trial;
  }

  /** The row that brings the {@link Conditions} of planned commands. */
  public CommandSpec conditions() {
    return conditions;
  }

  /** Whether the commands within a command were planned: the first one then is their conditions. */
  public boolean isPlanned(Args args) {
    int first = firstCommand(args);
    return first < args.count() && args.length(first) >= 4 && command(args, first) == conditions;
  }

  /** The row for a numbered write. */
  public CommandSpec once() {
    return once;
  }

  /** The row that keeps the reply to a numbered write. */
  public CommandSpec remember() {
    return remember;
  }

  /** Whether the command is a transaction, or a numbered write that holds one. */
  public boolean isTransaction(CommandSpec spec, Args args) {
    return isTransaction(spec) || spec == once && isTransaction(command(args, firstCommand(args)));
  }

  /** Whether commands of this row end such a part, or ask for its end. */
  public boolean endsPart(CommandSpec spec) {
    return spec == commit || spec == abort || spec == resolve || spec == release;
  }

  /** Whether commands of this row are transactions. */
  public boolean isTransaction(CommandSpec spec) {
    return spec == transaction || spec == ofReads;
  }

  /** Whether commands of this row hold others. */
  public boolean is(CommandSpec spec) {
    return isTransaction(spec)
        || spec == withScripts
        || spec == block
        || spec == prepare
        || spec == snapshotRead
        || spec == trial
        || spec == once;
  }

  /** Whether a command of this row may hold one that clients do not know. */
  private boolean mayHold(CommandSpec spec, CommandSpec internal) {
    return spec == prepare
            && (carriesValues(internal)
                || internal == gather
                || internal == remember
                || internal == searchPatch)
        || spec == prepare && internal.has(Trait.PLANNED)
        || spec == once && internal == transaction
        || spec == snapshotRead && internal == gather
        || spec == block && (internal == await || internal == awaitGroup);
  }

  /** Whether the row is one by which values travel between groups, within parts. */
  private boolean carriesValues(CommandSpec spec) {
    return spec == fetch
        || spec == assign
        || spec == notify
        || spec == fetchSmall
        || spec == readPiece
        || spec == withStaged;
  }

  private boolean isId(CommandSpec spec, int length) {
    if (spec == prepare) {
      return PartHeader.isLength(length);
    }
    if (spec == once) {
      return length == WriteNumber.LENGTH;
    }
    return spec == block
        ? length == BLOCK_ID || length == BLOCK_ID_WITH_TICKET || length >= BLOCK_ID_REVISED
        : length == 0 || length == WATCH_ID;
  }

  /**
   * Fills {@code into} with a command whose parts have been written to {@code bytes}, to which the
   * number of keys is added.
   *
   * @param id where the id begins, of {@code idLength} bytes
   * @param keys and their lengths in turn, {@code keyCount} pairs
   * @param commands where each ends; the first begins at 0
   */
  public static void write(
      ByteWriter bytes,
      int id,
      int idLength,
      int[] keys,
      int keyCount,
      int[] commands,
      int count,
      Args into) {
    byte[] number = Integer.toString(keyCount).getBytes(StandardCharsets.US_ASCII);
    int numberAt = bytes.extend(number.length);
    System.arraycopy(number, 0, bytes.array(), numberAt, number.length);
    into.reset(bytes.array());
    into.add(id, idLength);
    into.add(numberAt, number.length);
    for (int i = 0; i < keyCount; i++) {
      into.add(keys[2 * i], keys[2 * i + 1]);
    }
    for (int i = 0, from = 0; i < count; i++) {
      into.add(from, commands[i] - from);
      from = commands[i];
    }
  }

  /** Which argument is the first command. */
  public int firstCommand(Args args) {
    int keys = 0;
    for (int i = 0; i < args.length(1); i++) {
      keys = keys * 10 + args.array()[args.offset(1) + i] - '0';
    }
    return 2 + keys;
  }

  /** The row of the command that argument {@code i} is. */
  public CommandSpec command(Args args, int i) {
    return command(args.array(), args.offset(i));
  }

  /** The row of the command that begins at {@code at}. */
  public CommandSpec command(byte[] from, int at) {
    return table.byId(CommandCodec.id(from, at));
  }

  /** The keys that a transaction's client watches: they stand behind those of its commands. */
  public List<byte[]> watched(Args args) {
    int first = firstCommand(args);
    int from = 2;
    KeyCursor keys = new KeyCursor();
    for (int i = first; i < args.count(); i++) {
      for (keys.reset(command(args, i), held(args, i)); keys.next(); ) {
        from++;
      }
    }
    return IntStream.range(from, first).mapToObj(args::bytes).toList();
  }

  /** The arguments of the command that argument {@code i} is. */
  public static Args held(Args args, int i) {
    Args held = new Args();
    int at = args.offset(i);
    CommandCodec.readArgs(args.array(), at, at + args.length(i), held);
    return held;
  }

  /** Whether one of the commands may need more memory. */
  public boolean grows(Args args) {
    for (int i = firstCommand(args); i < args.count(); i++) {
      CommandSpec command = command(args, i);
      if ((CommandCodec.flags(args.array(), args.offset(i)) & CommandCodec.ALLOW_OOM) != 0) {
        continue;
      }
      if (isTransaction(command) ? grows(held(args, i)) : command.has(CommandSpec.Flag.DENYOOM)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Sees to it that a command of an internal row, whether it holds others or not, is what it claims
   * to be, so that it can be carried out without an exception.
   *
   * @param scratch is overwritten
   * @throws IllegalArgumentException when it is not
   */
  public void check(CommandSpec spec, Args args, Args scratch) {
    if (spec.has(CommandSpec.Flag.PUBSUB)
        || spec == gather
        || spec == compute
        || spec == await
        || carriesValues(spec)
        || spec == stage
        || spec == stageMoved
        || spec == evaluate
        || spec == remember
        || spec == openSession) {
      return; // whoever carries them out looks at what they hold
    }
    if (ScriptRequest.isOfScripts(spec)) {
      return; // likewise
    }
    if (!is(spec)) {
      checkIds(spec, args);
      return;
    }
    boolean sound =
        args.count() >= 2
            && isId(spec, args.length(0))
            && (spec != block || StoredPop.isAbsentOrValid(table, args))
            && isNumber(args, 1)
            && firstCommand(args) <= args.count()
            && (spec != block && spec != once || firstCommand(args) == args.count() - 1);
    if (!sound) {
      throw new IllegalArgumentException("damaged batch: a command without its keys");
    }
    if (spec == trial || spec == prepare && isPlanned(args)) {
      checkPlanned(spec, args, scratch);
      return;
    }
    boolean ofAllKeys = isOfAllKeys(spec, args);
    boolean isSlice = isInPlace(spec, args);
    for (int i = firstCommand(args); i < args.count(); i++) {
      int at = args.offset(i);
      int end = at + args.length(i);
      CommandSpec command = args.length(i) < 4 ? null : command(args, i);
      if (command == null
          || CommandCodec.readArgs(args.array(), at, end, scratch) != end
          || !(isSlice
              ? ScriptRequest.is(command) && isOnlyWithScripts(command, scratch)
              : spec == withScripts && isOnlyWithScripts(command, scratch)
                  || mayHoldKeyed(spec, command, ofAllKeys))) {
        throw new IllegalArgumentException(
            "damaged batch: command " + (i - firstCommand(args)) + " within another");
      }
      if (isTransaction(command)) {
        check(command, scratch, new Args());
      }
    }
  }

  private boolean mayHoldKeyed(CommandSpec spec, CommandSpec command, boolean ofAllKeys) {
    return (!command.isInternal() || mayHold(spec, command))
        && command.route() != CommandSpec.Route.ROUTER
        && (command.hasKeys() || ofAllKeys && command.isOfAllKeys())
        && (!command.isWrite() || spec.isWrite());
  }

  private boolean isOnlyWithScripts(CommandSpec command, Args args) {
    if (command == time) {
      return args.count() == 1 && args.length(0) == Long.BYTES;
    }
    boolean isScript = ScriptRequest.is(command) && command != withScripts;
    return (isScript || Publications.takes(command) && !command.isInternal())
        && command.accepts(args.count());
  }

  private void checkPlanned(CommandSpec spec, Args args, Args scratch) {
    int first = firstCommand(args);
    boolean sound = isPlanned(args);
    for (int i = first; sound && i < args.count(); i++) {
      int end = args.offset(i) + args.length(i);
      CommandSpec command = args.length(i) < 4 ? null : command(args, i);
      sound =
          command != null
              && CommandCodec.readArgs(args.array(), args.offset(i), end, scratch) == end
              && (i == first
                  ? scratch.count() == 1
                      && scratch.length(0) == Conditions.length(args.count() - first - 1)
                  : !command.isInternal() || mayHold(prepare, command));
    }
    if (!sound) {
      throw new IllegalArgumentException(
          "damaged batch: planned commands in '" + spec.name() + "'");
    }
  }

  /** The others begin with an id, and {@code unblock} and {@code late} have nothing else. */
  private void checkIds(CommandSpec spec, Args args) {
    boolean sound = spec.accepts(args.count());
    if (spec.name().equals("debug_object") || spec == privateSizes) { // a key, or names
      requireSound(sound, spec);
      return;
    }
    if (spec.has(Trait.SEARCH)
        || spec.has(Trait.PLANNED)
        || spec == searchDefine
        || spec == searchPatch
        || spec == searchAppendCopy
        || spec == searchPatchCopy) { // checked where they are decoded
      requireSound(sound, spec);
      return;
    }
    if (spec.name().equals("keyspace") || spec.name().equals("key_sizes")) { // a flag, or a cursor
      requireSound(sound, spec);
      return;
    }
    if (spec == upload) {
      requireSound(UploadHeader.isValid(args), spec);
      return;
    }
    if (spec == outcome) {
      requireSound(sound && args.length(0) == CommandTrace.LENGTH, spec);
      return;
    }
    if (spec == followCommand) {
      requireSound(sound && args.length(0) == Predecessor.LENGTH, spec);
      return;
    }
    if (spec == keepReplies) {
      requireSound(sound && args.length(0) == Long.BYTES && args.length(1) % Long.BYTES == 0, spec);
      return;
    }
    if (endsPart(spec) || spec == outcomeOfPart) {
      sound = sound && args.length(0) == 2 * Long.BYTES;
      int numbers = sound && endsPart(spec) ? Math.max(1, args.length(1) / Long.BYTES) : 1;
      requireSound(sound && args.length(1) == numbers * Long.BYTES, spec);
      return;
    }
    for (int i = 0; i < args.count() && (i == 0 || !spec.hasKeys()); i++) {
      sound &= i == 0 || spec.isWrite() ? args.length(i) == WATCH_ID : args.length(i) % 8 == 0;
    }
    requireSound(sound, spec);
  }

  private static void requireSound(boolean sound, CommandSpec spec) {
    if (!sound) {
      throw new IllegalArgumentException("damaged batch: '" + spec.name() + "' without its ids");
    }
  }

  private static boolean isNumber(Args args, int i) {
    boolean digits = args.length(i) > 0 && args.length(i) < 10;
    for (int j = 0; j < args.length(i); j++) {
      byte digit = args.array()[args.offset(i) + j];
      digits &= digit >= '0' && digit <= '9';
    }
    return digits;
  }
}
