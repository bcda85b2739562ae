package io.pontoon.node.replica.machine;

import io.pontoon.common.command.CatalogKey;
import io.pontoon.common.command.SearchKey;
import io.pontoon.common.rdb.RdbWriter;
import io.pontoon.common.rdb.ValueForm;
import io.pontoon.common.rdb.ValueWriter;
import io.pontoon.common.ring.Database;
import io.pontoon.node.command.key.DataTypes;
import io.pontoon.node.command.key.KeyspaceCheck;
import io.pontoon.node.command.stream.StreamDump;
import io.pontoon.node.command.type.DumpOutput;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.check.Finding;
import io.pontoon.node.store.index.ValueType;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;

/**
 * Writes keys of one group into a dump that Redis reads; those that have expired or are damaged are
 * left out.
 */
public final class KeyExport {
  /** A long value is handed on when so much of it is written. */
  private static final int HANDED_ON = 1 << 20;

  /** In a dump, precedes a length of four bytes. */
  private static final byte LENGTH_32 = (byte) 0x80;

  private static final byte[] CATALOG = CatalogKey.name();

  private final RdbWriter to;
  private final long stamp;
  private long unixAhead;
  private boolean withLinks = true;
  private final ValueWriter value;
  private byte[] name = new byte[256];
  private boolean keyWritten;
  private int database;
  private long keys;

  /**
   * @param stamp the group's time, ms
   * @param unixAhead how far Unix time was ahead of that, ms
   */
  public KeyExport(RdbWriter to, long stamp, long unixAhead) {
    this.to = to;
    this.value = to.valueWriter(64 << 10);
    this.stamp = stamp;
    this.unixAhead = unixAhead;
    to.database(0);
  }

  /**
   * An export for a server that will also receive the later changes. It includes expired keys,
   * whose deletion follows, and leaves out compaction rules, whose results follow.
   */
  public static KeyExport forReplica(RdbWriter to) {
    KeyExport export = new KeyExport(to, Long.MIN_VALUE, 0);
    export.withLinks = false;
    return export;
  }

  /** Sets how far Unix time is ahead of the times of the following keys, in ms. */
  public void unixAhead(long millis) {
    unixAhead = millis;
  }

  /** Keys written so far. */
  public long count() {
    return keys;
  }

  public void writeSlot(Keyspace keyspace, int slot) {
    long cursor = 0;
    do {
      cursor = keyspace.walk().scanSlot(slot, cursor, 64, entry -> writeKey(keyspace, entry));
    } while (cursor != 0);
  }

  public void writeKey(Keyspace keyspace, long entry) {
    if (!keyspace.expiry().isAlive(entry, stamp)) {
      return;
    }
    int length = keyspace.keyLength(entry);
    if (length > name.length) {
      name = new byte[Math.max(length, 2 * name.length)];
    }
    keyspace.readKey(entry, name, 0);
    int its = Database.of(name, 0, length);
    writeIfCatalog(keyspace, entry, length);
    if (its >= Database.COUNT) {
      return; // no client can select it, and no Redis has it
    }
    Finding damage =
        keyspace.type(entry) == ValueType.STRING ? null : KeyspaceCheck.ofValue(keyspace, entry);
    if (damage != null) {
      to.leftOut(damage.toString());
      return;
    }
    if (its != database) {
      database = its;
      to.database(its);
    }
    if (keyspace.type(entry) == ValueType.STREAM) {
      String times = StreamDump.activeTimes(keyspace.streams().open(entry), unixAhead);
      if (!times.isEmpty()) {
        to.about(RdbWriter.ACTIVE_TIMES, times);
      }
    }
    long expireAt = keyspace.expiry().expireAt(entry);
    if (expireAt != Keyspace.NO_EXPIRY) {
      to.expireAt(expireAt + unixAhead);
    }
    keys++;
    if (keyspace.type(entry) == ValueType.STRING && keyspace.valueLength(entry) > HANDED_ON) {
      writeLongString(keyspace, entry, length);
      return;
    }
    keyWritten = false;
    Runnable drain =
        () -> {
          if (value.length() > HANDED_ON) {
            handOn(length);
          }
        };
    DataTypes.of(keyspace, entry)
        .dump(
            entry,
            new DumpOutput(keyspace, value, unixAhead, more -> true, drain, true, withLinks));
    handOn(length);
  }

  private void writeIfCatalog(Keyspace keyspace, long entry, int length) {
    if (Arrays.equals(name, 0, length, CATALOG, 0, CATALOG.length)) {
      byte[] libraries = new byte[keyspace.valueLength(entry) - CatalogKey.HEADER];
      keyspace.readValue(entry, CatalogKey.HEADER, libraries, 0, libraries.length);
      to.write(libraries, 0, libraries.length);
    }
    if (SearchKey.is(name, 0, length)) {
      byte[] catalog = new byte[keyspace.valueLength(entry)];
      keyspace.readValue(entry, 0, catalog, 0, catalog.length);
      to.about(RdbWriter.SEARCH_CATALOG, Base64.getEncoder().encodeToString(catalog));
    }
  }

  /** Piece by piece, since it may be longer than the heap. */
  private void writeLongString(Keyspace keyspace, long entry, int keyLength) {
    int prefix = Database.prefixLength(name, 0, keyLength);
    to.key((byte) ValueForm.STRING, name, prefix, keyLength - prefix);
    int size = keyspace.valueLength(entry);
    byte[] piece = new byte[HANDED_ON];
    ByteBuffer.wrap(piece).put(LENGTH_32).putInt(size);
    to.write(piece, 0, 1 + Integer.BYTES);
    for (int at = 0; at < size; at += piece.length) {
      int count = Math.min(piece.length, size - at);
      keyspace.readValue(entry, at, piece, 0, count);
      to.write(piece, 0, count);
    }
  }

  private void handOn(int keyLength) {
    int at = 0;
    if (!keyWritten) { // between a value's form and the value a dump has the key
      keyWritten = true;
      int prefix = Database.prefixLength(name, 0, keyLength);
      to.key(value.array()[0], name, prefix, keyLength - prefix);
      at = 1;
    }
    to.write(value.array(), at, value.length() - at);
    value.taken();
  }
}
