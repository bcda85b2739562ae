package io.pontoon.node.command.internal;

import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.WriteNumber;
import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.CommandRunner;
import io.pontoon.node.command.DiskCheck;
import io.pontoon.node.command.Errors;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.GrowthLimit;

/**
 * Writes that clients number, so that one which is sent again after a lost connection is not
 * carried out twice. A write, its number and its reply come into the group's state together: in one
 * entry when the client's session is in the group of the keys, and otherwise by a transaction, of
 * which {@code remember} is the last command.
 */
public final class SessionCommands {
  private static final String NO_SESSION =
      "NOSESSION the session has ended, or another connection has taken it; not executed";
  private static final String UNKNOWN =
      "NOSESSION there is no such session, or no more; whether its writes were executed is not"
          + " known here";
  private static final String ANOTHER =
      "ERR another command was sent with this number before; not executed";

  private final CommandRunner commands;
  private final CompoundCommand compound;

  private SessionCommands(CommandTable table, CommandRunner commands) {
    this.commands = commands;
    this.compound = new CompoundCommand(table);
  }

  public static void bind(Binder binder, CommandTable table, CommandRunner commands) {
    SessionCommands functions = new SessionCommands(table, commands);
    binder.bind(table.internal("open_session"), SessionCommands::open);
    binder.bind(table.internal("once"), functions::once);
    binder.bind(table.internal("remember"), SessionCommands::remember);
  }

  /** Argument 1 tells the new connection, and from which number on replies are wanted, or 0. */
  private static void open(Execution x) {
    if (x.args.length(1) != WriteNumber.LENGTH) {
      x.reply.error(Errors.SYNTAX);
      return;
    }
    WriteNumber wanted = WriteNumber.read(x.args, 1);
    ClientRecord session = ClientRecord.find(x, 0);
    if (session == null && wanted.number() > 1) {
      x.reply.error(UNKNOWN);
    } else if (session != null && wanted.number() > 0 && wanted.number() < session.first()) {
      x.reply.error("ERR the session has forgotten its replies before number " + session.first());
    } else if (session == null || x.result.fits(session.bytes())) {
      ClientRecord mine = session == null ? ClientRecord.create(x, 0) : session;
      mine.take(wanted.connection());
      mine.reply(wanted.number() > 0 ? wanted.number() : Long.MAX_VALUE);
      x.changes.changed(0);
    }
  }

  /** The session if the connection has it; else null, and the error is the reply. */
  private static ClientRecord of(Execution x, int key, WriteNumber write) {
    ClientRecord session = ClientRecord.find(x, key);
    if (session == null || session.connection() != write.connection()) {
      x.reply.error(NO_SESSION);
      return null;
    }
    return session;
  }

  /** Whether the write was carried out before; then that is the reply, or why there is none. */
  private static boolean isDone(Execution x, ClientRecord session, WriteNumber write) {
    if (write.number() < session.first()) {
      x.reply.error("ERR the session has forgotten the reply to number " + write.number());
      return true;
    }
    if (!session.knows(write.number())) {
      return false;
    }
    if (session.digest() == write.digest()) {
      session.replyKnown();
    } else {
      x.reply.error(ANOTHER);
    }
    return true;
  }

  /** The last key is the session. */
  private void once(Execution x) {
    Args args = x.args;
    int command = args.count() - 1;
    int key = command - 1;
    WriteNumber write = WriteNumber.read(args, 0);
    ClientRecord session = of(x, key, write);
    if (session == null || isDone(x, session, write)) {
      return;
    }
    Execution held = x.nested();
    int end = args.offset(command) + args.length(command);
    CommandCodec.readArgs(args.array(), args.offset(command), end, held.args);
    int begin = x.reply.length();
    held.beginWithin(x, compound.command(args, command), 0);
    runBounded(held);
    x.endWithin(held);
    int length = x.reply.length() - begin;
    if (!CommandErrors.isOfTheMoment(x.reply.array(), begin, length)
        && !held.result.needsOtherKeys()) {
      keep(x, key, write, x.reply.array(), begin, x.result.isAlike() ? length : -1);
    }
  }

  /** A command that expands gets the bound that it would have without a number. */
  private void runBounded(Execution held) {
    GrowthLimit limit = held.settings().growth();
    if (DiskCheck.expands(held.spec())) {
      limit.begin(held);
    }
    commands.run(held);
    limit.end();
  }

  /** Argument 2 is the reply; without one nothing is kept. */
  private static void remember(Execution x) {
    Args args = x.args;
    if (args.length(1) != WriteNumber.LENGTH) {
      x.reply.error(Errors.SYNTAX);
      return;
    }
    WriteNumber write = WriteNumber.read(args, 1);
    ClientRecord session = of(x, 0, write);
    if (session == null || isDone(x, session, write)) {
      return;
    }
    if (args.length(2) == 0) {
      x.reply.ok();
    } else {
      x.reply.raw(args.array(), args.offset(2), args.length(2));
      keep(x, 0, write, args.array(), args.offset(2), args.length(2));
    }
  }

  /** {@code length}: -1 when other replicas may have another reply. */
  private static void keep(
      Execution x, int key, WriteNumber write, byte[] reply, int offset, int length) {
    // The command may have changed anything but this, which no client can name.
    ClientRecord session = ClientRecord.find(x, key);
    session.keep(write, reply, offset, length);
    x.changes.changed(key);
  }
}
