package io.pontoon.node.replica;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.Conditions;
import io.pontoon.common.command.wire.PartHeader;
import io.pontoon.common.command.wire.WriteNumber;
import io.pontoon.common.resp.Args;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The commands by which routers lead transactions over several groups, as they stand in frames. */
final class PartCommand {
  static final long LOOP = -7;

  private static final CommandTable TABLE = CommandTable.standard();
  private static final CompoundCommand COMPOUND = new CompoundCommand(TABLE);
  private static final long NEWEST = Long.MAX_VALUE;

  private PartCommand() {}

  /** Of transaction {@code number}, with {@code lines} to be carried out. */
  static byte[] prepare(long number, int flags, String... lines) {
    return prepare(number, flags, List.of(1, 2), lines);
  }

  static byte[] prepare(long number, int flags, List<Integer> groups, String... lines) {
    PartHeader header = new PartHeader(flags, LOOP, number, NEWEST, 0, 0, groups);
    return prepare(header, List.of(), lines);
  }

  /** With a condition: nobody has changed this key since it was watched. */
  static byte[] prepareWatched(long number, long watch, String key, String... lines) {
    PartHeader header = new PartHeader(0, LOOP, number, NEWEST, watch, 1, List.of(1, 2));
    return prepare(header, List.of(bytes(key)), lines);
  }

  private static byte[] prepare(PartHeader header, List<byte[]> watched, String... lines) {
    return holding(
        COMPOUND.part(),
        header.encode(),
        watched,
        Arrays.stream(lines).map(CommandLine::encode).toList());
  }

  /** As {@link #prepare}, with one more command behind the line. */
  static byte[] prepareAll(long number, int flags, String line, byte[] last) {
    PartHeader header = new PartHeader(flags, LOOP, number, NEWEST, 0, 0, List.of(1, 2));
    return holding(
        COMPOUND.part(), header.encode(), List.of(), List.of(CommandLine.encode(line), last));
  }

  /** A numbered write. */
  static byte[] once(WriteNumber write, byte[] session, String line) {
    byte[] command = CommandLine.encode(line);
    List<byte[]> keys = new ArrayList<>(keys(command));
    keys.add(session);
    List<byte[]> args = new ArrayList<>();
    args.add(write.encode());
    args.add(bytes(Integer.toString(keys.size())));
    args.addAll(keys);
    args.add(command);
    return encode(COMPOUND.once(), args.toArray(byte[][]::new));
  }

  static List<byte[]> keys(byte[] command) {
    List<byte[]> keys = new ArrayList<>();
    Args held = new Args();
    CommandCodec.readArgs(command, 0, command.length, held);
    KeyCursor cursor = new KeyCursor();
    for (cursor.reset(COMPOUND.command(command, 0), held); cursor.next(); ) {
      keys.add(held.bytes(cursor.index()));
    }
    return keys;
  }

  /** Holds keys and returns what is in them. */
  static byte[] hold(long number, String... keys) {
    PartHeader header = new PartHeader(PartHeader.HOLDS, LOOP, number, NEWEST, 0, 0, List.of(1, 2));
    byte[][] names = Arrays.stream(keys).map(PartCommand::bytes).toArray(byte[][]::new);
    byte[] fetch = encode(TABLE.internal("fetch"), names);
    return holding(COMPOUND.part(), header.encode(), List.of(), List.of(fetch));
  }

  static byte[] exec(String... lines) {
    return holding(
        COMPOUND.transaction(true),
        new byte[0],
        List.of(),
        Arrays.stream(lines).map(CommandLine::encode).toList());
  }

  /** A blocking command that waits if its keys are empty. */
  static byte[] block(long id, String line) {
    return block(id, CommandLine.encode(line));
  }

  static byte[] block(long id, byte[] command) {
    byte[] ids = ByteBuffer.allocate(CompoundCommand.BLOCK_ID).putLong(id).putLong(LOOP).array();
    return holding(COMPOUND.block(), ids, List.of(), List.of(command));
  }

  /** A trial of one command at a time of the log, when Unix time was so many ms ahead. */
  static byte[] trial(long time, long unixAhead, String line) {
    Conditions conditions = new Conditions(time, unixAhead, 1);
    conditions.add(0, Conditions.ANY_REPLY);
    List<byte[]> commands =
        List.of(encode(COMPOUND.conditions(), conditions.encode()), CommandLine.encode(line));
    return holding(COMPOUND.trial(), new byte[0], List.of(), commands);
  }

  static byte[] snapshotRead(String... lines) {
    return holding(
        CommandTable.standard().internal("snapshot_read"),
        new byte[0],
        List.of(),
        Arrays.stream(lines).map(CommandLine::encode).toList());
  }

  static byte[] commit(long number) {
    return end("commit", number);
  }

  static byte[] abort(long number) {
    return end("abort", number);
  }

  /** {@code how}: the row's name. */
  static byte[] end(String how, long number) {
    byte[] id = ByteBuffer.allocate(2 * Long.BYTES).putLong(LOOP).putLong(number).array();
    return encode(TABLE.internal(how), id, new byte[Long.BYTES]);
  }

  static byte[] watch(long id, String key) {
    byte[] encoded = ByteBuffer.allocate(Long.BYTES).putLong(id).array();
    return encode(TABLE.internal("watch"), encoded, bytes("0"), bytes(key));
  }

  static byte[] holding(CommandSpec spec, byte[] id, List<byte[]> more, List<byte[]> commands) {
    List<byte[]> keys = new ArrayList<>();
    commands.forEach(command -> keys.addAll(keys(command)));
    keys.addAll(more);
    List<byte[]> args = new ArrayList<>(List.of(id, bytes(Integer.toString(keys.size()))));
    args.addAll(keys);
    args.addAll(commands);
    return encode(spec, args.toArray(byte[][]::new));
  }

  static byte[] encode(CommandSpec spec, byte[]... words) {
    ByteBuffer all = ByteBuffer.allocate(Arrays.stream(words).mapToInt(word -> word.length).sum());
    Args args = new Args();
    args.reset(all.array());
    for (byte[] word : words) {
      args.add(all.position(), word.length);
      all.put(word);
    }
    byte[] to = new byte[CommandCodec.sizeBound(args)];
    return Arrays.copyOf(to, CommandCodec.write(to, 0, spec.id(), 0, args));
  }

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }
}
