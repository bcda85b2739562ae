package io.pontoon.node.command.internal;

import static io.pontoon.node.store.Keyspace.ABSENT;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.GatheredCommand;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.message.EventClass;
import io.pontoon.common.message.Notice;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.Database;
import io.pontoon.node.blocked.BlockedCommands;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.CommandRunner;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.FetchedKeys;
import io.pontoon.node.command.KeyspaceEvents;
import io.pontoon.node.command.Watches;
import io.pontoon.node.message.EventBuffer;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.WholeValues;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.node.store.memory.KeyHash;
import io.pontoon.node.store.staging.MovedValues;
import io.pontoon.node.transaction.Transactions;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;

/**
 * Writes that need in one group what another one holds, such as RENAME and SUNIONSTORE: routers
 * have the groups hold the keys, fetch what is in them, have one replica carry out the command on
 * that, and give each key what it holds then.
 */
public final class ValueCommands {
  /** Of {@code fetch_small}: what is larger is better staged, see {@link StagingCommands}. */
  private static final int SMALL_BYTES = 256 << 10;

  /** A checksum stands before the value, and when the key is due. */
  private static final int HEAD = Integer.BYTES + Long.BYTES;

  /**
   * In place of a type's code: a large hash with expiring fields follows, as {@link MovedValues}.
   */
  private static final byte STAGED = 127;

  private static final byte[] TEMPORARY =
      GatheredCommand.TEMPORARY.getBytes(StandardCharsets.US_ASCII);

  private static final String DAMAGED = "ERR a damaged value";

  private final CommandRunner commands;
  private final CompoundCommand compound;

  private ValueCommands(CommandTable table, CommandRunner commands) {
    this.commands = commands;
    this.compound = new CompoundCommand(table);
  }

  public static void bind(Binder binder, CommandTable table, CommandRunner commands) {
    binder.bind(table.internal("fetch"), x -> fetch(x, GatheredCommand.BYTES_MAX));
    binder.bind(table.internal("fetch_small"), x -> fetch(x, SMALL_BYTES));
    binder.bind(table.internal("evaluate"), new ValueCommands(table, commands)::evaluate);
    binder.bind(table.internal("assign"), ValueCommands::assign);
  }

  private static void fetch(Execution x, int most) {
    x.reply.array(x.args.count());
    ByteWriter value = new ByteWriter(256);
    int left = most;
    for (int i = 0; i < x.args.count(); i++) {
      value.clear();
      if (!write(x, x.use(i), left, value)) {
        return;
      }
      left -= value.length();
      if (!x.result.fits(value.length())) {
        return;
      }
      x.reply.bulk(value.array(), 0, value.length());
    }
  }

  /** Writes what a key holds, nothing when it is not there; false when the error is the reply. */
  private static boolean write(Execution x, long entry, int most, ByteWriter to) {
    if (entry == ABSENT) {
      return true;
    }
    int at = to.extend(HEAD);
    ByteBuffer.wrap(to.array()).putLong(at + Integer.BYTES, x.keyspace.expiry().dueAt(entry));
    boolean isStaged = x.keyspace.wholeValues().hasSeparateExpiryPages(entry);
    if (isStaged && !x.settings().followsRedis8()) {
      x.result.fail(Signal.TooLarge.EXPIRING_FIELDS);
      return false;
    }
    if (isStaged) {
      to.putByte(STAGED);
    }
    if (!(isStaged
        ? new MovedValues(x.keyspace).write(entry, most, to)
        : x.keyspace.wholeValues().writeWhole(entry, most, to))) {
      x.result.fail(Signal.TooLarge.VALUES);
      return false;
    }
    ByteBuffer.wrap(to.array()).putInt(at, checksum(to.array(), at, to.length() - at));
    return true;
  }

  /** Of what follows the four bytes in which it is to stand. */
  static int checksum(byte[] value, int offset, int length) {
    CRC32C crc = new CRC32C();
    crc.update(value, offset + Integer.BYTES, length - Integer.BYTES);
    return (int) crc.getValue();
  }

  /** Whether an argument is as {@link #write} has made it; one without a byte is no value. */
  private static boolean isSound(Args args, int i) {
    byte[] array = args.array();
    int length = args.length(i);
    int at = args.offset(i);
    return length == 0
        || length > HEAD && ByteBuffer.wrap(array).getInt(at) == checksum(array, at, length);
  }

  private static void put(Execution x, byte[] key, int offset, int length, Args from, int value) {
    byte[] own = from.bytes(value);
    if (own[HEAD] == STAGED) {
      new MovedValues(x.keyspace)
          .put(
              Arrays.copyOfRange(key, offset, offset + length),
              new ByteReader(own, HEAD + 1, own.length),
              LongStream.iterate(x.seed, id -> KeyHash.mix(id + 1)).iterator()::nextLong);
      return;
    }
    long dueAt = ByteBuffer.wrap(own).getLong(Integer.BYTES);
    x.keyspace.wholeValues().takeWhole(key, offset, length, own, HEAD, dueAt, x.seed);
  }

  private static void assign(Execution x) {
    Args args = x.args;
    boolean isTemporary =
        args.length(1) == TEMPORARY.length && Arrays.equals(args.bytes(1), TEMPORARY);
    if (!isTemporary && !isSound(args, 1)) {
      x.result.fail(DAMAGED);
      return;
    }
    KeyspaceEvents.expire(x, args.bytes(0), 0);
    if (isTemporary) {
      x.keyspace.remove(args.array(), args.offset(0), args.length(0));
      x.changes.changed(0);
    } else if (args.length(1) == 0) {
      x.changes.remove(0);
    } else {
      put(x, args.array(), args.offset(0), args.length(0), args, 1);
      x.changes.changed(0);
    }
    x.reply.ok();
  }

  /** Argument 0 is the command, as {@link CommandCodec} writes it; then come keys and values. */
  private void evaluate(Execution x) {
    Args args = x.args;
    try (Keyspace values = x.keyspace.scratch()) {
      Watches watches = new Watches();
      Execution on =
          new Execution(
              values, x.reply, x.limits, watches, new BlockedCommands(), new Transactions());
      FetchedKeys fetched = new FetchedKeys();
      on.on(fetched);
      on.settings().extendedCommands(x.settings().extendedCommands());
      on.settings().moduleTypes(x.settings().moduleTypes());
      on.settings().followsRedis8(x.settings().followsRedis8());
      on.settings().followsVersion10(x.settings().followsVersion10());
      on.settings().followsVersion11(x.settings().followsVersion11());
      on.events(EventBuffer.recording(x.settings().current()));
      on.settings().streamLimits(x.settings().streamLimits());
      on.settings().redisVersion(x.settings().redisVersion());
      on.now = x.now;
      for (int i = 1; i + 1 < args.count(); i += 2) {
        if (!isSound(args, i + 1)) {
          x.result.fail(DAMAGED);
          return;
        }
        if (args.length(i + 1) > 0) {
          on.seed = x.derivedSeed(i);
          put(on, args.array(), args.offset(i), args.length(i), args, i + 1);
        }
        fetched.add(args.bytes(i));
        watches.begin(i);
        watches.add(i, args.array(), args.offset(i), args.length(i));
      }
      int end = args.offset(0) + args.length(0);
      CommandSpec spec = compound.command(args, 0);
      CommandCodec.readArgs(args.array(), args.offset(0), end, on.args);
      int begin = x.reply.length();
      on.timeWithin(x);
      on.begin(spec, beforeExpiries(x, values), x.seed);
      on.unixAhead(x.unixAhead());
      commands.run(on);
      if (compound.isTransaction(spec) && on.result.needsOtherKeys()) {
        return;
      }
      byte[] reply = Arrays.copyOfRange(x.reply.array(), begin, x.reply.length());
      x.reply.truncate(begin);
      if (!fetched.missing().isEmpty()) {
        x.reply.array(1);
        x.reply.array(fetched.missing().size());
        fetched.missing().forEach(key -> x.reply.bulk(key.array()));
        return;
      }
      x.reply.array(wantsEvents(args) ? 3 : 2);
      x.reply.raw(reply);
      writeChanged(x, on, watches);
    } catch (IllegalArgumentException damaged) {
      x.result.fail("ERR damaged values");
    }
  }

  /**
   * The present, or the last time at which all fetched keys are alive. Their groups have returned
   * them as alive, by a script's instant or by a clock that may be behind this replica's.
   */
  private static long beforeExpiries(Execution x, Keyspace values) {
    Args args = x.args;
    long time = x.now;
    for (int i = 1; i + 1 < args.count(); i += 2) {
      long entry = values.find(args.array(), args.offset(i), args.length(i), Long.MIN_VALUE);
      long deadline = entry == ABSENT ? Keyspace.NO_EXPIRY : values.expiry().expireAt(entry);
      if (deadline != Keyspace.NO_EXPIRY && deadline < values.expiry().expiryTime(time)) {
        time = deadline;
      }
    }
    return time;
  }

  /** Writes the keys that are not watched any more, since they have changed, and their values. */
  private static void writeChanged(Execution x, Execution on, Watches watches) {
    Args args = x.args;
    int changed = 0;
    for (int i = 1; i + 1 < args.count(); i += 2) {
      if (isChangedStream(on, args, i)) {
        watches.changed(args.array(), args.offset(i), args.length(i));
      }
      changed += watches.keys(i).isEmpty() ? 1 : 0;
    }
    x.reply.array(2 * changed);
    ByteWriter value = new ByteWriter(256);
    for (int i = 1; i + 1 < args.count(); i += 2) {
      if (watches.keys(i).isEmpty()) {
        long entry = on.keyspace.find(args.array(), args.offset(i), args.length(i), on.now);
        value.clear();
        if (!write(on, entry, GatheredCommand.BYTES_MAX, value) || !x.result.fits(value.length())) {
          return;
        }
        x.reply.bulk(args.array(), args.offset(i), args.length(i));
        x.reply.bulk(value.array(), 0, value.length());
      }
    }
    if (wantsEvents(args)) {
      writeEvents(x, on.events.recorded());
    }
  }

  /** What consumer groups know is a part of the value, though no watch sees it change. */
  private static boolean isChangedStream(Execution on, Args args, int key) {
    long entry = on.keyspace.find(args.array(), args.offset(key), args.length(key), on.now);
    if (entry == ABSENT || on.keyspace.type(entry) != ValueType.STREAM) {
      return false;
    }
    byte[] before = args.bytes(key + 1);
    ByteWriter after = new ByteWriter(256);
    if (before.length == 0
        || !on.keyspace.wholeValues().writeWhole(entry, GatheredCommand.BYTES_MAX, after)) {
      return true;
    }
    if (on.settings().followsVersion10() && before[HEAD] != STAGED) {
      // A fetched value gets a new page ID in the scratch keyspace, which is not a change.
      WholeValues.clearPageId(before, HEAD);
      WholeValues.clearPageId(after.array(), 0);
    }
    return !Arrays.equals(before, HEAD, before.length, after.array(), 0, after.length());
  }

  private static boolean wantsEvents(Args args) {
    return args.count() % 2 == 0;
  }

  /** Each as the arguments of {@code notify}; the groups of their keys know which are wanted. */
  private static void writeEvents(Execution x, List<Notice.KeyEvent> events) {
    x.reply.array(3 * events.size());
    for (Notice.KeyEvent event : events) {
      x.reply.bulk(
          Database.named(event.database(), event.key().getBytes(StandardCharsets.ISO_8859_1)));
      x.reply.bulk(Integer.toString(event.classes() & ~EventClass.CHANNELS));
      x.reply.bulk(event.event());
    }
  }
}
