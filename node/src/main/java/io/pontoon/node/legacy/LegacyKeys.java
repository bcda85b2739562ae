package io.pontoon.node.legacy;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.Database;
import io.pontoon.node.store.index.ValueType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Converts the places where keys are stored. The first format had one database, so a key that
 * begins like a {@link Database} prefix must get the prefix of database 0.
 */
@NullMarked
final class LegacyKeys {
  private static final int SNAPSHOT_ENTRY = 1;
  private static final int SNAPSHOT_PART = 3;
  private static final int SLOT_SET = 1;
  private static final int SLOT_GONE = 3;

  private LegacyKeys() {}

  /**
   * Converts a snapshot block: its kind, a version, then entries, some with their values in parts.
   */
  static byte[] snapshotBlock(byte[] block) {
    ByteReader in = new ByteReader(block, 0, block.length);
    ByteWriter out = new ByteWriter(block.length);
    out.putByte(in.nextByte());
    out.putByte(in.nextByte());
    while (in.hasMore()) {
      int kind = in.nextByte();
      out.putByte(kind);
      if (kind != SNAPSHOT_PART) {
        in.nextByte();
        putTypeAndKey(in, out);
        out.putVarint(in.nextVarint()); // the expiry
      }
      if (kind == SNAPSHOT_ENTRY || kind == SNAPSHOT_PART) {
        put(in.nextSized(), out);
      } else {
        out.putVarint(in.nextVarint()); // the length of a value that follows in parts
      }
    }
    return out.toBytes();
  }

  /**
   * Converts the key records of a migrating slot. In the first format, only the record that sets a
   * key had a type.
   */
  static byte[] slotKeys(byte[] records) {
    ByteReader in = new ByteReader(records, 0, records.length);
    ByteWriter out = new ByteWriter(records.length + 16);
    while (in.hasMore()) {
      int kind = in.nextByte();
      out.putByte(kind);
      if (kind == SLOT_SET) {
        in.nextByte();
      }
      putTypeAndKey(in, out);
      if (kind == SLOT_SET) {
        out.putVarint(in.nextVarint()); // the expiry
      }
      if (kind != SLOT_GONE) {
        put(in.nextSized(), out);
      }
    }
    return out.toBytes();
  }

  /** Converts the names of the keys that an expiry sweep removes. */
  static List<byte[]> swept(byte[] names) {
    List<byte[]> keys = new ArrayList<>();
    for (ByteReader in = new ByteReader(names, 0, names.length); in.hasMore(); ) {
      keys.add(Database.named(0, in.nextSized()));
    }
    return keys;
  }

  static List<byte[]> arguments(CommandSpec spec, Args args) {
    List<byte[]> words = new ArrayList<>();
    for (int i = 0; i < args.count(); i++) {
      words.add(args.bytes(i));
    }
    KeyCursor keys = new KeyCursor();
    for (keys.reset(spec, args); keys.next(); ) {
      words.set(keys.index(), Database.named(0, args.bytes(keys.index())));
    }
    return words;
  }

  private static void putTypeAndKey(ByteReader in, ByteWriter out) {
    out.putByte(ValueType.STRING.code());
    put(Database.named(0, in.nextSized()), out);
  }

  private static void put(byte[] bytes, ByteWriter out) {
    out.putSized(bytes, 0, bytes.length);
  }
}
