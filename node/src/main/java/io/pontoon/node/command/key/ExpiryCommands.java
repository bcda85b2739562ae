package io.pontoon.node.command.key;

import static io.pontoon.node.store.Keyspace.ABSENT;
import static io.pontoon.node.store.Keyspace.NO_EXPIRY;

import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Deadlines;
import io.pontoon.node.command.Errors;
import io.pontoon.node.command.Execution;

/** When keys expire. {@code now} is the entry's stamp, so that every replica decides alike. */
public final class ExpiryCommands {
  private static final int NX = 1;
  private static final int XX = 2;
  private static final int GT = 4;
  private static final int LT = 8;
  private static final int BAD = -1;

  private ExpiryCommands() {}

  public static void bind(Binder binder) {
    binder.bind("expire", x -> expire(x, 1000, true));
    binder.bind("pexpire", x -> expire(x, 1, true));
    binder.bind("expireat", x -> expire(x, 1000, false));
    binder.bind("pexpireat", x -> expire(x, 1, false));
    binder.bind("persist", ExpiryCommands::persist);
    binder.bind("ttl", x -> when(x, x.now, 1000));
    binder.bind("pttl", x -> when(x, x.now, 1));
    binder.bind("expiretime", x -> when(x, x.unixBegan(), 1000));
    binder.bind("pexpiretime", x -> when(x, x.unixBegan(), 1));
  }

  private static void expire(Execution x, int unit, boolean span) {
    int options = options(x);
    if (options == BAD || !x.parser.integer(1)) {
      return;
    }
    long expireAt = Deadlines.any(x.parser.number, unit, span ? x.now : 0);
    if (expireAt == Deadlines.INVALID) {
      x.reply.error(Errors.expireTime(x));
      return;
    }
    if (!span) {
      expireAt = x.fromUnix(expireAt);
    }
    long entry = x.use(0);
    if (entry == ABSENT || !mayChange(options, x.keyspace.expiry().expireAt(entry), expireAt)) {
      x.reply.integer(0);
      return;
    }
    x.changes.expire(0, entry, expireAt);
    x.reply.integer(1);
  }

  /** A key that never expires is as one whose time is infinitely far. */
  private static boolean mayChange(int options, long from, long to) {
    boolean never = from == NO_EXPIRY;
    if ((options & NX) != 0 && !never || (options & XX) != 0 && never) {
      return false;
    }
    if ((options & GT) != 0 && (never || to <= from)) {
      return false;
    }
    return (options & LT) == 0 || never || to < from;
  }

  /** {@link #BAD} when the error is the reply. */
  private static int options(Execution x) {
    int options = 0;
    for (int i = 2; i < x.args.count(); i++) {
      if (x.args.is(i, "NX")) {
        options |= NX;
      } else if (x.args.is(i, "XX")) {
        options |= XX;
      } else if (x.args.is(i, "GT")) {
        options |= GT;
      } else if (x.args.is(i, "LT")) {
        options |= LT;
      } else {
        x.reply.error("ERR Unsupported option " + Errors.untilZero(x.args.text(i)));
        return BAD;
      }
    }
    if ((options & NX) != 0 && options != NX) {
      x.reply.error("ERR NX and XX, GT or LT options at the same time are not compatible");
      return BAD;
    }
    if ((options & GT) != 0 && (options & LT) != 0) {
      x.reply.error("ERR GT and LT options at the same time are not compatible");
      return BAD;
    }
    return options;
  }

  private static void persist(Execution x) {
    long entry = x.use(0);
    if (entry == ABSENT || x.keyspace.expiry().expireAt(entry) == NO_EXPIRY) {
      x.reply.integer(0);
      return;
    }
    x.changes.expire(0, entry, NO_EXPIRY);
    x.reply.integer(1);
  }

  private static void when(Execution x, long from, int unit) {
    long entry = x.find(0);
    if (entry == ABSENT) {
      x.reply.integer(-2);
      return;
    }
    long expireAt = x.keyspace.expiry().expireAt(entry);
    if (expireAt == NO_EXPIRY) {
      x.reply.integer(-1);
      return;
    }
    long span = Math.max(0, expireAt - from); // overdue while expiry is paused
    x.reply.integer(
        span / unit + (span % unit * 2 >= unit ? 1 : 0)); // to the nearest, as Redis does
  }
}
