package io.pontoon.ops.transfer;

import io.pontoon.common.rdb.ModuleType;
import io.pontoon.common.ring.Database;
import io.pontoon.ops.source.KeyReader;
import io.pontoon.ops.source.SourceLayout;
import io.pontoon.ops.source.Timer;
import io.pontoon.ops.transfer.key.Functions;
import io.pontoon.ops.transfer.key.Key;
import io.pontoon.ops.transfer.key.KeySet;
import io.pontoon.ops.transfer.key.Snapshots;
import io.pontoon.ops.transfer.key.TransferException;
import io.pontoon.ops.transfer.key.TransferReport;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * An import from a source that does not allow replication. It copies every key with SCAN and DUMP.
 * Further passes compare both sides and copy what differs, until a pass finds no difference.
 */
@NullMarked
final class ScanImport {
  static final String LIMITS =
      "Copying with SCAN and DUMP. This cannot follow writes: a key that changes after it was read"
          + " is stale until the next pass over all keys. Only a pass that finds no difference"
          + " while the writers are stopped shows that Pontoon equals the source.";

  private static final Set<String> TYPES =
      Set.of("none", "string", "list", "set", "zset", "hash", "stream", "array");

  /**
   * The maximum number of passes at the end of the import. It succeeds as soon as one of them finds
   * no difference.
   */
  private static final int LAST_PASSES = 3;

  private static final int BETWEEN_PASSES_MILLIS = 1_000;

  private final ImportRun run;
  private final TransferReport report;
  private final BooleanSupplier isStopped;
  private final KeyReader source;
  private final KeyReader target;

  /** Keys that only Pontoon had at the beginning; they are never deleted. */
  private final KeySet foreign = new KeySet();

  /** Keys that were reported as unsupported. */
  private final KeySet reported = new KeySet();

  /** The function libraries that the last pass copied. */
  private Set<String> libraries = Set.of();

  /** The kinds of state that the last pass could not copy, each with an example key. */
  private final Map<String, Key> missing = new TreeMap<>();

  private final Set<String> warned = new HashSet<>();
  private final KeyCopy copy;
  private int passes;
  private long seen;
  private long differences;

  ScanImport(ImportRun run, BooleanSupplier isStopped) {
    this.run = run;
    this.report = run.report();
    this.isStopped = isStopped;
    this.source = run.sourceReader();
    this.target = run.targetReader();
    this.copy = new KeyCopy(source, this::lateUnsupported, this::partial);
  }

  void run() {
    run.messages().say(LIMITS);
    try (source;
        target) {
      if (admit()) {
        Set<String> failedIndexes = new HashSet<>();
        copyAll();
        run.copyIndexes(source, failedIndexes);
        converge();
        run.copyIndexes(source, failedIndexes);
        run.state().reportLastEvictions(report);
      }
    }
  }

  /**
   * Inspects the source and Pontoon before anything is written; returns whether the import may
   * begin.
   */
  private boolean admit() {
    reportUnlisted(Functions.of(source));
    if (!report.isWhole()) {
      return false;
    }
    for (int database : source.databases()) {
      source.scan(database, page -> survey(database, page));
    }
    if (!report.isWhole()) {
      report.incomplete(Survey.REFUSED);
      return false;
    } else if (run.has(ImportOptions.Flag.FLUSH)) {
      run.state().flush();
      return true;
    }
    KeySet existing = new KeySet();
    Key[] example = new Key[1];
    Comparison.scanTarget(
        source,
        target,
        (key, isAtSource) -> {
          (isAtSource ? existing : foreign).add(key.database(), key.name());
          example[0] = isAtSource ? key : example[0];
        });
    if (existing.size() > 0 && !run.options().overwrites()) {
      report.incomplete(
          ImportRun.EXISTING.formatted(TransferReport.shown(existing.size()), example[0]));
      return false;
    }
    run.reportForeignKeys(foreign.size());
    return true;
  }

  private void survey(int database, List<byte[]> page) {
    if (seen == 0) {
      source.dump(database, page.subList(0, 1), (i, dump, expireAt) -> {}); // checks the permission
    }
    List<String> types = source.types(database, page);
    for (int i = 0; i < page.size(); i++) {
      boolean isHigh = database >= Database.COUNT;
      boolean isKnown = TYPES.contains(types.get(i)) || ModuleType.named(types.get(i)).isPresent();
      if ((isHigh || !isKnown) && reported.add(database, page.get(i))) {
        String what = isHigh ? Snapshots.HIGH_DATABASE : "keys of the type " + types.get(i);
        run.unsupported(new Key(database, page.get(i)), what);
      }
    }
    seen += page.size();
    run.messages().progressIfDue(() -> TransferReport.shown(seen) + " keys checked");
  }

  private void copyAll() {
    try (KeyWriter writer = run.writer(report)) {
      copyFunctions(writer);
      for (int database : source.databases().headSet(Database.COUNT)) {
        source.scan(
            database,
            page -> {
              if (isStopped.getAsBoolean()) {
                throw new TransferException(
                    "stopped before all keys were copied; import again with --flush");
              }
              copy.copy(writer, database, page);
              run.messages().progressIfDue(() -> TransferReport.shown(report.keys()) + " keys");
            });
      }
      writer.finish();
    }
  }

  /**
   * Records a key that was copied incompletely. If the source has refused to show the missing
   * state, the key is reported as unsupported. Otherwise the passes continue until the key is
   * copied completely.
   */
  private void partial(Key key, String what, boolean isRefused) {
    if (isRefused) {
      lateUnsupported(key, what);
      return;
    }
    missing.putIfAbsent(what, key);
    if (warned.add(what)) {
      run.messages().say("warning: the source has %s (for example %s)".formatted(what, key));
    }
  }

  /**
   * Reports an unsupported key that the survey missed: a new key, or one whose TYPE looks like a
   * supported one.
   */
  private void lateUnsupported(Key key, String what) {
    if (reported.add(key.database(), key.name())) {
      run.unsupported(key, what);
    }
  }

  private void copyFunctions(KeyWriter writer) {
    Functions functions = Functions.of(source);
    reportUnlisted(functions);
    libraries.stream()
        .filter(name -> !functions.codes().containsKey(name))
        .forEach(writer::deleteFunction);
    functions.codes().values().forEach(writer::function);
    libraries = functions.codes().keySet();
  }

  private void reportUnlisted(Functions functions) {
    String why =
        "function libraries cannot be copied, because the source answers FUNCTION LIST with: "
            + functions.refusal();
    if (functions.refusal() != null && !run.has(ImportOptions.Flag.SKIP_UNSUPPORTED)) {
      report.incomplete(
          why + "; allow +function|list, or leave them behind with --skip-unsupported");
    } else if (functions.refusal() != null) {
      report.note(why);
    }
  }

  private void converge() {
    boolean wasAlike = false;
    while (!run.has(ImportOptions.Flag.UNTIL_CAUGHT_UP) && !isStopped.getAsBoolean()) {
      boolean isAlike = pass() && report.isWhole();
      if (isAlike && !wasAlike) {
        run.messages().say(ImportRun.SAFE.formatted("wait for a pass with 0 differences"));
      } else if (wasAlike && !isAlike) {
        run.messages().say("Do not switch now: the source has changed.");
      }
      wasAlike = isAlike;
      for (Timer rest = new Timer();
          rest.millis() < BETWEEN_PASSES_MILLIS && !isStopped.getAsBoolean(); ) {
        Timer.pause(BETWEEN_PASSES_MILLIS / 20);
      }
    }
    for (int i = 0; i < LAST_PASSES; i++) {
      if (pass()) {
        report.compared(seen);
        return;
      }
    }
    missing.forEach(report::notTaken);
    report.incomplete(
        "the last pass found %s differences, and SCAN cannot follow writes, failovers or resharding; stop the writers and import again with --scan --flush"
            .formatted(TransferReport.shown(differences)));
  }

  /** Copies the keys that differ between the source and Pontoon; returns true if none did. */
  private boolean pass() {
    passes++;
    seen = 0;
    differences = 0;
    missing.clear();
    SourceLayout before = SourceLayout.of(run.source());
    TransferReport failures = report.partWithoutKeys();
    try (KeyWriter writer = run.writer(failures).replacingFunctions(true)) {
      if (report.isWhole()) {
        copyFunctions(writer);
      }
      for (int database : source.databases()) {
        source.scan(database, page -> repair(writer, database, page));
      }
      writer.finish();
      Comparison.scanTarget(
          source,
          target,
          (key, isAtSource) -> {
            if (!isAtSource && !foreign.contains(key.database(), key.name())) {
              repair(writer, key.database(), List.of(key.name()));
              seen--;
            }
          });
      writer.finish();
    }
    if (failures.isWhole()) {
      report.discard(failures);
    }
    run.messages().progress(progress());
    // A key that migrates during the pass can be missed on both of its nodes.
    return differences == 0 && before.isStill(SourceLayout.of(run.source()));
  }

  private void repair(KeyWriter writer, int database, List<byte[]> page) {
    if (database >= Database.COUNT) {
      page.forEach(name -> lateUnsupported(new Key(database, name), Snapshots.HIGH_DATABASE));
      return;
    }
    List<byte[]> different =
        new Comparison(report, run.options(), run.messages())
            .different(source, target, database, page);
    copy.copy(writer, database, different);
    report.copiedAgain(different.size());
    seen += page.size();
    differences += different.size();
    run.messages().progressIfDue(this::progress);
  }

  private String progress() {
    return "pass %d: %s keys compared, %s differences"
        .formatted(passes, TransferReport.shown(seen), TransferReport.shown(differences));
  }
}
