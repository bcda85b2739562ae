package io.pontoon.ops.mirror.follow;

import io.pontoon.common.command.CatalogKey;
import io.pontoon.common.rdb.Crc64;
import io.pontoon.common.rdb.FunctionPayload;
import io.pontoon.common.rdb.ValueWriter;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.ring.Database;
import io.pontoon.node.command.key.DataTypes;
import io.pontoon.node.command.key.KeyspaceCheck;
import io.pontoon.node.command.type.DumpOutput;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.check.Finding;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.ops.mirror.BatchSink;
import io.pontoon.ops.transfer.key.Words;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Writes the commands of one batch, while {@link ReplayedCluster#read} shows its cut. */
@NullMarked
final class BatchWriter {
  private static final int PIECE_BYTES = 64 << 10;

  /** A longer payload is dumped twice, first for its length, so that it need not fit the heap. */
  private static final int BUFFERED_BYTES_MAX = 4 << 20;

  /** The default of Redis's {@code proto-max-bulk-len}. */
  private static final long ARGUMENT_BYTES_MAX = 512 << 20;

  private final ReplayedCluster cluster;
  private final FollowerFeatures features;
  private final BatchSink sink;
  private final Consumer<String> progress;
  private final RespWriter out = new RespWriter(1 << 10);
  private final ValueWriter value;
  private int database = -1;

  // What has been taken from the current payload: its first byte, its length and its checksum.
  private byte form;
  private long taken;
  private long checksum;

  BatchWriter(
      ReplayedCluster cluster,
      FollowerFeatures features,
      BatchSink sink,
      Consumer<String> progress) {
    this.cluster = cluster;
    this.features = features;
    this.sink = sink;
    this.progress = progress;
    this.value = new ValueWriter(1 << 10, features.profile().server());
  }

  static byte[] withoutDatabase(byte[] name) {
    int prefix = Database.prefixLength(name, 0, name.length);
    return prefix == 0 ? name : Arrays.copyOfRange(name, prefix, name.length);
  }

  /** A deadline in Unix time, within the range that commands accept. */
  static long unix(long deadline, long unixAhead) {
    return unixAhead > 0 && deadline > Long.MAX_VALUE - unixAhead
        ? Long.MAX_VALUE
        : Math.max(1, deadline + unixAhead);
  }

  static void encode(List<byte[]> words, RespWriter to) {
    to.array(words.size());
    words.forEach(to::bulk);
  }

  /** Writes the batch. Returns null, or why the followers must load a dump instead. */
  @Nullable String write() {
    for (Changes.Change change : cluster.batch().all()) {
      byte[] name = change.name();
      RespWriter commands = change.commands();
      select(Database.of(name, 0, name.length));
      if (CatalogKey.is(name, 0, name.length)) {
        writeFunctions(cluster.owner(name).string(name));
      } else if (commands != null) {
        append(commands.array(), commands.length());
      } else if (!writeWhole(name)) {
        return "the value of " + Finding.ofKey(name, "it is too large for one command");
      }
      flushIfFull();
    }
    features.wrote(value.isTargetSpecific());
    flush();
    return cluster.batch().loss();
  }

  private void select(int next) {
    if (next != database && next < Database.COUNT) {
      database = next;
      encode(Words.of("SELECT", next), out);
    }
  }

  private void writeFunctions(byte[] catalog) {
    List<byte[]> sources = features.libraries(catalog);
    encode(Words.of("FUNCTION", "RESTORE", FunctionPayload.dump(sources), "FLUSH"), out);
  }

  /** Returns false if the value is too large. */
  private boolean writeWhole(byte[] name) {
    ReplayedGroup group = cluster.owner(name);
    Keyspace keyspace = group.keyspace();
    long entry = group.find(name);
    byte[] key = withoutDatabase(name);
    if (entry == Keyspace.ABSENT
        || !features.admits(keyspace, entry)
        || isDamaged(keyspace, entry)) {
      begin(2, "DEL", key);
      return true;
    }
    long expireAt = keyspace.expiry().expireAt(entry);
    long deadline =
        expireAt == Keyspace.NO_EXPIRY ? 0 : unix(expireAt, group.replica().unixAhead());
    return keyspace.type(entry) == ValueType.STRING
        ? writeSet(keyspace, entry, key, deadline)
        : writeRestore(group, entry, key, deadline);
  }

  private boolean isDamaged(Keyspace keyspace, long entry) {
    Finding damage =
        keyspace.type(entry) == ValueType.STRING ? null : KeyspaceCheck.ofValue(keyspace, entry);
    if (damage != null) {
      progress.accept("left out the damaged " + damage + "; write it again");
    }
    return damage != null;
  }

  private void begin(int words, String command, byte[] key) {
    out.array(words);
    out.bulk(command);
    out.bulk(key);
  }

  private boolean writeSet(Keyspace keyspace, long entry, byte[] key, long deadline) {
    int length = keyspace.valueLength(entry);
    if (length > ARGUMENT_BYTES_MAX) {
      return false;
    }
    begin(deadline == 0 ? 3 : 5, "SET", key);
    if (length <= PIECE_BYTES) {
      int at = out.bulkSpace(length);
      keyspace.readValue(entry, 0, out.array(), at, length);
    } else {
      text("$" + length + "\r\n");
      byte[] piece = new byte[PIECE_BYTES];
      for (int at = 0; at < length; at += PIECE_BYTES) {
        int count = Math.min(PIECE_BYTES, length - at);
        keyspace.readValue(entry, at, piece, 0, count);
        append(piece, count);
      }
      text("\r\n");
    }
    if (deadline != 0) {
      out.bulk("PXAT");
      out.bulk(Long.toString(deadline));
    }
    return true;
  }

  private boolean writeRestore(ReplayedGroup group, long entry, byte[] key, long deadline) {
    dump(group, entry, false);
    long length = taken + value.length();
    if (length > ARGUMENT_BYTES_MAX) {
      return false;
    }
    begin(6, "RESTORE", key);
    out.bulk(Long.toString(deadline));
    text("$" + length + "\r\n");
    if (taken > 0) {
      dump(group, entry, true);
    }
    if (taken + value.length() != length) {
      throw new IllegalStateException("two dumps of a value differ in length");
    }
    append(value.array(), value.length());
    text("\r\n");
    out.bulk("REPLACE");
    out.bulk("ABSTTL");
    return true;
  }

  /** Leaves the end of a payload in {@link #value}. Its earlier bytes are written or discarded. */
  private void dump(ReplayedGroup group, long entry, boolean writes) {
    taken = 0;
    checksum = 0;
    value.taken();
    Runnable drain =
        () -> {
          if (value.length() > BUFFERED_BYTES_MAX) {
            form = taken == 0 ? value.array()[0] : form;
            taken += value.length();
            if (writes) {
              checksum = Crc64.update(checksum, value.array(), 0, value.length());
              append(value.array(), value.length());
            }
            value.taken();
          }
        };
    Keyspace keyspace = group.keyspace();
    DataTypes.of(keyspace, entry)
        .dump(
            entry,
            new DumpOutput(
                keyspace, value, group.replica().unixAhead(), _ -> true, drain, true, false));
    value.end(taken == 0 ? value.array()[0] : form, checksum);
  }

  private void text(String text) {
    out.raw(text.getBytes(StandardCharsets.US_ASCII));
  }

  private void append(byte[] bytes, int length) {
    if (length < PIECE_BYTES) {
      out.raw(bytes, 0, length);
    } else {
      flush();
      send(bytes, length);
    }
  }

  private void flushIfFull() {
    if (out.length() >= PIECE_BYTES) {
      flush();
    }
  }

  private void flush() {
    if (out.length() > 0) {
      send(out.array(), out.length());
      out.truncate(0);
    }
  }

  private void send(byte[] bytes, int length) {
    try {
      sink.write(bytes, 0, length);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
