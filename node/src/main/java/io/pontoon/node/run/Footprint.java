package io.pontoon.node.run;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.command.KeyHashes;
import io.pontoon.common.command.KeyReach;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.Database;
import java.util.Arrays;
import java.util.function.IntPredicate;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;

/**
 * The {@link KeyReach} of one command as hashes. Reused for each command; owned by the group's
 * lane.
 */
@NullMarked
public final class Footprint {
  /**
   * A pseudo key hash that represents all keys of blocked commands that name several keys. A
   * command on any such key also accesses this pseudo key, because it may wake a command that uses
   * the others.
   */
  public static final int LINKED = 4;

  private final IntPredicate isLinked;
  private final CompoundCommand compound;
  private final CommandSpec runUpload;
  private final KeyCursor cursor = new KeyCursor();
  private final CRC32C crc = new CRC32C();
  private int[] accesses = new int[16];
  private int count;
  private boolean anyKey;
  private boolean locks;
  private boolean links;

  /**
   * {@code isLinked} takes a key's hash, and tells whether a blocked command names that key
   * together with other keys.
   */
  public Footprint(CommandTable table, IntPredicate isLinked) {
    this.isLinked = isLinked;
    compound = new CompoundCommand(table);
    runUpload = table.internal("run_upload");
  }

  /** Analyzes a command that has passed the state machine's check; returns this. */
  public Footprint of(CommandSpec spec, int flags, Args args) {
    count = 0;
    locks =
        compound.isPart(spec)
            || spec.id() == runUpload.id(); // the uploaded command is not known yet
    anyKey =
        !KeyReach.STANDARD.isExact(spec, args)
            && (spec.isWrite() || (flags & CommandCodec.ROUGHLY) == 0);
    boolean hasLinked = false;
    for (cursor.reset(spec, args); cursor.next(); ) {
      int offset = args.offset(cursor.index());
      int length = args.length(cursor.index());
      int access = KeyHashes.accessByName(crc, args.array(), offset, length, spec.isWrite());
      hasLinked |= isLinked.test(access);
      add(access);
      // Also add the hash of the key with its database prefix. RecentChanges uses that hash, and so
      // do reservations before cluster version 9.
      if (Database.hasPrefix(args.array(), offset, length)) {
        add(KeyHashes.access(crc, args.array(), offset, length, spec.isWrite()));
      }
    }
    links = count > 1 && spec.id() == compound.block().id();
    if (hasLinked || links) {
      add(LINKED | (spec.isWrite() ? KeyHashes.WRITE : 0));
    }
    return this;
  }

  private void add(int access) {
    if (count == accesses.length) {
      accesses = Arrays.copyOf(accesses, count * 2);
    }
    accesses[count++] = access;
  }

  /** Whether the command may access keys that it does not name. */
  public boolean isAnyKey() {
    return anyKey;
  }

  /**
   * Whether the command may block on several keys, so that a write to one of them can affect the
   * others.
   */
  public boolean links() {
    return links;
  }

  /** Whether the command prepares a transaction, and so leaves its keys locked. */
  public boolean locks() {
    return locks;
  }

  public boolean conflicts(KeyHashes keys) {
    for (int i = 0; i < count; i++) {
      if (keys.conflicts(accesses[i])) {
        return true;
      }
    }
    return anyKey && !keys.isEmpty();
  }

  /** Whether one of the command's keys may have changed in an entry after {@code index}. */
  public boolean isChanged(RecentChanges changes, long index) {
    for (int i = 0; i < count; i++) {
      if (changes.isChanged(accesses[i], index)) {
        return true;
      }
    }
    return anyKey;
  }

  /** Adds the keys that the command names, as writes. */
  public void addTo(KeyHashes keys) {
    for (int i = 0; i < count; i++) {
      keys.add(accesses[i] | KeyHashes.WRITE);
    }
  }
}
