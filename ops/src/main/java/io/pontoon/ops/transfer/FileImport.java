package io.pontoon.ops.transfer;

import io.pontoon.common.env.Clock;
import io.pontoon.common.rdb.RdbException;
import io.pontoon.common.rdb.RdbInput;
import io.pontoon.common.rdb.RdbReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Takes all keys of a dump file, which may be larger than memory. */
public final class FileImport {
  private final Path file;
  private final TransferReport report;
  private volatile RdbInput in;

  public FileImport(Path file, TransferReport report) {
    this.file = file;
    this.report = report;
  }

  /**
   * Ends when all is done.
   *
   * @throws IllegalStateException saying why it cannot go on
   */
  public void run(Destination target, boolean replaces) {
    try (InputStream bytes = Files.newInputStream(file);
        Destination.Pipelines to = target.open()) {
      in = DumpInput.of(bytes, file);
      KeyWriter writer = new KeyWriter(in, to.all(), replaces, report, Clock.system());
      RdbReader.read(in, writer);
      writer.finish();
    } catch (RdbException damaged) {
      throw new IllegalStateException(
          file + ", byte " + in.position() + ": " + damaged.getMessage(), damaged);
    } catch (IOException e) {
      throw new IllegalStateException("cannot read " + file + ": " + e.getMessage(), e);
    }
  }

  /** How far it is, for people. */
  public String progress() {
    RdbInput reading = in;
    long size = file.toFile().length();
    long percent = reading == null || size == 0 ? 0 : 100 * reading.position() / size;
    return TransferReport.shown(report.keys()) + " keys, " + percent + "% of the file";
  }
}
