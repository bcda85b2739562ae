package io.pontoon.ops.mirror.serve;

import io.pontoon.common.rdb.RdbInput;
import io.pontoon.common.rdb.RdbTarget;
import io.pontoon.common.rdb.RdbWriter;
import io.pontoon.ops.backup.DumpFile;
import io.pontoon.ops.mirror.MirrorState;
import io.pontoon.ops.transfer.key.DumpInput;
import io.pontoon.ops.transfer.key.Snapshots;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes dumps to files. A dump that fails leaves no file. */
@NullMarked
final class DumpWriter {
  private static final Logger log = LoggerFactory.getLogger(DumpWriter.class);

  /** The opcode of a library of functions, which its code follows as a string. */
  private static final int FUNCTION = 245;

  private final DataDirectory directory;
  private final RdbTarget server;

  DumpWriter(DataDirectory directory, RdbTarget server) {
    this.directory = directory;
    this.server = server;
  }

  /** A dump without content, for clients that want only the later changes. */
  byte[] empty() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    new RdbWriter(bytes::write, server).end();
    return bytes.toByteArray();
  }

  Slice whole(MirrorState state) throws IOException {
    return write(to -> {
      long keys = state.dump(to);
      log.info("wrote a dump of {} keys and {} bytes", keys, to.position());
      to.warnings().forEach(log::warn);
      to.damage().forEach(log::warn);
      return keys;
    });
  }

  /** Copies the functions of a whole dump. */
  Slice functionsOf(Slice whole) throws IOException {
    return write(to -> {
      try (InputStream in = Files.newInputStream(Objects.requireNonNull(whole.file()))) {
        Snapshots.read(
            new RdbInput((into, at, most) -> read(in, into, at, most), DumpInput.STRING_MAX),
            true,
            new Snapshots.Keys() {
              @Override
              public void function(byte[] code) {
                to.key(FUNCTION, code, 0, code.length);
              }
            });
      }
      return 0;
    });
  }

  Slice write(DumpFile.Keys content) throws IOException {
    OutputFile file = directory.newDumpFile();
    boolean isComplete = false;
    try (file) {
      RdbWriter to =
          new RdbWriter(
              (from, at, count) -> append(file, ByteBuffer.wrap(from, at, count)), server);
      content.write(to);
      to.end();
      file.flush();
      isComplete = true;
      return new Slice(file.path(), 0, file.size());
    } catch (UncheckedIOException failed) {
      throw failed.getCause();
    } finally {
      if (!isComplete) {
        directory.delete(file.path());
      }
    }
  }

  /** Deletes a dump in the background, since that can take seconds for a large file. */
  void delete(Slice dump) {
    Thread.ofVirtual().start(() -> directory.delete(Objects.requireNonNull(dump.file())));
  }

  private static void append(OutputFile to, ByteBuffer bytes) {
    try {
      while (bytes.hasRemaining()) {
        to.appendSome(bytes);
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private static int read(InputStream in, byte[] into, int at, int most) {
    try {
      return in.read(into, at, most);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
