package io.pontoon.ops.transfer;

import io.pontoon.common.env.Clock;
import io.pontoon.common.rdb.RdbInput;
import io.pontoon.common.rdb.ValueVisitor;
import io.pontoon.common.ring.Database;
import io.pontoon.ops.source.KeyReader;
import io.pontoon.ops.source.Source;
import io.pontoon.ops.source.SpoolFile;
import io.pontoon.ops.transfer.key.DumpInput;
import io.pontoon.ops.transfer.key.Functions;
import io.pontoon.ops.transfer.key.Key;
import io.pontoon.ops.transfer.key.KeySet;
import io.pontoon.ops.transfer.key.Messages;
import io.pontoon.ops.transfer.key.Snapshots;
import io.pontoon.ops.transfer.key.TransferReport;
import io.pontoon.ops.transfer.key.ValueSummary;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Compares a file with Pontoon, in both directions. If an AOF's commands change a key, the file
 * does not hold the key's final value. Such a key may exist in Pontoon, but its value is not
 * compared.
 */
@NullMarked
final class FileComparison implements Snapshots.Keys {
  private static final int BATCH = 500;

  /**
   * Hash fields that expire within this time after a batch of comparisons begins are not compared.
   */
  static final int MARGIN_MILLIS = 30_000;

  private static final String CHANGED = "keys that the AOF's commands have changed";

  /** Collects the keys of one snapshot that must be copied again. */
  private record Repairs(StaleKeys stale, KeySet keys) {
    /**
     * Decides whether to copy the key again, and if so records the key. A key with links to other
     * keys is always copied, because its links cannot be compared with a snapshot.
     */
    boolean takes(Key key, Comparison.Seen theirs, Comparison.Seen ours, boolean isAlike) {
      boolean isStale =
          !theirs.value().linked().isEmpty() || (!isAlike && stale.explains(theirs, ours));
      if (isStale) {
        keys.add(key.database(), key.name());
      }
      return isStale;
    }
  }

  private final TransferReport report;
  private final ImportOptions options;
  private final Messages messages;
  private final KeySet changed = new KeySet();

  /** The keys that the AOF's commands may have changed without naming them. */
  private final KeySet reached = new KeySet();

  private final KeySet inDump = new KeySet();
  private final List<Key> keys = new ArrayList<>();
  private final List<Comparison.Seen> expected = new ArrayList<>();
  private @Nullable KeyReader target;
  private boolean isAlone;
  private Predicate<Key> isWanted = _ -> true;

  /**
   * Collects the keys to copy again. Null if differences are not repaired, but reported as
   * failures.
   */
  private @Nullable Repairs repairs;

  /** Whether the file has commands, which may have changed the function libraries of its dump. */
  private boolean hasCommands;

  private boolean deletesDocuments;
  private long cutoff;
  private Comparison.Seen current = new Comparison.Seen(new ValueSummary(0), -1);

  FileComparison(TransferReport report, ImportOptions options, Messages messages) {
    this.report = report;
    this.options = options;
    this.messages = messages;
  }

  /**
   * Marks this comparison as one that does not follow an import. Anything that cannot be compared
   * then counts as a failure.
   */
  FileComparison alone() {
    isAlone = true;
    return this;
  }

  void compare(FileContent content, Destination destination) {
    messages.say("comparing all keys");
    AofSurvey aof =
        new AofSurvey(
            options, new TransferReport(), key -> changed.add(key.database(), key.name()));
    content.read(new Snapshots.Keys() {}, aof, () -> {});
    hasCommands = aof.hasCommands();
    deletesDocuments = aof.deletesDocuments();
    if (hasCommands && isAlone) {
      report.incomplete("an AOF's commands cannot be compared; compare with the server instead");
    }
    if (!aof.ofAllKeys().isEmpty()) {
      report.note(
          "nothing was compared, because the AOF's " + aof.ofAllKeys() + " changes all keys");
      return;
    }
    compare(destination, () -> content.read(this, command -> {}, this::showProgress));
  }

  /**
   * Compares Pontoon with a new snapshot of each of the source's masters. If the replay of writes
   * has not reproduced a key, the key is copied from the snapshot. Keys are copied only if {@code
   * isQuiet} reports that the source has had no new writes.
   */
  void compare(ImportRun run, BooleanSupplier isQuiet) {
    messages.say("comparing all keys with a second snapshot");
    compare(run.target(), () -> run.forEachSnapshot(snapshot -> compare(snapshot, run, isQuiet)));
  }

  private void compare(SpoolFile snapshot, ImportRun run, BooleanSupplier isQuiet) {
    KeySet stale = new KeySet();
    repairs = new Repairs(run.stale(), stale);
    read(snapshot, this);
    compareBatch();
    repairs = null;
    if (stale.size() == 0) {
      return;
    }
    isWanted = key -> stale.contains(key.database(), key.name());
    if (isQuiet.getAsBoolean()) {
      try (KeyWriter writer = run.writer(report.partWithoutKeys())) {
        read(snapshot, new SnapshotLoad(writer, isWanted));
        writer.finish();
      }
      report.copiedAgain(stale.size());
    }
    read(snapshot, this);
    compareBatch();
    isWanted = _ -> true;
  }

  private void read(SpoolFile snapshot, Snapshots.Keys to) {
    RdbInput.Source bytes = snapshot.reader();
    RdbInput.Source reporting =
        (into, at, most) -> {
          showProgress();
          return bytes.read(into, at, most);
        };
    Snapshots.read(new RdbInput(reporting, DumpInput.STRING_MAX), true, to);
  }

  private void compare(Destination destination, Runnable readKeys) {
    try (KeyReader reader =
        new KeyReader(Source.single(destination.place()), options.retryMillis())) {
      target = reader;
      report.compared(0);
      readKeys.run();
      compareBatch();
      for (int database = 0; database < Database.COUNT; database++) {
        int number = database;
        reader.scan(number, page -> page.forEach(name -> account(new Key(number, name))));
      }
    }
  }

  private void showProgress() {
    messages.progressIfDue(() -> TransferReport.shown(inDump.size()) + " keys compared");
  }

  private boolean isChanged(Key key) {
    return changed.contains(key.database(), key.name())
        || reached.contains(key.database(), key.name());
  }

  private void account(Key key) {
    if (isChanged(key)) {
      report.notCompared(CHANGED, key);
    } else if (inDump.add(key.database(), key.name()) && !options.has(ImportOptions.Flag.MERGE)) {
      report.different(Comparison.ONLY_HERE, key);
    }
  }

  @Override
  public ValueVisitor begin(Key key, long expireAt) {
    if (keys.size() == BATCH || (!keys.isEmpty() && keys.getLast().database() != key.database())) {
      compareBatch();
    }
    cutoff = keys.isEmpty() ? Clock.system().wallMillis() + MARGIN_MILLIS : cutoff;
    current = new Comparison.Seen(new ValueSummary(cutoff), expireAt);
    return current.value();
  }

  @Override
  public void end(Key key) {
    inDump.add(key.database(), key.name());
    if (current.value().linked().stream()
        .anyMatch(name -> changed.contains(key.database(), name))) {
      reached.add(key.database(), key.name());
    }
    if (isWanted.test(key) && !isChanged(key)) {
      keys.add(key);
      expected.add(current);
    }
  }

  @Override
  public void unsupported(Key key, String what) {
    if (isAlone) {
      report.unsupported(what, key, options.has(ImportOptions.Flag.SKIP_UNSUPPORTED));
    }
  }

  @Override
  public void function(byte[] code) {
    if (!hasCommands) {
      Functions ours = Functions.of(Objects.requireNonNull(target));
      if (ours.refusal() == null && !ours.contains(code)) {
        report.different(Functions.DIFFERENT, "");
      }
    }
  }

  private void compareBatch() {
    if (keys.isEmpty()) {
      return;
    }
    List<byte[]> names = keys.stream().map(Key::name).toList();
    Comparison.Seen[] ours =
        Comparison.look(Objects.requireNonNull(target), keys.getFirst().database(), names, cutoff);
    long soon = Comparison.cutoff();
    for (int i = 0; i < ours.length; i++) {
      boolean isAlike = expected.get(i).isAlike(ours[i], soon);
      if (repairs != null && repairs.takes(keys.get(i), expected.get(i), ours[i], isAlike)) {
        continue;
      } else if (!isAlike && deletesDocuments && ours[i].value().isAbsent()) {
        report.notCompared(CHANGED, keys.get(i));
        continue;
      } else if (!isAlike) {
        report.different(expected.get(i).difference(ours[i]), keys.get(i));
      }
      report.compared(1);
    }
    keys.clear();
    expected.clear();
  }
}
