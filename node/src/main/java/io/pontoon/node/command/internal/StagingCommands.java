package io.pontoon.node.command.internal;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.ForeignKeys;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.Refusal;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.Database;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.CommandFunction;
import io.pontoon.node.command.CommandRunner;
import io.pontoon.node.command.Execution;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.staging.StagedValues;
import io.pontoon.node.store.staging.StagedValues.Position;
import io.pontoon.node.transaction.Transactions;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Commands over several groups on values of any size. While a transaction holds the keys, its
 * router reads each source in pieces ({@code read_piece}) and has the group of the destination keep
 * them ({@code stage}). That group then carries out the client's own command, with stand-ins for
 * the keys of the others ({@code with_staged}).
 */
public final class StagingCommands {
  private static final int PIECE_BYTES = 512 << 10;
  private static final int POSITION_BYTES = 3 * Integer.BYTES;
  private static final int ID_BYTES = 2 * Long.BYTES;
  private static final String DAMAGED = "ERR a damaged value";

  private final CommandRunner commands;
  private final CompoundCommand compound;

  private StagingCommands(CommandTable table, CommandRunner commands) {
    this.commands = commands;
    this.compound = new CompoundCommand(table);
  }

  public static void bind(Binder binder, CommandTable table, CommandRunner commands) {
    binder.bind(table.internal("read_piece"), checked(StagingCommands::readPiece));
    binder.bind(table.internal("stage"), checked(StagingCommands::stage));
    binder.bind(table.internal("stage_moved"), checked(StagingCommands::stage));
    binder.bind(
        table.internal("with_staged"), checked(new StagingCommands(table, commands)::withStaged));
  }

  private static CommandFunction checked(CommandFunction function) {
    return x -> {
      try {
        function.run(x);
      } catch (IllegalArgumentException damaged) {
        x.result.fail(DAMAGED);
      }
    };
  }

  private static void require(boolean sound) {
    if (!sound) {
      throw new IllegalArgumentException(DAMAGED);
    }
  }

  /**
   * Takes a key and a position, empty at first. Answers the next position, empty at the end, and
   * the piece behind its checksum. A key that has expired meanwhile stays while it is held, and is
   * read on.
   */
  private static void readPiece(Execution x) {
    byte[] key = x.args.bytes(0);
    ByteBuffer at = ByteBuffer.wrap(x.args.bytes(1));
    long entry = x.keyspace.find(key, 0, key.length, Long.MIN_VALUE);
    require(entry != Keyspace.ABSENT && (at.limit() == 0 || at.limit() == POSITION_BYTES));
    Position from =
        at.limit() == 0 ? Position.FIRST : new Position(at.getInt(), at.getInt(), at.getInt());
    if (at.limit() == 0) {
      x.keyspace.use().touch(entry, x.now, key);
    }
    ByteWriter piece = new ByteWriter(256);
    piece.extend(Integer.BYTES);
    StagedValues values = new StagedValues(x.keyspace);
    Position next =
        x.settings().followsVersion11()
            ? values.readSparse(entry, from, PIECE_BYTES, piece)
            : values.read(entry, from, PIECE_BYTES, piece);
    ByteBuffer.wrap(piece.array()).putInt(ValueCommands.checksum(piece.array(), 0, piece.length()));
    if (x.result.fits(piece.length())) {
      x.reply.array(2);
      x.reply.bulk(next == null ? new byte[0] : encode(next));
      x.reply.bulk(piece.array(), 0, piece.length());
    }
  }

  private static byte[] encode(Position at) {
    return ByteBuffer.allocate(POSITION_BYTES)
        .putInt(at.series())
        .putInt(at.page())
        .putInt(at.offset())
        .array();
  }

  /**
   * Takes the transaction, a key that it holds and whose slot gets the value, the value's number,
   * and a piece.
   */
  private static void stage(Execution x) {
    byte[] piece = x.args.bytes(3);
    require(x.args.length(0) == ID_BYTES && x.args.length(2) == Integer.BYTES);
    require(
        piece.length > Integer.BYTES
            && ByteBuffer.wrap(piece).getInt() == ValueCommands.checksum(piece, 0, piece.length));
    Transactions.Part part = x.transactions.part(PreparedTransactions.id(x.args));
    if (part == null || part.isGranted()) {
      x.reply.raw(Refusal.ENDED.reply());
      return;
    }
    long id = firstId(x.args, ByteBuffer.wrap(x.args.bytes(2)).getInt());
    int slot = x.keyspace.rules().slot(x.args.bytes(1));
    StagedValues values = new StagedValues(x.keyspace);
    if (!values.reserve(slot, id, x.args.bytes(0))) {
      x.reply.raw(Refusal.ENDED.reply());
      return;
    }
    values.append(slot, id, piece, Integer.BYTES);
    x.reply.ok();
  }

  private static long firstId(Args args, int value) {
    require(value >= 0 && value < ForeignKeys.VALUES_MAX);
    return PreparedTransactions.id(args).firstStaged(value / ForeignKeys.BLOCK_VALUES)
        + (long) StagedValues.IDS * (value % ForeignKeys.BLOCK_VALUES);
  }

  /**
   * Takes the transaction, the key that {@code stage} was given, {@link ForeignKeys}, and the
   * command.
   */
  private void withStaged(Execution x) {
    byte[] command = x.args.bytes(3);
    CommandSpec spec = command.length < 4 ? null : compound.command(command, 0);
    require(x.args.length(0) == ID_BYTES && spec != null && !spec.isInternal() && spec.hasKeys());
    Execution inner = x.nested();
    CommandCodec.readArgs(command, 0, command.length, inner.args);
    ByteBuffer foreign = ByteBuffer.wrap(x.args.bytes(2));
    require(foreign.limit() == Integer.BYTES * inner.args.count());
    Map<Integer, byte[]> standIns = new TreeMap<>();
    try {
      List<byte[]> words = new ArrayList<>();
      for (int i = 0; i < inner.args.count(); i++) {
        int value = foreign.getInt();
        words.add(
            value == ForeignKeys.OWN
                ? inner.args.bytes(i)
                : standIns.computeIfAbsent(value, its -> standIn(x, its)));
      }
      fill(inner.args, words);
      int begin = x.reply.length();
      inner.beginWithin(x, spec, 0);
      commands.run(inner);
      x.endWithin(inner);
      if (standIns.containsKey(ForeignKeys.WRITTEN)) {
        x.reply.truncate(begin);
        x.reply.ok();
      }
    } finally {
      standIns.values().forEach(name -> x.keyspace.remove(name, 0, name.length));
    }
  }

  /**
   * Makes a key for the time of one command, in the database that no client can select. Its name
   * spells a number in prefixes of databases, since these leave a key in its slot.
   */
  private static byte[] standIn(Execution x, int value) {
    ByteBuffer spelled =
        ByteBuffer.allocate(Database.PREFIX * (1 + Long.SIZE / 4) + x.args.length(1));
    spelled.put(Database.named(Database.SESSIONS, new byte[0]));
    long number = firstId(x.args, 0) + value;
    for (int shift = 0; shift < Long.SIZE; shift += 4) {
      spelled.put(Database.named(1 + (int) (number >>> shift & 15), new byte[0]));
    }
    byte[] name = spelled.put(x.args.bytes(1)).array();
    if (value >= 0) {
      require(new StagedValues(x.keyspace).attach(firstId(x.args, value), name));
    } else if (value == ForeignKeys.PRESENT) {
      x.keyspace.putString(name, 0, name.length, name, 0, 0, Keyspace.NO_EXPIRY);
    }
    return name;
  }

  private static void fill(Args args, List<byte[]> words) {
    ByteBuffer all = ByteBuffer.allocate(words.stream().mapToInt(word -> word.length).sum());
    args.reset(all.array());
    for (byte[] word : words) {
      args.add(all.position(), word.length);
      all.put(word);
    }
  }
}
