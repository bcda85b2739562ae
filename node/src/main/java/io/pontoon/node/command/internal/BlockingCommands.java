package io.pontoon.node.command.internal;

import static io.pontoon.node.store.Keyspace.ABSENT;

import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.StoredPop;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.node.blocked.BlockedCommands;
import io.pontoon.node.blocked.WaitKind;
import io.pontoon.node.blocked.WaitQueue;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.CommandRunner;
import io.pontoon.node.command.Execution;
import io.pontoon.node.store.index.ValueType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Has commands wait until there is something for them, and carries them out then: in the order in
 * which they came, within the entry that brought it.
 */
public final class BlockingCommands {
  private static final String TOO_MANY =
      "BUSY too many commands wait for keys of this group; not executed";

  private final CommandRunner commands;
  private final CompoundCommand compound;

  private BlockingCommands(CommandTable table, CommandRunner commands) {
    this.commands = commands;
    this.compound = new CompoundCommand(table);
  }

  public static BlockingCommands bind(Binder binder, CommandTable table, CommandRunner commands) {
    BlockingCommands functions = new BlockingCommands(table, commands);
    binder.bind(functions.compound.block(), functions::block);
    binder.bind(table.internal("unblock"), BlockingCommands::unblock);
    binder.bind(table.internal("late"), BlockingCommands::late);
    binder.bind(table.internal("await"), BlockingCommands::await);
    binder.bind(table.internal("wait_on"), BlockingCommands::waitOn);
    binder.bind(table.internal("claim_pop"), BlockingCommands::claimPop);
    binder.bind(table.internal("revoke_pop"), BlockingCommands::revokePop);
    return functions;
  }

  private static long id(Args args, int i, int at) {
    return ByteBuffer.wrap(args.array()).getLong(args.offset(i) + at);
  }

  private void block(Execution x) {
    Args args = x.args;
    int command = compound.firstCommand(args);
    long loop = id(args, 0, Long.BYTES);
    x.blocked.hear(loop);
    Execution held = x.nested();
    int end = args.offset(command) + args.length(command);
    CommandCodec.readArgs(args.array(), args.offset(command), end, held.args);
    int begin = x.reply.length();
    held.beginWithin(x, compound.command(args, command), 0);
    commands.run(held);
    if (!held.blocking.foundNothing()) {
      return;
    }
    x.reply.truncate(begin);
    x.reply.nilArray(); // for all, whatever they reply where nobody can wait
    List<ByteBuffer> keys = new ArrayList<>();
    for (int i = 2; i < command; i++) {
      keys.add(ByteBuffer.wrap(args.bytes(i)));
    }
    byte[] changed = changed(args, command, held);
    byte[] waiting = changed == null ? args.bytes(command) : changed;
    boolean revised = args.length(0) >= CompoundCommand.BLOCK_ID_REVISED;
    if (x.blocked.add(id(args, 0, 0), loop, List.copyOf(keys), waiting, ticket(x, keys), revised)) {
      if (StoredPop.of(args) instanceof StoredPop pop) {
        x.blocked.storePop(id(args, 0, 0), pop);
      }
      byte[] nil = Arrays.copyOfRange(x.reply.array(), begin, x.reply.length());
      x.reply.truncate(begin);
      x.reply.raw(new Signal.Blocked(held.parser.timeoutMillis(), changed, nil).reply());
    } else {
      x.result.fail(TOO_MANY);
    }
  }

  /** The one that the command brings, or a new one; 0 when its router knows of none. */
  private static long ticket(Execution x, List<ByteBuffer> keys) {
    if (x.args.length(0) == CompoundCommand.BLOCK_ID) {
      return 0;
    }
    long brought = id(x.args, 0, CompoundCommand.BLOCK_ID);
    return brought != 0 ? brought : x.blocked.nextTicket(keys, x.now);
  }

  /** The command as it is to wait; null when that is as it was sent. */
  private static byte[] changed(Args args, int command, Execution held) {
    Args other = held.blocking.waitsAs();
    if (other == null) {
      return null;
    }
    byte[] to = new byte[CommandCodec.sizeBound(other)];
    int flags = CommandCodec.flags(args.array(), args.offset(command));
    return Arrays.copyOf(to, CommandCodec.write(to, 0, held.spec().id(), flags, other));
  }

  /**
   * Tells a command whose other keys are in other groups at which key it is its turn. Another type
   * is an error for it, unless it has begun to wait already; and what is left to others that have
   * waited for longer is not there.
   */
  private static void await(Execution x) {
    int last = x.args.count() - 1;
    if (!x.parser.isTimeout(last)) {
      return;
    }
    for (int i = 1; i < last; i++) {
      byte[] key = x.args.bytes(i);
      long entry = x.blocking.looksAt(i) ? x.find(i) : ABSENT;
      boolean isAwaited =
          entry != ABSENT
              && WaitKind.poppingFrom(x.keyspace.type(entry)) == WaitKind.ofAwait(x.args);
      if (isAwaited
              && (x.blocking.isWoken() || size(x, entry) > x.blocked.turns(ByteBuffer.wrap(key)))
          || entry != ABSENT && !isAwaited && !x.blocking.isWoken()) {
        x.reply.bulk(key);
        return;
      }
    }
    x.blocking.findNothing();
    x.reply.nilArray();
  }

  /** How many things a list or a sorted set holds. */
  private static long size(Execution x, long entry) {
    return switch (x.keyspace.type(entry)) {
      case LIST -> x.keyspace.lists().size(entry);
      case SORTED_SET -> x.keyspace.sortedSets().size(entry);
      default -> 0;
    };
  }

  /** One that is not known any more is sent anew when its router asks for it. */
  private static void waitOn(Execution x) {
    for (int i = 0; i < x.args.count(); i++) {
      BlockedCommands.Command command = x.blocked.find(id(x.args, i, 0));
      if (command != null) {
        x.blocked.waitOn(command);
      }
    }
    x.reply.ok();
  }

  /** A command that has its turn is woken again, and then executes its pop. */
  private static void claimPop(Execution x) {
    long id = id(x.args, 0, 0);
    if (x.blocked.pops().grant(id)) {
      x.blocked.waitOn(x.blocked.find(id));
    }
    x.reply.ok();
  }

  private static void revokePop(Execution x) {
    long id = id(x.args, 0, 0);
    BlockedCommands.Command command = x.blocked.find(id);
    x.blocked.dropPop(id);
    x.reply.integer(command != null && command.reply() != null ? 1 : 0);
  }

  /**
   * The last reply is returned: a router asks for one, and for none that it has already. One that
   * is not known may have been carried out.
   */
  private static void unblock(Execution x) {
    BlockedCommands.Command command = null;
    for (int i = 0; i < x.args.count(); i++) {
      command = x.blocked.find(id(x.args, i, 0));
      x.transactions.remove(id(x.args, i, 0));
      if (command != null) {
        x.blocked.remove(command);
      }
    }
    if (command == null || command.reply() == null) {
      x.reply.raw(command == null ? new Signal.Resend().reply() : new Signal.Cancelled().reply());
    } else {
      x.reply.raw(command.reply());
      x.result.repliedAs(command);
    }
  }

  /** For each command its id and its reply, as one string. */
  private static void late(Execution x) {
    long loop = id(x.args, 0, 0);
    x.blocked.hear(loop);
    List<byte[]> replies = new ArrayList<>();
    for (BlockedCommands.Command command : x.blocked.repliedTo(loop)) {
      replies.add(withId(command.id(), command.told()));
    }
    boolean mayWaitForCopy = false;
    for (int at = 0; at < x.args.length(1); at += Long.BYTES) {
      long id = id(x.args, 1, at);
      BlockedCommands.Command command = x.blocked.find(id);
      if (command == null) {
        replies.add(withId(id, new Signal.Resend().reply()));
      } else if (command.reply() != null && command.from().id() != loop) {
        replies.add(withId(id, command.reply())); // it has waited for a lock
      } else {
        // A command that waits for a lock belongs to its session, whose connection may be new too.
        x.blocked.hear(command.from().id());
        boolean isLocked = x.settings().followsVersion11() && x.transactions.locks().isWaiting(id);
        mayWaitForCopy |= isLocked;
        if (isLocked && x.transactions.isCopying(x.now)) {
          replies.add(withId(id, new Signal.Copying().reply()));
        }
      }
    }
    x.reply.array(replies.size());
    for (byte[] reply : replies) {
      if (!x.result.fits(reply.length)) {
        return;
      }
      x.reply.bulk(reply);
    }
    if (mayWaitForCopy) {
      x.result.repliedAtRandom(); // A replica that has just loaded a snapshot knows of no copy.
    }
  }

  private static byte[] withId(long id, byte[] reply) {
    return ByteBuffer.allocate(Long.BYTES + reply.length).putLong(id).put(reply).array();
  }

  /** Carries out what waits for keys that have changed; {@code x} is at the time of the entry. */
  public void wake(Execution x) {
    x.beginWaking();
    int place = 1;
    for (ByteBuffer key = x.blocked.nextChanged(); key != null; key = x.blocked.nextChanged()) {
      place = wakeReaders(x, key, place);
      for (BlockedCommands.Command next = next(x, key);
          next != null && !x.blocked.defers(next, key, x.now);
          next = next(x, key)) {
        carryOut(x, next, key, place++);
      }
    }
  }

  /**
   * Carries out those that wait for entries of streams, each once: others may have got what there
   * was, or it is not what they want. Whoever reads for a group is told, too, when that is gone.
   */
  private int wakeReaders(Execution x, ByteBuffer key, int first) {
    int[] place = {first};
    // An expired turn wakes its whole consumer group, since the next consumers may be just as slow.
    Set<ByteBuffer> overdueGroups = new LinkedHashSet<>();
    x.blocked.visitReaders(
        key,
        command -> {
          if (command.hasTurn()) {
            if (x.blocked.hasExpiredTurn(command)) {
              overdueGroups.add(command.consumerGroup());
            }
            // During a turn, the later consumers of the group wait for what it leaves.
            return overdueGroups.contains(command.consumerGroup());
          }
          if (WaitQueue.isLocked(command, x.transactions.locks())
              || x.blocked.defers(command, key, x.now)) {
            return true;
          }
          boolean ofGroup = command.consumerGroup() != null;
          long entry = x.keyspace.find(key.array(), 0, key.limit(), x.now);
          if (!ofGroup && (entry == ABSENT || x.keyspace.type(entry) != ValueType.STREAM)) {
            return false;
          }
          // If a consumer finds nothing, neither will the others of its group.
          boolean found = carryOut(x, command, key, place[0]++);
          return !ofGroup
              || (found && (!command.hasTurn() || overdueGroups.contains(command.consumerGroup())));
        });
    return place[0];
  }

  /** The next command that waits for a key and for what it holds; null when there is none. */
  private BlockedCommands.Command next(Execution x, ByteBuffer key) {
    long entry = x.keyspace.find(key.array(), 0, key.limit(), x.now);
    if (entry == ABSENT) {
      return null;
    }
    WaitKind kind = WaitKind.poppingFrom(x.keyspace.type(entry));
    return x.blocked.next(key, kind, size(x, entry), x.transactions.locks());
  }

  /** Returns whether it has got its reply or its turn. */
  private boolean carryOut(
      Execution x, BlockedCommands.Command command, ByteBuffer key, int place) {
    byte[] encoded = x.blocked.pops().toExecute(command);
    Execution held = x.nested();
    CommandCodec.readArgs(encoded, 0, encoded.length, held.args);
    x.result.replaceFrom(0);
    x.reply.protocol((CommandCodec.flags(encoded, 0) & CommandCodec.RESP3) != 0);
    held.beginWithin(x, compound.command(encoded, 0), place);
    held.reseedAfterWait(command.id());
    held.result.limit(x.blocked.room());
    held.blocking.wokenBy(key);
    commands.run(held);
    boolean isReader = command.kindAt(key) == WaitKind.STREAM;
    if (held.blocking.foundNothing() && isReader) {
      return false;
    }
    if (held.result.isRefusedForRoom() && x.blocked.sendAgain(command, x.now)) {
      return true;
    }
    byte[] told = x.reply.toBytes();
    if (held.spec().isInternal() && !isReader) {
      x.blocked.turn(command, told);
    } else if (held.spec().isInternal() && ReplyScan.isString(told, 0)) {
      x.blocked.consumerTurn(command, told, x.now);
    } else {
      x.blocked.reply(command, told, x.now);
    }
    return true;
  }
}
