package io.pontoon.ops.transfer;

import io.pontoon.ops.source.DataFiles;
import io.pontoon.ops.source.KeyReader;
import io.pontoon.ops.source.Source;
import io.pontoon.ops.source.SpoolFile;
import io.pontoon.ops.transfer.command.Defaults;
import io.pontoon.ops.transfer.key.Key;
import io.pontoon.ops.transfer.key.KeySet;
import io.pontoon.ops.transfer.key.Messages;
import io.pontoon.ops.transfer.key.Snapshots;
import io.pontoon.ops.transfer.key.TransferException;
import io.pontoon.ops.transfer.key.TransferReport;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Imports a dump file, an AOF or an AOF directory, which may be larger than memory. It is read
 * twice: nothing is written unless all of it is valid and supported.
 */
@NullMarked
public final class FileImport {
  private final Path path;
  private final TransferReport report;
  private Messages messages;
  private volatile String progress = "checking the file";
  private volatile @Nullable ExpiryLease lease;

  /** Keys of the file that Pontoon has already. */
  private final KeySet existing = new KeySet();

  private String example = "";

  public FileImport(Path path, TransferReport report) {
    this.path = path;
    this.report = report;
    this.messages = new Messages(line -> {}, report);
  }

  /**
   * Returns when all is done, or nothing was done for a reason that the report gives.
   *
   * @throws IllegalStateException saying why it cannot go on
   */
  public void run(Destination target, ImportOptions options, Consumer<String> out) {
    messages = new Messages(out, report);
    TargetState state = new TargetState(target.place());
    state.requireUnfed();
    try (DataFiles files = DataFiles.at(path, options.tempDirectory());
        ExpiryLease pause = new ExpiryLease(target.place())) {
      lease = pause;
      FileContent content = new FileContent(files);
      long before = options.has(ImportOptions.Flag.FLUSH) ? 0 : state.keys();
      Survey survey = new Survey(options, report, before > 0 ? target.place() : null, this::exists);
      AofSurvey aof = new AofSurvey(options, report, survey::end);
      AofGaps gaps = new AofGaps(options, report);
      try (survey) {
        content.read(
            survey,
            aof.andThen(gaps),
            () -> show(() -> "checking the file, " + content.percent() + "%"));
        survey.finish();
        gaps.finish();
      }
      if (!report.isWhole()) {
        report.incomplete(Survey.REFUSED);
        return;
      } else if (aof.hasCommands()) {
        requireReplayable(aof, before, options, state);
        gaps.describe(Defaults.Values.of(target.place()), messages::say);
        String refusal = survey.hasDeadlines() || aof.hasDeadlines() ? pause.acquire() : null;
        if (refusal != null) {
          throw new TransferException(
              "nothing was imported: an AOF's renewed keys would be lost, because "
                  + refusal
                  + "; use a user who may run CONFIG SET, or run BGREWRITEAOF first");
        }
      }
      requireReadRights(target, options);
      if (survey.hasLargeStream()) {
        new SpoolFile(options.tempDirectory()).close(); // fails before the first key is written
      }
      prepare(content, target, options, state, aof);
      load(content, target, options, state, pause);
      if (before > existing.size() && !options.has(ImportOptions.Flag.COMPARE)) {
        report.note(
            "Pontoon also has keys that are not in the file; --flush deletes all keys first");
      }
      state.reportLastEvictions(report);
      resumeExpiry();
      verify(content, target, options);
    }
  }

  private static void requireReadRights(Destination target, ImportOptions options) {
    if (options.has(ImportOptions.Flag.VERIFY)) {
      try (KeyReader reader = new KeyReader(Source.single(target.place()), options.retryMillis())) {
        Comparison.requireRights(reader, options);
      }
    }
  }

  /** A file may be loaded beside other keys; only {@code --compare} counts those as differences. */
  private void verify(FileContent content, Destination target, ImportOptions options) {
    if (options.has(ImportOptions.Flag.COMPARE)) {
      new FileComparison(report, options, messages).compare(content, target);
    } else if (options.has(ImportOptions.Flag.VERIFY) && report.isWhole()) {
      new FileComparison(report, options.with(ImportOptions.Flag.MERGE), messages)
          .compare(content, target);
    }
  }

  /** Compares the file with Pontoon without an import. */
  public void compare(Destination target, ImportOptions options, Consumer<String> out) {
    try (DataFiles files = DataFiles.at(path, options.tempDirectory())) {
      new FileComparison(report, options, new Messages(out, report))
          .alone()
          .compare(new FileContent(files), target);
    }
  }

  private void exists(Key key) {
    example = existing.add(key.database(), key.name()) ? key.toString() : example;
  }

  /** Commands give the right result only on the keys that the file itself has created. */
  private void requireReplayable(
      AofSurvey aof, long before, ImportOptions options, TargetState state) {
    state.requireRedisSemantics();
    if (existing.size() > 0 && !options.overwrites()) {
      throw new TransferException(
          ImportRun.EXISTING.formatted(TransferReport.shown(existing.size()), example));
    } else if (!aof.ofAllKeys().isEmpty() && before > existing.size()) {
      throw new TransferException(
          "nothing was imported, because the AOF's "
              + aof.ofAllKeys()
              + " would also affect Pontoon's other keys; use --flush, or run BGREWRITEAOF first");
    }
  }

  private void prepare(
      FileContent content,
      Destination target,
      ImportOptions options,
      TargetState state,
      AofSurvey aof) {
    if (options.has(ImportOptions.Flag.FLUSH)
        || (!aof.ofAllKeys().isEmpty() && existing.size() > 0)) {
      state.flush();
    } else if (aof.hasCommands() && existing.size() > 0) {
      try (KeyWriter writer = new KeyWriter(target, true, options.tempDirectory(), report)) {
        KeySet deleted = new KeySet();
        Consumer<Key> delete =
            key -> {
              if (existing.contains(key.database(), key.name())
                  && deleted.add(key.database(), key.name())) {
                writer.delete(key);
              }
            };
        content.read(new Snapshots.Keys() {}, new AofSurvey(options, report, delete), () -> {});
        writer.finish();
      }
    }
  }

  private void load(
      FileContent content,
      Destination target,
      ImportOptions options,
      TargetState state,
      ExpiryLease pause) {
    try (KeyWriter writer =
            new KeyWriter(target, options.overwrites(), options.tempDirectory(), report);
        WriteStream writes = new WriteStream(target.place(), state, options, report, null)) {
      writer.whileExpiryIsPaused(pause.isHeld());
      boolean[] isLoaded = {false};
      content.read(
          new SnapshotLoad(writer, key -> true),
          command -> {
            if (!isLoaded[0]) {
              writer.finish();
              isLoaded[0] = true;
            }
            if (!writes.consumes(command)) {
              writes.execute(command);
            }
          },
          () -> show(() -> loaded(content)));
      writer.finish();
      writes.pipeline().await();
      pause.requireUnbroken();
    }
  }

  private String loaded(FileContent content) {
    long commands = report.commands();
    return TransferReport.shown(report.keys())
        + " keys, "
        + (commands == 0 ? "" : TransferReport.shown(commands) + " commands, ")
        + content.percent()
        + "% of the file";
  }

  private void show(Supplier<String> line) {
    progress = line.get();
    messages.progressIfDue(() -> progress);
  }

  /** How far it is, for people. Any thread. */
  public String progress() {
    return progress + report.problems();
  }

  /** Lets Pontoon's keys expire again; also for a process that is about to end. Any thread. */
  public void resumeExpiry() {
    ExpiryLease pause = lease;
    if (pause != null) {
      pause.close();
    }
  }
}
