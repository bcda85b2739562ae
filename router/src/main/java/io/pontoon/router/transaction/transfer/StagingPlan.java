package io.pontoon.router.transaction.transfer;

import io.pontoon.common.command.Across;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.ForeignKeys;
import io.pontoon.common.command.GatheredCommand;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.command.Trait;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.scatter.Part;
import io.pontoon.router.scatter.TransactionParts;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;

/**
 * One attempt of commands whose values are too large to be fetched whole: RENAME, COPY, those that
 * store a result, those that compute one, and transactions with these. While the groups hold the
 * keys, each source goes piece by piece to the group that is to carry out its command. The router
 * has one piece at a time, or several small values.
 */
public final class StagingPlan implements Transfer {
  /** Small values travel together, up to so many and so many bytes. */
  private static final int ROUND_VALUES = 256;

  private static final int ROUND_BYTES = 512 << 10;

  /** One command of the client; {@code carriesData}: it needs in one group what another holds. */
  private record Command(CommandSpec spec, Args args, List<Key> keys, boolean carriesData) {
    boolean renames() {
      return spec.across().renames();
    }

    List<Key> written() {
      List<Key> written = keys.stream().filter(Key::isWritten).toList();
      // Of the destinations that GEORADIUS names, only the last one counts.
      return written.size() > 1 && spec.has(Trait.COPIES)
          ? List.of(Collections.max(written, Comparator.comparing(Key::index)))
          : written;
    }
  }

  /** {@code index}: among the arguments of its command. */
  private record Key(int index, ByteBuffer name, Part part, boolean isWritten) {}

  /** A value that goes into the slot of another key; its next piece begins at {@code position}. */
  private record Move(int number, Key source, Key anchor, ByteBuffer position) {}

  private final TransferRows rows;
  private final Supplier<byte[]> transactionId;
  private final TransactionParts parts;
  private final List<Command> steps = new ArrayList<>();

  /** About how many bytes each key holds; 0 when it is not there. */
  private final Map<ByteBuffer, Long> sizes = new LinkedHashMap<>();

  private final ArrayDeque<Move> transfers = new ArrayDeque<>();

  /** Each adds a command to the parts, when all values are staged. */
  private final List<Runnable> commands = new ArrayList<>();

  /** Of the attempt, as groups know it; null until the sizes are known. */
  private byte[] id;

  /** The transfers whose next pieces the parts ask for. */
  private final List<Move> asked = new ArrayList<>();

  /** The number of the next value that is staged. */
  private int nextValue;

  private StagingPlan(
      TransferRows rows, TransactionParts parts, Supplier<byte[]> transactionId, int firstValue) {
    this.nextValue = firstValue;
    this.rows = rows;
    this.transactionId = transactionId;
    this.parts = parts;
  }

  /**
   * Null when the command, or one of the transaction, cannot be carried out in this way.
   *
   * @param firstValue how many values the transaction has staged before
   */
  public static StagingPlan of(
      TransferRows rows,
      CommandSpec spec,
      Args args,
      TransactionParts parts,
      Supplier<byte[]> transactionId,
      int firstValue) {
    if (parts.clusterVersion() < rows.stage().clusterVersion() || parts.needsAllKeys()) {
      return null;
    }
    StagingPlan plan = new StagingPlan(rows, parts, transactionId, firstValue);
    if (rows.compound().isTransaction(spec)) {
      for (int i = rows.compound().firstCommand(args); i < args.count(); i++) {
        Args held = new Args();
        CommandCodec.readArgs(args.array(), args.offset(i), args.offset(i) + args.length(i), held);
        plan.add(rows.compound().command(args, i), held);
      }
    } else {
      plan.add(spec, args);
    }
    return plan.isPossible() ? plan : null;
  }

  private void add(CommandSpec spec, Args args) {
    List<Key> keys = new ArrayList<>();
    KeyCursor cursor = new KeyCursor();
    for (cursor.reset(spec, args); cursor.next(); ) {
      byte[] name = args.bytes(cursor.index());
      keys.add(
          new Key(
              cursor.index(),
              ByteBuffer.wrap(name),
              parts.partOf(name),
              spec.isWrite() && cursor.spec().isWritten() || spec.changesReadKeys()));
    }
    steps.add(new Command(spec, args, keys, parts.wouldCarryData(spec, args)));
  }

  /**
   * Values travel as they are before the transaction: so none may that an earlier command of it
   * changes.
   */
  private boolean isPossible() {
    Set<ByteBuffer> changed = new HashSet<>();
    int values = nextValue;
    for (Command step : steps) {
      if (step.spec.has(Trait.TO_OTHER_DATABASE)) {
        return false; // it changes a key that it does not name
      }
      if (step.carriesData) {
        List<Key> written = step.written();
        if (written.size() > 1 && !step.renames() || hasPatterns(step)) {
          return false;
        }
        Part home =
            written.isEmpty() || step.spec.across() == Across.RENAME_IF_NEW
                ? null
                : written.getLast().part;
        if (step.keys.stream().anyMatch(key -> key.part != home && changed.contains(key.name))) {
          return false;
        }
        values += step.keys.size();
      }
      step.written().forEach(key -> changed.add(key.name));
    }
    boolean hasBlocks = parts.clusterVersion() >= ClusterVersion.LOCKED_TRIALS;
    return values <= (hasBlocks ? ForeignKeys.VALUES_MAX : ForeignKeys.BLOCK_VALUES);
  }

  /** Whether it is a SORT that may read keys which it does not name. */
  private static boolean hasPatterns(Command step) {
    return step.spec.across() == Across.PATTERNS
        && IntStream.range(1, step.args.count()).anyMatch(i -> step.args.text(i).contains("*"));
  }

  /** The number behind that of the last value that this plan stages. */
  public int valuesEnd() {
    return nextValue;
  }

  /** Whether the only command is a RENAME or RENAMENX that will succeed. */
  public boolean isCertainRename() {
    Command only = steps.getFirst();
    return steps.size() == 1
        && only.renames()
        && sizes.get(only.keys.getFirst().name) > 0
        && (only.spec.across() == Across.RENAME || sizes.get(only.keys.getLast().name) == 0);
  }

  /** Has the groups hold all keys, and tell their sizes. */
  @Override
  public void ask() {
    parts.clearCommands();
    for (Command step : steps) {
      for (Key key : step.keys) {
        if (sizes.put(key.name, 0L) == null) {
          parts.add(
              rows.memoryUsage(),
              args("USAGE".getBytes(StandardCharsets.US_ASCII), key.name.array()),
              key.part);
        }
      }
    }
  }

  @Override
  public boolean isStreaming() {
    return id != null;
  }

  @Override
  public Step next() {
    if (isStreaming()) {
      return takePieces();
    }
    begin();
    return askPiece();
  }

  @Override
  public Step resume(byte[] reply) {
    return askPiece();
  }

  /** Reads the sizes, and decides what goes where. */
  private void begin() {
    id = transactionId.get();
    parts.replies().begin();
    sizes.replaceAll((name, unknown) -> {
      byte[] size = parts.partOf(name.array()).next();
      return size[0] == ':' ? ReplyScan.number(size, 0) : 0;
    });
    steps.forEach(this::plan);
  }

  private void plan(Command step) {
    if (!step.carriesData) {
      commands.add(() -> parts.addByKeys(step.spec, step.args));
      return;
    }
    Key first = step.keys.getFirst();
    Key anchor =
        step.written().isEmpty()
            ? Collections.max(step.keys, Comparator.comparing(key -> sizes.get(key.name)))
            : step.written().getLast();
    SequencedMap<Part, Args> shares = new LinkedHashMap<>();
    if (step.spec.across() == Across.RENAME_IF_NEW && sizes.get(anchor.name) > 0) {
      shares.put(first.part, withStaged(step, first, key -> ForeignKeys.PRESENT));
    } else {
      Map<ByteBuffer, Integer> values = new HashMap<>();
      shares.put(
          anchor.part,
          withStaged(
              step,
              anchor,
              key -> values.computeIfAbsent(key.name, name -> transfer(key, anchor))));
      if (step.renames()) {
        shares.put(first.part, withStaged(step, first, key -> ForeignKeys.WRITTEN));
      }
    }
    commands.add(() -> {
      parts.addShares(rows.withStaged(), shares);
      step.keys.stream()
          .filter(key -> shares.containsKey(key.part))
          .forEach(key -> key.part.unnamed.add(key.name.array()));
    });
  }

  /** Returns what stands for the source, see {@link ForeignKeys}. */
  private int transfer(Key source, Key anchor) {
    if (sizes.get(source.name) == 0) {
      return ForeignKeys.ABSENT;
    }
    transfers.add(new Move(nextValue++, source, anchor, ByteBuffer.allocate(0)));
    return transfers.getLast().number;
  }

  /** The command for the group of {@code anchor}. */
  private Args withStaged(Command step, Key anchor, ToIntFunction<Key> standIn) {
    ByteBuffer foreign = ByteBuffer.allocate(Integer.BYTES * step.args.count());
    while (foreign.hasRemaining()) {
      foreign.putInt(ForeignKeys.OWN);
    }
    for (Key key : step.keys) {
      if (key.part != anchor.part) {
        foreign.putInt(Integer.BYTES * key.index, standIn.applyAsInt(key));
      }
    }
    return args(
        id,
        anchor.name.array(),
        foreign.array(),
        GatheredCommand.begin(step.spec, step.args, 0).array());
  }

  /**
   * Has a part ask for the next piece; all groups are asked each time, so that none takes the
   * transaction for abandoned. When there is none, the parts get the client's commands.
   */
  private Step askPiece() {
    parts.clearCommands();
    if (transfers.isEmpty()) {
      commands.forEach(Runnable::run);
      return new Decided(null);
    }
    long bytes = 0;
    do {
      Move move = transfers.removeFirst();
      asked.add(move);
      bytes += sizes.get(move.source.name);
      parts.add(
          rows.readPiece(), args(move.source.name.array(), bytes(move.position)), move.source.part);
    } while (!transfers.isEmpty()
        && asked.size() < ROUND_VALUES
        && bytes + sizes.get(transfers.getFirst().source.name) <= ROUND_BYTES);
    return new AskAgain();
  }

  /** The pieces that were asked for. */
  private Step takePieces() {
    parts.replies().begin();
    List<Piece> pieces = new ArrayList<>();
    for (Move move : asked) {
      List<ByteBuffer> reply = ReplyScan.strings(move.source.part.next(), 0);
      if (reply.getFirst().hasRemaining()) {
        ByteBuffer next = ByteBuffer.wrap(bytes(reply.getFirst()));
        transfers.addFirst(new Move(move.number, move.source, move.anchor, next));
      }
      // A run of absent pages leaves only the checksum, which groups refuse.
      if (reply.getLast().remaining() > Integer.BYTES) {
        byte[] number = ByteBuffer.allocate(Integer.BYTES).putInt(move.number).array();
        Args piece = args(id, move.anchor.name.array(), number, bytes(reply.getLast()));
        pieces.add(new Piece(move.anchor.part.group, piece));
      }
    }
    asked.clear();
    return pieces.isEmpty() ? askPiece() : new Stage(pieces);
  }

  private static byte[] bytes(ByteBuffer slice) {
    return Arrays.copyOfRange(slice.array(), slice.position(), slice.limit());
  }

  private static Args args(byte[]... words) {
    return Args.of(List.of(words));
  }
}
