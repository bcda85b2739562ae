package io.pontoon.node.replica.machine;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.command.KeyHashes;
import io.pontoon.common.command.KeyReach;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.Database;
import io.pontoon.node.command.CommandFunction;
import io.pontoon.node.command.Execution;
import io.pontoon.node.store.index.KeyGuard;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Asserts that a command accesses no key outside its {@link KeyReach}. It is used only when
 * assertions are enabled, as they are in the simulator and in all tests. Immutable.
 */
@NullMarked
final class AccessCheck {
  private final CompoundCommand compound;
  private final int copy;
  private final int withStaged;

  AccessCheck(CommandTable table) {
    compound = new CompoundCommand(table);
    copy = table.find("copy").id();
    withStaged = table.internal("with_staged").id();
  }

  /** Executes the current command of {@code x} under a guard for its keys. */
  void run(Execution x, CommandFunction command) {
    CommandSpec spec = x.spec();
    // Skip a commit: it executes prepared commands, whose keys were named and locked at prepare.
    // Skip with_staged too: its part and the command within it name all keys.
    if (compound.endsPart(spec)
        || spec.id() == withStaged
        || !KeyReach.STANDARD.isExactByName(spec, x.args)) {
      command.run(x);
      return;
    }
    if (x.keyspace.guard() == null) {
      x.keyspace.guard(new Guard());
    }
    Guard guard = (Guard) x.keyspace.guard();
    guard.push(spec, x.args, !KeyReach.STANDARD.isExact(spec, x.args));
    if (compound.isTransaction(spec) && x.args.length(0) == CompoundCommand.WATCH_ID) {
      // EXEC expires its watched keys. That is allowed, because the sweep may expire any key at any
      // time.
      long watch = ByteBuffer.wrap(x.args.array()).getLong(x.args.offset(0));
      x.watches.keys(watch).forEach(guard::allow);
    }
    if (spec.id() == copy) {
      allowUnprefixedDestination(x.args, guard);
    }
    try {
      command.run(x);
    } finally {
      guard.pop();
    }
  }

  /**
   * Allows access to the destination key of a COPY with the option DB, if the key lacks that
   * database's prefix. Routers and scripts add the prefix, but tests that call a store directly do
   * not.
   */
  private static void allowUnprefixedDestination(Args args, Guard guard) {
    for (int i = 2; i + 1 < args.count(); i++) {
      if (args.is(i, "DB") && Database.isNumber(args.text(i + 1))) {
        int database = Integer.parseInt(args.text(i + 1));
        byte[] name = args.bytes(1);
        if (database != Database.of(name, 0, name.length)) {
          guard.allow(ByteBuffer.wrap(Database.renamed(database, name, 0, name.length)));
        }
      }
    }
  }

  /**
   * Checks each key access against the allowed keys of the current command, and of all commands
   * that enclose it. The guard is reused, because tests assert that commands allocate nothing.
   */
  private static final class Guard implements KeyGuard {
    private static final class Frame {
      @Nullable CommandSpec command;
      boolean inAnyDatabase;
      KeyHashes keys = new KeyHashes(0);
      int count;
    }

    /** A frame's key set is not reused after a command with more keys than this. */
    private static final int REUSED_KEYS_MAX = 64;

    private final List<Frame> frames = new ArrayList<>();
    private final KeyCursor cursor = new KeyCursor();
    private final CRC32C crc = new CRC32C();
    private int depth;

    void push(CommandSpec spec, Args args, boolean inAnyDatabase) {
      if (depth == frames.size()) {
        frames.add(new Frame());
      }
      Frame frame = frames.get(depth++);
      frame.command = spec;
      frame.inAnyDatabase = inAnyDatabase;
      for (cursor.reset(spec, args); cursor.next(); frame.count++) {
        int key = cursor.index();
        frame.keys.add(hash(frame, args.array(), args.offset(key), args.length(key)));
      }
    }

    void pop() {
      Frame frame = frames.get(--depth);
      frame.keys = frame.count > REUSED_KEYS_MAX ? new KeyHashes(0) : frame.keys;
      frame.keys.clear();
      frame.count = 0;
    }

    void allow(ByteBuffer name) {
      byte[] key = new byte[name.remaining()];
      name.get(name.position(), key);
      frames.subList(0, depth).forEach(frame -> frame.keys.add(hash(frame, key, 0, key.length)));
    }

    private int hash(Frame frame, byte[] key, int offset, int length) {
      return frame.inAnyDatabase
          ? KeyHashes.accessByName(crc, key, offset, length, true)
          : KeyHashes.access(crc, key, offset, length, true);
    }

    /**
     * Whether this is the hidden key under which a value that was uploaded in pieces is stored
     * while a command uses it.
     */
    private static boolean isStandIn(byte[] key, int offset, int length) {
      return Database.of(key, offset, length) == Database.SESSIONS
          && Database.hasPrefix(key, offset + Database.PREFIX, length - Database.PREFIX);
    }

    @Override
    public void check(byte[] key, int offset, int length) {
      for (int i = 0; i < depth && !isStandIn(key, offset, length); i++) {
        Frame frame = frames.get(i);
        if (!frame.keys.conflicts(hash(frame, key, offset, length))) {
          String name = new String(key, offset, length, StandardCharsets.ISO_8859_1);
          throw new AssertionError(
              "footprint: %s accesses the key '%s' without naming it"
                  .formatted(Objects.requireNonNull(frame.command).quoted(), name));
        }
      }
    }
  }
}
