package io.pontoon.ops.transfer;

import io.pontoon.common.rdb.RdbException;
import io.pontoon.common.rdb.RdbInput;
import io.pontoon.ops.source.CommandReader;
import io.pontoon.ops.source.DataFiles;
import io.pontoon.ops.transfer.command.SourceCommand;
import io.pontoon.ops.transfer.key.DumpInput;
import io.pontoon.ops.transfer.key.Snapshots;
import io.pontoon.ops.transfer.key.TransferException;
import io.pontoon.ops.transfer.key.Words;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads dump and AOF files. Each is a dump, commands, or a dump followed by commands. */
@NullMarked
final class FileContent {
  private static final String FIX = "; redis-check-aof --fix cuts a copy of it to its valid part";

  /**
   * The length of the mark that ends a diskless transfer. {@code redis-cli --rdb -} leaves it in
   * its output.
   */
  private static final int MARK_BYTES = 40;

  private final DataFiles files;
  private final long size;
  private long readBefore;
  private @Nullable RdbInput reading;

  FileContent(DataFiles files) {
    this.files = files;
    this.size = files.files().stream().mapToLong(files::size).sum();
  }

  /** The progress of the current pass in percent. Only the reading thread may call this. */
  long percent() {
    return size == 0 || reading == null ? 0 : 100 * (readBefore + reading.position()) / size;
  }

  /**
   * One pass over all files.
   *
   * @param commands also gets a SELECT 0 before the first command of each file
   * @param tick runs whenever more bytes are read
   */
  void read(Snapshots.Keys keys, Consumer<SourceCommand> commands, Runnable tick) {
    readBefore = 0;
    for (Path file : files.files()) {
      files.read(
          file,
          bytes -> {
            byte[] first = new byte[1];
            boolean[] isFirst = {true};
            RdbInput in =
                new RdbInput(
                    (to, at, most) -> {
                      tick.run();
                      int count = bytes.read(to, at, most);
                      first[0] = isFirst[0] && count > 0 ? to[at] : first[0];
                      isFirst[0] = false;
                      return count;
                    },
                    DumpInput.STRING_MAX);
            reading = in;
            // An empty AOF is valid; any other empty file is a dump that was not written.
            boolean isAof =
                in.isAtEnd()
                    ? file.toString().endsWith(".aof")
                    : first[0] == '*' || first[0] == '#';
            read(file, in, isAof, keys, commands);
          });
      readBefore += files.size(file);
    }
  }

  private void read(
      Path file,
      RdbInput in,
      boolean isAof,
      Snapshots.Keys keys,
      Consumer<SourceCommand> commands) {
    String remedy = "";
    try {
      if (!isAof) {
        Snapshots.read(in, false, keys);
      }
      remedy = FIX;
      if (!isAof && files.size(file) - in.position() == MARK_BYTES) {
        byte[] rest = in.readBytes(MARK_BYTES);
        if (!new String(rest, StandardCharsets.ISO_8859_1).matches("[0-9a-f]+")) {
          readCommands(new RdbInput(rest, 0, rest.length, DumpInput.STRING_MAX), commands);
        }
      } else if (!in.isAtEnd()) {
        readCommands(in, commands);
      }
    } catch (RdbException damaged) {
      throw new TransferException(
          file + ", byte " + in.position() + ": " + damaged.getMessage() + remedy, damaged);
    }
  }

  private static void readCommands(RdbInput in, Consumer<SourceCommand> to) {
    to.accept(new SourceCommand(Words.of("SELECT", 0)));
    boolean isInTransaction = false;
    while (!in.isAtEnd()) {
      List<byte[]> words = CommandReader.next(in);
      if (!words.isEmpty()) {
        SourceCommand command = new SourceCommand(words);
        isInTransaction = command.is(0, "MULTI") || (isInTransaction && !command.is(0, "EXEC"));
        to.accept(command);
      }
    }
    if (isInTransaction) {
      throw new RdbException("it ends inside a transaction");
    }
  }
}
