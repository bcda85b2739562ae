package io.pontoon.ops.transfer;

import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.ServerException;
import io.pontoon.ops.source.ClusterNodes;
import io.pontoon.ops.source.KeyReader;
import io.pontoon.ops.source.Source;
import io.pontoon.ops.source.SpoolFile;
import io.pontoon.ops.source.Timer;
import io.pontoon.ops.transfer.index.IndexWriter;
import io.pontoon.ops.transfer.key.Key;
import io.pontoon.ops.transfer.key.Messages;
import io.pontoon.ops.transfer.key.Pipeline;
import io.pontoon.ops.transfer.key.TargetFailure;
import io.pontoon.ops.transfer.key.TransferException;
import io.pontoon.ops.transfer.key.TransferReport;
import io.pontoon.ops.transfer.key.Words;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The state shared by the threads of one live import.
 *
 * @param fence null unless the source is a mirror
 */
@NullMarked
record ImportRun(
    Source source,
    Destination target,
    TargetState state,
    ImportOptions options,
    TransferReport report,
    Messages messages,
    StaleKeys stale,
    @Nullable StandbyFence fence) {
  private static final int RETRY_MILLIS = 1_000;

  static final String SAFE =
      "All writes so far are copied: safe to switch. Stop the writers, %s, then press Ctrl-C.";

  static final String EXISTING =
      "nothing was imported, because Pontoon already has %s of the source's keys (for example %s);"
          + " --flush empties it first, --replace overwrites only those keys";

  boolean has(ImportOptions.Flag flag) {
    return options.has(flag);
  }

  /** Must precede the deletion of Pontoon's keys. Returns false if the import is ending first. */
  boolean beginLoad(BooleanSupplier isEnding) {
    return fence == null || fence.beginLoad(isEnding);
  }

  KeyReader sourceReader() {
    return new KeyReader(source, options.retryMillis());
  }

  KeyReader targetReader() {
    return new KeyReader(Source.single(target.place()), options.retryMillis());
  }

  /**
   * Creates a writer that overwrites keys. That is safe: the import has already stopped if Pontoon
   * has keys that must not be overwritten.
   */
  KeyWriter writer(TransferReport counting) {
    return new KeyWriter(target, true, options.tempDirectory(), counting)
        .replacingFunctions(options.overwrites());
  }

  /** Gives Pontoon the search indexes that the source has now; see {@link IndexWriter#copy}. */
  void copyIndexes(KeyReader from, Set<String> failed) {
    try (Pipeline to = new Pipeline(target.place())) {
      boolean replaces = options.overwrites() || has(ImportOptions.Flag.FLUSH);
      new IndexWriter(to, report, replaces, has(ImportOptions.Flag.SKIP_UNSUPPORTED))
          .copy(command -> from.call(0, command), failed);
    }
  }

  /** Downloads a new snapshot from each of the source's masters in turn. */
  void forEachSnapshot(Consumer<SpoolFile> to) {
    for (ClusterNodes.Node master : source.refresh().masters()) {
      try (SpoolFile snapshot = new SpoolFile(options.tempDirectory())) {
        source.snapshot(master, snapshot);
        to.accept(snapshot);
      }
    }
  }

  void unsupported(Key key, String what) {
    report.unsupported(what, key, has(ImportOptions.Flag.SKIP_UNSUPPORTED));
  }

  /** Reports keys that Pontoon had before the import and that the source does not have. */
  void reportForeignKeys(long count) {
    String found = "Pontoon has " + TransferReport.shown(count) + " keys that the source does not";
    if (count > 0 && has(ImportOptions.Flag.MERGE)) {
      report.note(found);
    } else if (count > 0) {
      report.incomplete(
          found + "; import again with --flush to delete them, or --merge to keep them");
    }
  }

  /**
   * Waits until Pontoon accepts connections again, and rethrows the failure if that takes too long.
   */
  void awaitTarget(TargetFailure failure) {
    for (Timer down = new Timer(); down.millis() <= options.retryMillis(); ) {
      Timer.pause(RETRY_MILLIS);
      try (Pipeline to =
          new Pipeline(new Endpoint(target.place().place(), target.place().access()))) {
        to.insist(Words.of("DBSIZE"), true);
        return;
      } catch (TargetFailure e) {
        if (source.isMirror()
            && e.getCause() instanceof ServerException login
            && login.error().startsWith("WRONGPASS")) {
          throw new TransferException(
              e.getMessage() + " If the standby has been promoted, leave the import stopped", e);
        }
        failure.addSuppressed(e);
      }
    }
    throw new TransferException(
        failure.getMessage() + "; check the cluster, or raise --retry-seconds", failure);
  }
}
