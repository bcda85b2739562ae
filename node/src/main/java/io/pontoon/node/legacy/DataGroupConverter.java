package io.pontoon.node.legacy;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.resp.Args;
import io.pontoon.node.blocked.BlockedCommands;
import io.pontoon.node.command.Watches;
import io.pontoon.node.migration.SlotChange;
import io.pontoon.node.migration.SlotOwnership;
import io.pontoon.node.migration.SlotStateMachine;
import io.pontoon.node.replica.batch.ConvertedEntry;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/**
 * Converts a data group. It tracks sessions and slot ownership as the first format's state machine
 * did, and keeps only the commands that were executed: no duplicates, nothing redirected or refused
 * for lack of memory. The result has no sessions, so it is the same on all replicas, regardless of
 * where each took its snapshot.
 */
@NullMarked
final class DataGroupConverter implements GroupConverter {
  private static final byte HEAD = 1;
  private static final byte HEAD_END = 2;
  private static final byte LEGACY_HEAD_VERSION = 3;
  private static final byte HEAD_VERSION = 1;

  /** The length of an empty session table, which consists of zero bytes. */
  private static final int NO_SESSIONS = Long.BYTES + 2 * Integer.BYTES;

  private static final byte[] NO_KEYS = {};

  private final CommandTable table = CommandTable.standard();
  private final ByteArrayOutputStream head = new ByteArrayOutputStream();
  private final Args args = new Args();
  private final LegacySessions sessions;
  private final SlotStateMachine slots;
  private long stamp;

  /** {@code slots} tracks ownership only; it is given no keys. */
  DataGroupConverter(LegacySessions sessions, SlotStateMachine slots) {
    this.sessions = sessions;
    this.slots = slots;
  }

  @Override
  public List<byte[]> block(byte[] block) {
    if (block[0] != HEAD && block[0] != HEAD_END) {
      return List.of(LegacyKeys.snapshotBlock(block));
    }
    head.write(block, 1, block.length - 1);
    return block[0] == HEAD ? List.of() : List.of(head(ByteBuffer.wrap(head.toByteArray())));
  }

  private byte[] head(ByteBuffer in) {
    if (in.get() != LEGACY_HEAD_VERSION) {
      throw new IllegalArgumentException("a snapshot has an unknown version");
    }
    stamp = in.getLong();
    slots.table().read(LegacyEntry.sized(in));
    sessions.read(in);
    List<byte[]> parts =
        List.of(slots.table().write(), new Watches().write(), new BlockedCommands().write(true));
    int length = parts.stream().mapToInt(part -> Integer.BYTES + part.length).sum();
    ByteBuffer out = ByteBuffer.allocate(2 + Long.BYTES + length + NO_SESSIONS);
    out.put(HEAD_END).put(HEAD_VERSION).putLong(stamp);
    parts.forEach(part -> out.putInt(part.length).put(part));
    return out.array();
  }

  @Override
  public byte[] entry(long index, byte[] payload) {
    LegacyEntry entry = new LegacyEntry(payload);
    ConvertedEntry converted = new ConvertedEntry();
    stamp = Math.max(stamp, entry.stamp);
    for (LegacyEntry.Section section : entry.sections) {
      switch (section.kind()) {
        case BATCH -> batch(section, index, entry.overMemory, converted);
        case SWEEP -> converted.addSweep(LegacyKeys.swept(section.bytes()));
        case SLOT -> slotChange(section.bytes(), converted);
        default -> throw new IllegalArgumentException("a data group's log holds a cluster map");
      }
    }
    sessions.expire(stamp);
    return converted.finish(entry.stamp, entry.seed);
  }

  private void batch(LegacyEntry.Section batch, long index, boolean overMemory, ConvertedEntry to) {
    // A batch without a sequence number holds reads only.
    LegacySessions.Session session = batch.seq() == 0 ? null : sessions.admit(batch, stamp, index);
    if (session == null) {
      return;
    }
    boolean checksSlots = slots.table().mustCheck(batch.epoch());
    byte[] commands = batch.bytes();
    for (int at = 0; at < commands.length && !session.redirected; ) {
      CommandSpec spec = table.byId(CommandCodec.id(commands, at));
      int flags = CommandCodec.flags(commands, at);
      at = CommandCodec.readArgs(commands, at, commands.length, args);
      if (checksSlots && slots.firstRedirected(spec, args, flags, batch.epoch()) >= 0) {
        session.redirected = spec.isWrite() || (flags & CommandCodec.ORDERED_READ) != 0;
      } else if (!overMemory || !spec.has(CommandSpec.Flag.DENYOOM)) {
        command(spec, to);
      }
    }
    to.endBatch();
  }

  private void command(CommandSpec spec, ConvertedEntry to) {
    if (spec.isWrite() && !spec.hasKeys()) {
      slots.flushed();
    }
    if (!spec.name().equals("copy") || isCopyWithinDatabase0()) {
      to.addCommand(spec, LegacyKeys.arguments(spec, args));
    }
  }

  /**
   * Whether a COPY stays in database 0. In the first format, any other destination was an error.
   */
  private boolean isCopyWithinDatabase0() {
    for (int i = 2; i + 1 < args.count(); i++) {
      if (args.is(i, "DB") && !args.is(i + 1, "0")) {
        return false;
      }
    }
    return true;
  }

  private void slotChange(byte[] bytes, ConvertedEntry to) {
    SlotChange change = SlotChange.decode(bytes, 0, bytes.length);
    switch (change) {
      case SlotChange.Piece piece -> {
        SlotOwnership.Incoming before = slots.table().incoming().get(piece.slot());
        boolean wasOwned = slots.table().since(piece.slot()) >= piece.move();
        stamp = Math.max(stamp, slots.apply(withKeys(piece, NO_KEYS), stamp));
        boolean isAccepted =
            !Objects.equals(before, slots.table().incoming().get(piece.slot()))
                || (!wasOwned && slots.table().since(piece.slot()) >= piece.move());
        if (isAccepted && piece.number() == 0) {
          to.addClearSlot(piece.slot()); // a migration's first piece needs an empty slot
        }
        to.add(withKeys(piece, LegacyKeys.slotKeys(piece.keys())));
      }
      case SlotChange.Clear clear -> {
        if (!slots.table().incoming().containsKey(clear.slot())) {
          to.add(new SlotChange.Clear(clear.slot(), LegacyKeys.slotKeys(clear.keys())));
        }
      }
      default -> {
        slots.apply(change, stamp);
        to.add(change);
      }
    }
  }

  private static SlotChange.Piece withKeys(SlotChange.Piece piece, byte[] keys) {
    return new SlotChange.Piece(
        piece.slot(),
        piece.from(),
        piece.move(),
        piece.attempt(),
        piece.number(),
        piece.last(),
        piece.stamp(),
        keys);
  }
}
