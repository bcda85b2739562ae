package io.pontoon.common.command;

import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.Database;
import java.util.Arrays;

/**
 * Puts the names by which nodes know keys in the place of a client's keys: those of databases other
 * than 0 have a prefix, see {@link Database}. Owned by one thread.
 */
public final class KeyNames {
  private static final int NO_KEY = -1;

  private final KeyCursor keys = new KeyCursor();

  /** The same arguments, when all keys are their own names; else others. */
  public Args of(int database, CommandSpec spec, Args args) {
    int copied = spec.name().equals("copy") ? databaseOfCopy(database, args) : database;
    if (!spec.hasKeys()
        || database == 0 && copied == 0 && !mayHavePrefix(args)
        || spec.hasShardChannels()) {
      return args;
    }
    int[] databases = new int[args.count()];
    Arrays.fill(databases, NO_KEY);
    for (keys.reset(spec, args); keys.next(); ) {
      databases[keys.index()] = keys.index() == 0 ? database : copied;
    }
    byte[] from = args.array();
    int size = 0;
    for (int i = 0; i < args.count(); i++) {
      size +=
          args.length(i)
              + (databases[i] == NO_KEY
                  ? 0
                  : Database.prefixLength(databases[i], from, args.offset(i), args.length(i)));
    }
    Args named = new Args();
    byte[] to = new byte[size];
    named.reset(to);
    int at = 0;
    for (int i = 0; i < args.count(); i++) {
      int offset = args.offset(i);
      int length = args.length(i);
      int start = at;
      if (databases[i] != NO_KEY) {
        at = Database.writePrefix(databases[i], from, offset, length, to, at);
      }
      System.arraycopy(from, offset, to, at, length);
      at += length;
      named.add(start, at - start);
    }
    return named;
  }

  /**
   * The database that COPY writes to: its group must know the name to hold. One that is not there
   * is left to the command, which returns the error.
   */
  private static int databaseOfCopy(int database, Args args) {
    int of = database;
    for (int i = 2; i + 1 < args.count(); i++) {
      if (args.is(i, "DB")) {
        String number = args.text(++i);
        of = Database.isNumber(number) ? Integer.parseInt(number) : of;
      }
    }
    return of;
  }

  private static boolean mayHavePrefix(Args args) {
    for (int i = 0; i < args.count(); i++) {
      if (Database.mayHavePrefix(args.array(), args.offset(i), args.length(i))) {
        return true;
      }
    }
    return false;
  }
}
