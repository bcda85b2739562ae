package io.pontoon.ops.transfer;

import io.pontoon.common.env.Clock;
import io.pontoon.common.rdb.Crc64;
import io.pontoon.common.rdb.RdbException;
import io.pontoon.common.rdb.RdbInput;
import io.pontoon.common.rdb.ValueReader;
import io.pontoon.common.rdb.ValueWriter;
import io.pontoon.ops.source.CommandReader;
import io.pontoon.ops.source.SpoolFile;
import io.pontoon.ops.transfer.command.SourceCommand;
import io.pontoon.ops.transfer.key.DumpInput;
import io.pontoon.ops.transfer.key.Key;
import io.pontoon.ops.transfer.key.Pipeline;
import io.pontoon.ops.transfer.key.Snapshots;
import io.pontoon.ops.transfer.key.TransferReport;
import io.pontoon.ops.transfer.key.ValuePieces;
import io.pontoon.ops.transfer.key.Words;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Writes the value of a large RESTORE in a mirror's stream in pieces, because it may exceed the
 * heap and the limits of RESTORE. The payload waits in a temporary file, since its version and
 * checksum come last. Not thread-safe.
 */
@NullMarked
final class LargeRestore implements CommandReader.WordReader, AutoCloseable {
  private static final int WHOLE_MAX = 2 * ValuePieces.PIECE;
  private static final int CHUNK = 64 << 10;

  private final Path directory;
  private final Pipeline to;
  private final TransferReport report;
  private final KeyWriter writer;
  private @Nullable SpoolFile payload;
  private int version;

  /** Shares the connection of the stream's other writes, which keeps their order. */
  LargeRestore(Pipeline to, Path directory, TransferReport report) {
    this.directory = directory;
    this.to = to;
    this.report = report;
    Destination.Pipelines shared = new Destination.Pipelines(List.of(to));
    this.writer = new KeyWriter(shared, true, directory, report.partWithoutKeys());
  }

  /** Returns an empty word in place of a large payload, which {@link #write} then needs. */
  @Override
  public byte[] read(RdbInput in, int length, List<byte[]> earlier) {
    if (length <= WHOLE_MAX
        || earlier.size() != 3
        || !Words.keyword(earlier.getFirst()).equals("RESTORE")) {
      return in.readBytes(length);
    }
    close();
    SpoolFile file = new SpoolFile(directory);
    payload = file;
    long checksum = 0;
    for (int left = length - ValueWriter.FOOTER; left > 0; left -= CHUNK) {
      byte[] chunk = in.readBytes(Math.min(left, CHUNK));
      checksum = Crc64.update(checksum, chunk, 0, chunk.length);
      file.append(chunk, 0, chunk.length);
    }
    byte[] footer = in.readBytes(ValueWriter.FOOTER);
    version = ValueWriter.version(footer, 0, footer.length);
    long expected = ByteBuffer.wrap(footer).order(ByteOrder.LITTLE_ENDIAN).getLong(Short.BYTES);
    if (expected != Crc64.update(checksum, footer, 0, Short.BYTES)) {
      throw new RdbException("the payload of a RESTORE is damaged: its checksum is wrong");
    }
    return new byte[0];
  }

  /**
   * If the command that was just read is a large RESTORE, writes its key, waits until Pontoon has
   * it, and returns true.
   */
  boolean write(SourceCommand restore, long database) {
    if (payload == null) {
      return false;
    }
    RdbInput in = new RdbInput(payload.reader(), DumpInput.STRING_MAX);
    // The writer repeats a command after a temporary error, so none may be in flight before it.
    to.await();
    long ttl = restore.number(2);
    long expireAt = restore.hasRelativeTtl() ? Clock.system().wallMillis() + ttl : ttl;
    Key key = new Key(database, restore.words().get(1));
    KeyWriter.Write write = writer.begin(key, ttl > 0 ? expireAt : -1);
    String skipped = ValueReader.readPayload(in, version, write.value());
    write.end();
    writer.finish();
    close();
    if (skipped != null) {
      report.notTaken(Snapshots.keysHolding(skipped), key);
    }
    report.executed();
    return true;
  }

  @Override
  public void close() {
    if (payload != null) {
      payload.close();
      payload = null;
    }
  }
}
